// Package failure has what kdrill knows about a failure: its faults, and a list of spans.
//
// A [Span] is a time in which something was not in its normal state: a node was dead, partitions waited for a leader, or a client could
// not write. Its ends are ranges, because a poll only shows that something has changed since the poll before it. So each length is a
// range, too.
//
// Package cluster/fault/source finds the spans. [Attribute] gives each of them the fault that caused it. Every figure is then a query:
//
//	the outage of a fault      [Failure.CausedBy], then [Spans.Outages]
//	the absence of a node      [Failure.Absence]
//	the end of a fault         [Failure.EndOf]
//	the waits of clients       [Spans.Waits]
//
// For example, a partition has three replicas and min ISR 2. Its leader broker-2 is killed (f1), and broker-3 ten seconds later (f2):
//
//	subject   state               from  to    nodes               cause
//	broker-2  dead                0 s   20 s                      f1
//	orders/0  waits_for_election  0 s   2 s   broker-2            f1
//	broker-3  dead                10 s  20 s                      f2
//	orders/0  waits_for_follower  10 s  12 s  broker-3            f2
//	orders/0  too_few_in_sync     12 s  21 s  broker-2, broker-3  f2
//
// The last span has two nodes with a fault. It belongs to the later fault, because the partition worked until then. The two spans of f2
// touch, and are one outage. So f1 has stopped the writes for 2 s, and f2 for 11 s.
//
// The package has only immutable values, and pure functions.
package failure
