// Package failure has what kdrill knows about a failure: its faults, a list of spans, and the lost records.
//
// # Terms
//
//	reading  one snapshot of the cluster
//	span     a time in which something was not in its normal state; its start and its end may each lie between two readings
//	fault    one command, such as the kill of a rack
//	target   the part of a fault that has hit one node
//	mark     a fault that a user has caused outside of kdrill, and reported with "kdrill mark"
//	symptom  a fault that kdrill has only noticed, such as a broker that has left an attached cluster
//	scope    the part of a node that has a fault, such as one link; it is empty for the process
//
// # Blame
//
// Package cluster/fault/source finds the spans. For a partition, [admin.States.Of] decides the state, and [admin.States.Causes] names the
// brokers that it lacks. Such a span ends when the state changes, or when the partition lacks none of those brokers any more. If the
// cause of the next span is less than 3 s old by then, the boundary moves back to that cause.
//
// [Attribute] then gives each span a target as its cause:
//
//  1. The span of a node belongs to the fault of that node.
//  2. The span of partitions belongs to the latest fault among the brokers that they lack.
//  3. If those brokers have no fault, it belongs to the cause of the outage that it continues, or else to the latest open fault.
//  4. The wait of a client belongs to the fault whose failing partitions overlap longest with it.
//  5. The silence of a group or of a partition belongs to the fault of its coordinator, or else to the first outage in it.
//
// # Figures
//
// Every duration is a query of the spans. Lost records are in [Target.Losses].
//
//	the outage of a fault      [Spans.Outages], then [Outages.Of]
//	the absence of a node      [Failure.Absence]
//	the end of a fault         [Spans.EndOf]
//	the waits of clients       [Spans.Waits]
//
// The example of [Attribute] has two kills whose spans are one outage. Causes do not cut it: both faults show its whole length, and each
// names the other one.
//
// A fault has a part in an outage if it has caused one of its spans, or a loss of the quorum that has prolonged it. If a second
// broker is killed after the failover of the first, the first fault has an outage of its own, and the second only names it as being down.
//
// # A new state
//
// Name it in span.go, begin and end its span in a source, and give it a case in causeOf. Add it to [Failing] only if the partition takes
// no writes, because all of those states count as an outage. Package cluster/fault/impact has its words, and tui/shared/failover its sign.
//
// The package has no clock, and does no I/O. Only [AttributeLosses] changes its arguments.
package failure
