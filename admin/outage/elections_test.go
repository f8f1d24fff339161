package outage

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

// ledBy returns three brokers with the partition bills/0. Broker 1 is down unless it leads.
func ledBy(second int, leader, epoch int32, isr ...int32) *admin.Snapshot {
	p := admin.Partition{Leader: leader, LeaderEpoch: epoch, Replicas: []int32{1, 2, 3}, ISR: isr}
	return &admin.Snapshot{
		At: after(second), Controller: 3, Topics: []*admin.Topic{{Name: "bills", MinISR: 1, Partitions: []admin.Partition{p}}},
		Brokers: []admin.Broker{{ID: 1, Registered: leader == 1}, {ID: 2, Registered: true}, {ID: 3, Registered: true}},
	}
}

// comparedWith adds a comparison in which broker 1 and broker 3 end at 100.
func comparedWith(s *admin.Snapshot, follower admin.FollowerEnd, still admin.Standstill) *admin.Snapshot {
	follower.Broker = 2
	s.Comparisons = admin.ReplicaComparisons{{
		TopicPartition: admin.TopicPartition{Topic: "bills"}, At: s.At, Leader: 1, LeaderEnd: 100, Standstill: still,
		Followers: []admin.FollowerEnd{follower, {Broker: 3, End: 100, WasInISR: true}},
	}}
	return s
}

func replay(snapshots ...*admin.Snapshot) (h History) {
	for _, s := range snapshots {
		h = h.With(s, health.TroublesOf(s), s.At)
	}
	return h
}

func possibleLossOfBroker1(h History) PossibleLoss {
	f := Cause{Nodes: []string{"broker-1"}, From: start}
	return h.byFault([]Cause{f})[0].Answer(f, start, h.To).PossibleLoss
}

func TestAnElectionMayLoseRecordsOnlyIfTheNewLeaderWasSeenToLackThem(t *testing.T) {
	stuck := admin.FollowerEnd{End: 90, BehindSince: after(9), WasInISR: true}
	late := admin.FollowerEnd{End: 90, BehindSince: after(10), WasInISR: true}
	for name, tt := range map[string]struct {
		follower admin.FollowerEnd
		still    admin.Standstill
		elected  int32
		want     PossibleLoss
	}{
		"a stuck follower":           {follower: stuck, elected: 2, want: LeaderWasBehind},
		"the other follower":         {follower: stuck, elected: 3},
		"between a write and fetch":  {follower: late, elected: 2},
		"during a standstill":        {late, admin.Standstill{From: after(8), To: after(10)}, 2, LeaderWasBehind},
		"long after a standstill":    {late, admin.Standstill{From: after(5), To: after(7)}, 2, ""},
		"it has the blocked records": {admin.FollowerEnd{End: 100, WasInISR: true}, admin.Standstill{From: after(8), To: after(10)}, 2, ""},
		"it has only just rejoined":  {follower: admin.FollowerEnd{End: 90, BehindSince: after(10)}, elected: 2, want: LeaderWasBehind},
	} {
		h := replay(comparedWith(ledBy(10, 1, 4, 1, 2, 3), tt.follower, tt.still), ledBy(11, tt.elected, 5, 2, 3))
		if got := possibleLossOfBroker1(h); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestTheLastComparisonOfAFailedLeaderCountsUntilTheElection(t *testing.T) {
	var none admin.Standstill
	first := comparedWith(ledBy(10, 1, 4, 1, 2, 3), admin.FollowerEnd{End: 90, BehindSince: after(9), WasInISR: true}, none)
	silent := ledBy(20, 1, 4, 1, 2, 3)
	silent.Brokers[0].Error = "did not answer"
	deleted := ledBy(11, 1, 4)
	deleted.Topics = nil
	for name, tt := range map[string]struct {
		between *admin.Snapshot
		want    PossibleLoss
	}{
		"a silent leader":            {silent, LeaderWasBehind},
		"no leader":                  {ledBy(20, -1, 5, 2), LeaderWasBehind},
		"its silence does not show":  {ledBy(11, 1, 4, 1, 2, 3), LeaderWasBehind},
		"a calm time":                {ledBy(20, 1, 4, 1, 2, 3), ""},
		"the follower has caught up": {comparedWith(ledBy(11, 1, 4, 1, 2, 3), admin.FollowerEnd{End: 100, WasInISR: true}, none), ""},
		"a topic of the same name":   {deleted, ""},
	} {
		if got := possibleLossOfBroker1(replay(first, tt.between, ledBy(21, 2, 6, 2))); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAnElectionFromOutsideOfTheISRIsUnclean(t *testing.T) {
	compared := comparedWith(ledBy(10, 1, 4, 1), admin.FollowerEnd{End: 90, BehindSince: after(1)}, admin.Standstill{})
	dead := ledBy(11, 1, 4, 1).Without(admin.Missing{ID: 1, Broker: true})
	returned := ledBy(12, 1, 5, 1)
	for name, tt := range map[string]struct {
		history History
		want    PossibleLoss
	}{
		"of a running replica":   {replay(compared, ledBy(11, 2, 5, 2)), UncleanElection},
		"without any comparison": {replay(ledBy(10, 1, 4, 1), dead, ledBy(12, 2, 5, 2)), UncleanElection},
		"the leader returns":     {replay(compared, dead, returned), ""},
	} {
		if got := possibleLossOfBroker1(tt.history); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAnUncleanElectionOutweighsOthersInAnyOrder(t *testing.T) {
	for _, losses := range [][]PossibleLoss{{UncleanElection, LeaderWasBehind}, {LeaderWasBehind, UncleanElection}} {
		h := minuteOf()
		earlier := h
		for i, loss := range losses {
			h.addElection(start.Add(time.Duration(i+1)*time.Second), "broker-1", loss)
		}
		if got := possibleLossOfBroker1(h); got != UncleanElection || h.HasSameSpans(earlier) {
			t.Errorf("%v: got %q; earlier answers still hold: %v", losses, got, h.HasSameSpans(earlier))
		}
	}
}
