package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func TestOnlyAResumedFollowerEndsTheWaitForIt(t *testing.T) {
	wait := outage.Span{
		Condition: admin.AwaitsFollower, Node: "broker-1", From: start, To: after(4), Partitions: []admin.TopicPartition{{Topic: "orders"}},
	}
	for verb, want := range map[cluster.Verb]time.Duration{cluster.PauseReplication: 3 * time.Second, cluster.Pause: 4 * time.Second} {
		c := faultAt(0, verb, "broker-1", func(a *Record) { a.Resumed = 3 * time.Second }).Clock
		seen := outage.History{From: after(-9), To: after(9), Spans: []outage.Span{wait}}
		if got := recordsOf([]Clock{c}, seen)[0].Answer.Worst.Longest; got != want {
			t.Errorf("%s: got %v, want %v", verb, got, want)
		}
	}
}

func TestAnOpenFaultIsShownBeforeALaterOneThatHasEnded(t *testing.T) {
	if got := concludeFrom(faultAt(0, cluster.Kill, "broker-2", nil), stopping(cluster.Stop)).Shown(); got.Broker != 2 || !got.IsOpen() {
		t.Errorf("got %s", got.What)
	}
}

func TestACommandIsIdleOnlyIfAllItsFollowersAre(t *testing.T) {
	for _, idle := range [][2]bool{{true, true}, {true, false}, {false, true}} {
		clocks := []Clock{stopping(cluster.PauseReplication).Clock, faultAt(0, cluster.PauseReplication, "broker-2", nil).Clock}
		for i := range clocks {
			clocks[i].Fault.AllNodes, clocks[i].IsIdle = "rack:a", idle[i]
		}
		if got := Join(clocks)[0].IsIdle; got != (idle == [2]bool{true, true}) {
			t.Errorf("%v: got %v", idle, got)
		}
	}
}

func TestOnlyTheReadersOfAFailedConsumerWaitForItsPartitions(t *testing.T) {
	consumer := func(partitions int) Clock {
		return faultAt(0, cluster.Kill, "consumer-1", func(a *Record) { a.Group, a.Partitions = "billing", partitions }).Clock
	}
	for does, want := range map[string]int{waits.Read: 2, waits.Write: 0} {
		if got := UnreadPartitions([]Clock{consumer(2), consumer(0)}, waits.Wait{Client: "billing", Does: does}); got != want {
			t.Errorf("%s: got %d, want %d", does, got, want)
		}
	}
}

func TestALowerLimitStaysOneInEveryAnswer(t *testing.T) {
	kill := stopping(cluster.Slow, 0)
	kill.Answer.Worst.IsAtLeast = true
	facts := concludeFrom(kill)
	if got := facts.Faults[0].Answer.Words(); got != "writes stopped for at least 2.0 s on 1 of 9 partitions" {
		t.Error(got)
	}
	if got := facts.OfPartition("orders", firstPartition).Answer.Main.Long(); got != "writes stopped for at least 2.0 s on orders/0" {
		t.Error(got)
	}
}

func TestOnlyABrokerThatLeavesAnAttachedClusterIsAFault(t *testing.T) {
	left := admin.Event{At: start, Kind: admin.KindSession, Subject: "broker-7"}
	for name, change := range map[string]func(*stage, *admin.Event){
		"":                func(*stage, *admin.Event) {},
		"it has joined":   func(_ *stage, e *admin.Event) { e.Kind = admin.KindJoined },
		"a local cluster": func(s *stage, _ *admin.Event) { s.status.Attached = nil },
		"a target":        func(_ *stage, e *admin.Event) { e.Subject = "broker-1" },
		"a marked fault":  func(s *stage, _ *admin.Event) { s.event(0, admin.KindFault, "broker-7", "", string(cluster.Mark)) },
	} {
		s, e := newStage(), left
		s.status.Attached = &cluster.Attached{}
		change(s, &e)
		if _, isFault := s.leaves(e, &s.status); isFault != (name == "") {
			t.Errorf("%q: is a fault: %v", name, isFault)
		}
	}
}
