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
// For example, a partition has three replicas and min ISR 2, and the session timeout is 2 s. Its leader broker-1 is killed (f1), and its
// follower broker-2 a second later (f2). Both are started again after 10 s:
//
//	subject   state               from  to    nodes               cause
//	broker-1  dead                0 s   10 s                      f1
//	broker-1  unregistered        2 s   11 s                      f1
//	broker-1  catching_up         10 s  12 s                      f1
//	broker-2  the same three, from 1 s, 3 s and 10 s              f2
//	orders/0  waits_for_election  0 s   1 s   broker-1            f1
//	orders/0  waits_for_follower  1 s   3 s   broker-2            f2
//	orders/0  too_few_in_sync     3 s   12 s  broker-1, broker-2  f2
//
// The election at 2 s leaves the partition waiting for broker-2, so that span begins with f2. The last span belongs to f2 by rule 2.
// The three spans touch, so they are one outage of 12 s, which is what a client has felt. Causes do not cut it: both faults show these
// 12 s, and each names the other one. Their own shares are 1 s and 11 s.
//
// A fault has a part in an outage if it has caused one of its spans, or a loss of the quorum that has prolonged it. Had broker-2 been
// killed after the failover, f1 would have an outage of its own, and the outage of f2 would only name broker-1 as being down, too.
//
// # A new state
//
// Name it in span.go, begin and end its span in a source, and give it a case in causeOf. Add it to [Failing] only if the partition takes
// no writes, because all of those states count as an outage. Package cluster/fault/impact has its words, and tui/shared/failover its sign.
//
// The package has no clock, and does no I/O. Only [AttributeLosses] changes its arguments.
package failure
