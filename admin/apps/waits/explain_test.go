package waits

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

var (
	began  = time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	orders = Partition{Topic: "orders"}
)

func at(seconds float64) time.Time { return began.Add(duration(seconds)) }

func event(seconds float64, kind admin.Kind, subject, from, to string) admin.Event {
	return admin.EventJSON{At: at(seconds), Kind: kind, Subject: subject, Old: from, New: to}.Event()
}

// failover returns the events of a leader of orders/0 that dies, and of the election of the next one.
func failover(died, elected float64) []admin.Event {
	return []admin.Event{
		event(died, admin.KindExit, "broker-1", "", ""), event(elected, admin.KindLeader, "orders/0", "broker-1", "broker-2"),
		event(elected, admin.KindISR, "orders/0", "1,2", "2"), event(elected+1, admin.KindStarted, "broker-1", "", ""),
	}
}

// observed returns a history in which orders/0 was in a condition. A negative end means that it lasts.
func observed(c admin.Condition, from, to float64, node string) []Outage {
	s := Outage{Condition: c, From: at(from), Partitions: []admin.TopicPartition{{Topic: "orders"}}, Nodes: []string{node}}
	if to >= 0 {
		s.To = at(to)
	}
	return []Outage{s}
}

// No election and no ISR change ends these failures, so only the observed states show them.
func TestObservedStatesExplainWaits(t *testing.T) {
	unanswered := Wait{Seconds: 30, Open: true, Steps: []Step{{At: at(30), What: Unanswered, Broker: 2, Seconds: 30}}}
	for name, tt := range map[string]struct {
		wait     Wait
		events   []admin.Event
		observed []Outage
		want     string
	}{
		"a second broker dies, and the first one returns late": {
			Wait{Seconds: 42, Steps: []Step{{At: at(3), What: AskedMetadata}}},
			[]admin.Event{
				event(0, admin.KindExit, "broker-2", "", ""), event(2, admin.KindLeader, "orders/0", "broker-2", "broker-3"),
				event(2, admin.KindISR, "orders/0", "2,3", "3"), event(30, admin.KindISR, "orders/0", "3", "3,1"),
				event(31, admin.KindLeader, "orders/0", "broker-3", "broker-1"), event(42, admin.KindISR, "orders/0", "3,1", "3,1,2"),
			},
			observed(admin.TooFewInSync, 2, 42, ""),
			"for 2.0 s, the cluster had no leader for the partition; " +
				"for 40.0 s, the leader refused writes, because too few replicas were in sync (min.insync.replicas of orders)",
		},
		"a leader is paused, and no election follows": {
			Wait{Seconds: 30, Steps: []Step{{At: at(30), What: LostConnection, Broker: 2, Seconds: 30}}},
			[]admin.Event{event(0, admin.KindPaused, "broker-2", "", ""), event(30, admin.KindResumed, "broker-2", "", "")},
			observed(admin.Leaderless, 0, 30, "broker-2"),
			"the cluster had no leader for the partition",
		},
		"a dead follower cannot leave the ISR": {
			unanswered,
			append(failover(-9, -7), event(-5, admin.KindISR, "orders/0", "2", "2,1"), event(0, admin.KindExit, "broker-1", "", "")),
			observed(admin.AwaitsFollower, 0, -1, "broker-1"),
			"the leader waited until a failed follower left the ISR",
		},
		"a follower that was dead earlier is only cut off now": {
			unanswered, failover(-9, -7), observed(admin.AwaitsFollower, 0, -1, "broker-1"),
			"the leader waited for a replica that did not respond",
		},
		"an unknown state excuses nothing": {Wait{Seconds: 5}, nil, observed(admin.ConditionUnknown, 0, 5, ""), "the reason is unknown"},
		"the timeline names the only replica": {
			Wait{Seconds: 9, Open: true},
			[]admin.Event{{At: at(2), Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: -1, IsOnlyReplica: true}}},
			observed(admin.Leaderless, 0, -1, "broker-1"),
			"the partition has only one replica, and broker-1 was away (the replication factor of orders)",
		},
	} {
		tt.wait.Partition, tt.wait.From = orders, began
		if got := Past(slices.Values(tt.events)).With(tt.observed).Explain(tt.wait).Because(); got != tt.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, tt.want)
		}
	}
}

