// Package reassign moves replicas between brokers and log directories, and retires brokers.
//
// A [Request] becomes a [Preview]: package planner chooses the moves, and [Guard] names their harm. An [Executor] stores the confirmed
// plan, and carries it out in batches. Each step follows from the stored plan and a new reading of the [Cluster], so another process can
// take over at any point. Three rules always hold:
//
//   - Every change of replicas passes [Guard] just before it is sent. It never deletes the last copy in sync, and does other harm only
//     if the preview has named it.
//   - A plan is done when a new reading shows what the user asked for.
//   - A partition keeps its throttle while it moves, and an error names what is left.
//
// While a batch moves, a run also watches its disks, its throttle and the ends of its partitions.
//
// The tests check these rules in virtual time, against a model of Kafka with seeded faults, and against the decisions of Apache's
// controller.
//
// An Executor holds no state, and may be used on any goroutine. Processes share a plan through its file and a lock.
package reassign
