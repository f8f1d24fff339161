package failure

import "fmt"

// A partition has three replicas and min ISR 2, and the session timeout is 2 s. Its leader broker-1 is killed, and its follower broker-2
// a second later. Both are started after 10 s, and are in sync at 12 s.
//
// The election at 2 s leaves the partition waiting for broker-2, so that span begins with the second kill. The last span lacks both
// brokers, and belongs to the later fault. The three spans touch, so they are one outage, which is what a client has felt.
func ExampleAttribute() {
	first, second := target("broker-1", 0, 12), target("broker-2", 1, 12)
	spans := Attribute([]*Target{first, second}, Spans{
		span(AwaitsElection, 0, 1, "broker-1"),
		span(AwaitsFollower, 1, 3, "broker-2"),
		span(TooFewInSync, 3, 12, "broker-1", "broker-2"),
	}, after(20))

	for _, s := range spans {
		fmt.Println(s.State, "for", s.Length(after(20)), "by", s.Cause)
	}
	for _, t := range []*Target{first, second} {
		for _, o := range spans.Outages(after(20)).Of(&Fault{Targets: []Target{*t}}) {
			fmt.Println(t.Node(), "had a part in an outage of", o.Length())
		}
	}
	// Output:
	// waits_for_election for 1.0 s by broker-1
	// waits_for_follower for 2.0 s by broker-2
	// too_few_in_sync for 9.0 s by broker-2
	// broker-1 had a part in an outage of 12.0 s
	// broker-2 had a part in an outage of 12.0 s
}