func TestExplain(t *testing.T) {
	const java = "apache-kafka-java 4.1.0"
	offline := []admin.Event{
		event(0, admin.KindExit, "broker-1", "", ""),
		{At: at(2), Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: -1, IsOnlyReplica: true}},
	}
	asked := func(seconds float64) Step { return Step{At: at(seconds), What: AskedMetadata} }
	refused := func(seconds float64, name string) Step {
		return Step{At: at(seconds), What: Refused, Error: name, Partition: &orders}
	}
	for name, tt := range map[string]struct {
		wait   Wait
		events []admin.Event
		want   string
	}{
		"a killed leader, and a client that looks for the next one late": {
			Wait{
				Seconds: 5.3, Software: "kgo v1.22.4", Steps: []Step{{At: at(0), What: LostConnection, Broker: 1}, asked(0.01), asked(5.2)},
			},
			slices.Concat(failover(-62, -60), failover(0, 1.7), failover(68, 70)),
			"for 1.7 s, the cluster had no leader for the partition; for 3.5 s, the client did not ask for new metadata (MetadataMinAge)",
		},
		"a broker that is gone only for this client": {
			Wait{Seconds: 5.3, Software: "kgo v1.22.4", Steps: []Step{asked(0.01), asked(5.2), {At: at(2), What: Replaced, Broker: 2}}},
			nil,
			"for 2.0 s, the cluster had no leader for the partition; for 3.2 s, the client did not ask for new metadata (MetadataMinAge)",
		},
		"a host that hangs": {
			Wait{Seconds: 30.5, Software: java, Steps: []Step{{At: at(30), What: LostConnection, Broker: 1, Seconds: 30}, asked(30.1)}},
			failover(0, 1.5),
			"for 1.5 s, the cluster had no leader for the partition; " +
				"for 28.5 s, the client waited for a response of broker-1 (request.timeout.ms); " +
				"for 500 ms, the client waited before it tried again (retry.backoff.ms)",
		},
		"a second failover does not excuse the time before it": {
			Wait{
				Seconds: 30, Software: "confluent-kafka-dotnet 2.6.0",
				Steps: []Step{{At: at(30), What: LostConnection, Broker: 1, Seconds: 30}},
			},
			slices.Concat(failover(0, 2), failover(20, 22)),
			"for 4.0 s, the cluster had no leader for the partition; " +
				"for 26.0 s, the client waited for a response of broker-1 (socket.timeout.ms)",
		},
		"a leader that was noticed after the client had found it": {
			Wait{Seconds: 2}, failover(0, 2.8), "the cluster had no leader for the partition",
		},
		"a broker that was fenced, on a cluster that kdrill did not start": {
			Wait{Seconds: 4},
			[]admin.Event{event(4, admin.KindSession, "broker-1", "", ""), event(4, admin.KindLeader, "orders/0", "broker-1", "broker-2")},
			"the cluster had no leader for the partition",
		},
		"a leader that hands over leaves no gap": {
			Wait{Seconds: 5},
			append(failover(-9, -7), event(4, admin.KindLeader, "orders/0", "broker-1", "broker-2")),
			"the reason is unknown",
		},
		"a write waits for a replica, and kdrill notices that later": {
			Wait{Seconds: 2},
			[]admin.Event{event(1, admin.KindISR, "orders/0", "1,3", "1,2,3"), event(2.32, admin.KindISR, "orders/0", "1,2,3", "1,3")},
			"the leader waited for a replica that did not respond",
		},
		"a client needs no metadata after its leader has waited": {
			Wait{Seconds: 3, Steps: []Step{asked(2.9)}},
			[]admin.Event{event(2, admin.KindISR, "orders/0", "1,2,3", "1,3")},
			"for 2.0 s, the leader waited for a replica that did not respond; for 1.0 s, the reason is unknown",
		},
		"a dead follower is not slow": {
			Wait{Seconds: 2},
			[]admin.Event{event(0, admin.KindExit, "broker-2", "", ""), event(2, admin.KindISR, "orders/0", "1,2,3", "1,3")},
			"the leader waited until a failed follower left the ISR",
		},
		"a broker outside the ISR excuses nothing": {
			Wait{Seconds: 5}, append(failover(-9, -7), event(0, admin.KindExit, "broker-1", "", "")), "the reason is unknown",
		},
		"one replica": {
			Wait{Seconds: 20.1, Software: java},
			append(offline, event(20, admin.KindLeader, "orders/0", "none", "broker-1")),
			"the partition has only one replica, and broker-1 was away (the replication factor of orders)",
		},
		"one replica, which has not returned": {
			Wait{Seconds: 9, Open: true},
			offline,
			"the partition has only one replica, and broker-1 was away (the replication factor of orders)",
		},
		"errors, while the cluster was well": {
			Wait{
				Seconds: 2, Software: java,
				Steps: []Step{refused(0.1, "NOT_ENOUGH_REPLICAS"), asked(0.9), refused(1, "NOT_ENOUGH_REPLICAS")},
			}, nil, "brokers returned NOT_ENOUGH_REPLICAS",
		},
		"a delay of the proxy is not the client's fault": {
			Wait{Seconds: 2, Software: java, Steps: []Step{asked(1)}},
			[]admin.Event{{At: at(-1), Subject: admin.Applications, Detail: admin.Faulted{Verb: "fail", Extent: "produce --delay 2s"}}},
			"a fault was active: fail produce --delay 2s",
		},
		"a consumer that dies, until another one takes over": {
			Wait{
				Seconds: 45, Software: "confluent-kafka-go 2.6.0", Steps: []Step{asked(1), {At: at(45), What: Unread, Partition: &orders}},
			},
			nil,
			"the group had not yet replaced its missing consumer (session.timeout.ms)",
		},
		"a follower leaves the ISR while kdrill's consumer is dead": {
			Wait{Seconds: 45, Does: Read, Cause: SessionTimeout},
			[]admin.Event{event(12, admin.KindISR, "orders/0", "1,2", "1")},
			"the group had not yet replaced its missing consumer",
		},
		"a follower leaves the ISR while the consumer is dead": {
			Wait{Seconds: 45, Does: Read, Steps: []Step{{At: at(45), What: Unread, Partition: &orders}}},
			[]admin.Event{event(12, admin.KindISR, "orders/0", "1,2", "1")},
			"the group had not yet replaced its missing consumer",
		},
	} {
		tt.wait.Partition, tt.wait.From = orders, began
		if got := Past(slices.Values(tt.events)).Explain(tt.wait).Because(); got != tt.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, tt.want)
		}
	}
}

