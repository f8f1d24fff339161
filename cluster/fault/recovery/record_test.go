package recovery

import (
	"errors"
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

func TestAClockIsKnownByItsTargetAndItsTime(t *testing.T) {
	r := Join([]Clock{*killedAt(1, 0, 0)})[0]
	if !r.Includes(killedAt(1, 0, 0)) || r.Includes(killedAt(2, 0, 0)) || r.Includes(killedAt(1, 5, 0)) {
		t.Error("the record of broker-1 at second 0 lacks its clock, or includes another")
	}
}

func TestOnlyASymptomIsRenamedByAMark(t *testing.T) {
	if kill := faultAt(0, cluster.Kill, "broker-1", func(a *Record) { a.Then = cluster.Mark }); kill.IsRenamed() {
		t.Error("a mark hides a kill")
	}
}

func TestStoriesAreJoinedForAPeriod(t *testing.T) {
	var all []Story
	for _, at := range []float64{0, 100, 200, 300} {
		seen := outage.History{From: after(at - 1), To: after(at + 9), Spans: []outage.Span{spanOf(admin.Leaderless, "broker-1", at, at+2)}}
		all = append(all, Tell([]Clock{*killedAt(1, at, 0)}, seen, nil, seen.To))
	}
	got := Between(all, after(50), after(250))
	if len(got.Records) != 2 || !got.Begin().Equal(after(100)) || len(got.Outages.Spans) != 2 || !got.AsOf.Equal(after(209)) {
		t.Errorf("got %d records and %d spans until %v, want two of each", len(got.Records), len(got.Outages.Spans), got.AsOf)
	}
}

func TestAStatusGivesWhatItCanOfAStory(t *testing.T) {
	var whole, empty cluster.Status
	if err := errors.Join(FromEvents([]admin.Event{killedAt(1, 0, 0).Fault})[0].Publish(&whole), Story{}.Publish(&empty)); err != nil {
		t.Fatal(err)
	}
	if empty.Story != nil {
		t.Errorf("a status without faults has the story %s", empty.Story)
	}
	for name, test := range map[string]struct {
		status          *cluster.Status
		records, clocks int
	}{
		"no supervisor":   {nil, 0, 0},
		"both":            {&whole, 1, 1},
		"a damaged story": {&cluster.Status{Story: []byte(`{"records": [{}]}`), Faults: whole.Faults}, 1, 1},
		"damaged clocks":  {&cluster.Status{Faults: []byte(`[{"broker": "one"}]`)}, 0, 0},
	} {
		records, clocks := len(StoryOf(test.status).Records), len(Clocks(test.status))
		if records != test.records || clocks != test.clocks {
			t.Errorf("%s: got %d records and %d clocks, want %d and %d", name, records, clocks, test.records, test.clocks)
		}
	}
}

func TestAFailoverRightAfterARecoveryIsOnlyALeaderThatMovesBack(t *testing.T) {
	moving := spanOf(admin.AwaitsElection, "broker-1", 10, 0)
	moving.To, moving.IsPassing = time.Time{}, true
	for overAt, want := range map[time.Time]bool{after(19): false, after(12): true, {}: true} {
		c := killedAt(1, 0, 0)
		c.OverAt = overAt
		if got := recordsOf([]Clock{*c}, seenSince(-60, moving))[0].Answer.IsOpen(); got != want {
			t.Errorf("recovered at %v: the outage lasts: %v, want %v", overAt, got, want)
		}
	}
}

func TestEachNodeOfARackKeepsTheOutagesThatOnlyElectionsShow(t *testing.T) {
	first, second := killedAt(1, 0, 2).Fault, killedAt(2, 0, 0).Fault
	first.AllNodes, second.AllNodes = "rack:a", "rack:a"
	elected := admin.Event{At: after(2), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-3"}
	rack := FromEvents([]admin.Event{first, second, elected})[0].Records[0]
	if got := rack.OfNode(0).Outages.Total().Longest(); got != 2*time.Second {
		t.Errorf("broker-1 has an outage of %v, want 2 s", got)
	}
}
