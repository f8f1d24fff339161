// Package recovery keeps the record of each failure: what happened, and what it cost.
//
// A [Record] is the one value for a failure, and a [Story] has the records that overlap. Only [Ledger.Update] changes them, from events
// and snapshots. It has no clock and does no I/O. A [Tracker] runs it beside the supervisor, stores the result, and puts it into the
// status. A console without a supervisor runs a ledger of its own.
//
// [RecordsOf] returns the records of the failures that only Kafka's logs show.
//
// Everything else only reads: [StoryOf] takes the story from a status, and [Load] the stories from a recording. [Conclude] selects the
// statements that screens, commands and reports show. No duration counts beyond [Record.AsOf].
//
// A record has a [Clock] for each node, with its milestones: when the cluster detected the fault, when all partitions had a leader again,
// and when all replicas were in sync. Their phases are in phase.go.
//
// A delayed supervisor dates a change when it sees it, unless ZooKeeper has stored the time. KRaft stores no time with an ISR change, so
// the next poll dates it. The time of detection is an upper limit if the log of the KRaft controllers cannot be read.
//
// Kafka 3.9 does not log whether the records that a follower deletes were committed. A short rebalance with the same members can go
// unseen.
//
// A ledger and a tracker each belong to one goroutine. Records and stories are immutable.
package recovery