// A stream processor has many clients with many partitions. Each kill is one entry for its writes, and one for its reads.
func TestSimilarWaitsAreFolded(t *testing.T) {
	var all []Wait
	for kill := range 3 {
		for i := range 26 {
			all = append(all, Wait{
				Client: fmt.Sprint("thread/", i/2%4), Software: "apache-kafka-java 4.1.0", Does: []string{Write, Read}[i%2],
				Partition: Partition{"orders", int32(i / 2)},
				From:      at(float64(60 * kill)), Seconds: 2.5 + float64(kill) - float64(i)/50,
				Cause: []Cause{NoLeader, []Cause{NoLeader, SlowReplica}[i/2%2], MetadataAge}[kill],
			})
		}
	}
	groups := Fold(History{}.ExplainAll(all))
	const headline = "thread/0 and 3 more clients (apache-kafka-java 4.1.0) could not write orders/0 and 12 more partitions for up to 4.5 s"
	if len(groups) != 6 || groups[0].Headline() != headline {
		t.Errorf("%d groups, the first: %s", len(groups), groups[0].Headline())
	}
	if got := Conclusion(groups); !strings.HasPrefix(got, "The longest of 6 waits took 4.5 s") ||
		!strings.HasSuffix(got, "4.5 s of it depend on retry.backoff.ms, metadata.max.age.ms.") {
		t.Error(got)
	}
}

func TestTheClustersOwnWaitsKeepTheirCauses(t *testing.T) {
	var all []Wait
	for number, cause := range []Cause{NoLeader, DeadReplica, DeadReplica} {
		partition := Partition{"orders", int32(number)}
		all = append(all, Wait{Cluster: true, Does: Write, Partition: partition, From: began, Seconds: 2, Cause: cause})
	}
	groups := Fold(History{}.ExplainAll(all))
	if len(groups) != 2 || groups[0].Main().Cause != NoLeader || !slices.Equal(groups[1].Partitions(), []string{"orders/1", "orders/2"}) {
		t.Errorf("%+v", groups)
	}
}

// Events keep what explains a wait. The name of an application is never taken for a partition.
func TestWaitsInEvents(t *testing.T) {
	w := Wait{Software: "kgo", Partition: orders, From: began, Seconds: 3, Steps: []Step{{At: at(2.9), What: AskedMetadata}}}
	for want, e := range map[string]admin.Event{
		"team/7 (kgo) could not write orders/0 for 3.0 s": {
			Subject: "team/7", By: "proxy-1", Detail: admin.Waited{IsOpen: true, Wait: w.Details()},
		},
		"team/7 could not write for 3.0 s":          {Subject: "team/7", By: "proxy-1", Detail: admin.Waited{IsOpen: true}},
		"team/7 could not read for 3.0 s":           {Subject: "team/7", By: "team/7", Detail: admin.Waited{IsRead: true, IsOpen: true}},
		"writer-1 could not write team/7 for 3.0 s": {Subject: "team/7", By: "writer-1", Detail: admin.Waited{IsOpen: true}},
	} {
		d := e.Waited()
		hasSteps := d.Wait != nil
		if !hasSteps {
			d.Wait = Wait{From: began, Seconds: 3}.Details()
		}
		d.For, d.IsOpen = 3*time.Second, false
		e.At, e.Detail = at(3), d
		if got := Fold([]Wait{Of(e)})[0]; got.Headline() != want || !got.From.Equal(began) || hasSteps != (len(got.Steps) == 1) {
			t.Errorf("%s, want %s: %+v", got.Headline(), want, got)
		}
	}
}

func TestAReaderWaitsUntilItLooksUpTheNewLeader(t *testing.T) {
	h := Past(slices.Values(failover(0, 2)))
	for from, want := range map[float64]Cause{2.4: MetadataAge, 30: ""} {
		w := Wait{Does: Read, Partition: orders, From: at(from), Seconds: 2.1, Steps: []Step{{At: at(from + 2), What: AskedMetadata}}}
		if got := h.Explain(w); got.Main().Cause != want {
			t.Errorf("from %.1f s: %s", from, got.Because())
		}
	}
}

func TestRefusedWritesExplainNoWaitToRead(t *testing.T) {
	h := Past(slices.Values([]admin.Event{})).With(observed(admin.TooFewInSync, 0, 9, ""))
	for does, want := range map[string]Cause{Write: TooFewInSync, Read: ""} {
		if got := h.Explain(Wait{Does: does, Partition: orders, From: at(1), Seconds: 5}); got.Main().Cause != want {
			t.Errorf("to %s: %s", does, got.Because())
		}
	}
}

func TestAProbeWithoutACauseExplainsNoWaitToRead(t *testing.T) {
	probe := Wait{Cluster: true, Does: Write, Partition: orders, From: began, Seconds: 9}
	for does, want := range map[string]Cause{Write: NoWrites, Read: ""} {
		all := History{}.ExplainAll([]Wait{{Does: does, Partition: orders, From: at(1), Seconds: 5}, probe})
		if all[0].Main().Cause != want {
			t.Errorf("to %s: %s", does, all[0].Because())
		}
	}
}

func TestAWriteBehindAStalledPartitionIsNoRequestTimeout(t *testing.T) {
	stalled := observed(admin.AwaitsFollower, 0, 7, "broker-3")
	for name, test := range map[string]struct {
		broker int32
		events []admin.Event
		want   Cause
	}{
		"its broker works":           {1, nil, SharedConnection},
		"its broker hangs":           {1, []admin.Event{event(0, admin.KindPaused, "broker-1", "", "")}, RequestTimeout},
		"its broker is the follower": {3, nil, RequestTimeout},
	} {
		late := Step{At: at(2.6), What: Unanswered, Broker: test.broker, Seconds: 2.6}
		w := Wait{Does: Write, Partition: Partition{"orders", 1}, From: began, Seconds: 2.6, Steps: []Step{late}}
		if got := Past(slices.Values(test.events)).With(stalled).Explain(w); got.Main().Cause != test.want {
			t.Errorf("%s: got %q, want the cause %q", name, got.Because(), test.want)
		}
	}
}
