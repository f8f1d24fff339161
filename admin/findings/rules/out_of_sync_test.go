package rules

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

// withLonelyLeader returns three brokers that each lead a partition. broker-2 leads further ones, and is alone in the ISR of all its own.
func withLonelyLeader(further int, rate float64) *admin.Snapshot {
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	s := &admin.Snapshot{At: now, Observed: now.Add(-time.Hour), Controller: 1}
	topic := &admin.Topic{Name: "pay", MinISR: 1}
	for id, leader := range []int32{1, 3, 2, 2}[:3+further] {
		p := admin.Partition{ID: int32(id), Leader: leader, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, PerSecond: rate}
		if leader == 2 {
			p.ISR = []int32{2}
		}
		topic.Partitions = append(topic.Partitions, p)
	}
	for id := range int32(3) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Registered: true, Answered: now})
	}
	s.Topics = append(s.Topics, topic)
	s.Comparisons = admin.ReplicaComparisons{{
		TopicPartition: admin.TopicPartition{Topic: "pay", Partition: 2}, At: now, Leader: 2, LeaderEnd: 90,
		Followers: []admin.FollowerEnd{{Broker: 1, End: 10, BehindSince: now.Add(-time.Minute), WasInISR: true}},
	}}
	return s
}

func TestALeaderThatKeepsUpWithItsFollowersIsNotCutOff(t *testing.T) {
	const ofLeader = "isolated:broker-2 broker-1 and broker-3 do not fetch from it"
	for name, c := range map[string]struct {
		s    *admin.Snapshot
		want string
	}{
		"one partition": {
			withLonelyLeader(0, 10), "slow:broker-1 it does not fetch pay/2; slow:broker-3 it runs, but is out of sync in 1 partition",
		},
		"several partitions":        {withLonelyLeader(1, 10), ofLeader},
		"no records in other links": {withLonelyLeader(0, 0), ofLeader},
	} {
		var out Report
		findOutOfSync(&out, c.s)
		var got []string
		for _, signal := range out.Signals {
			got = append(got, signal.Key()+" "+signal.Summary)
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAFollowerThatLeadsNothingMayBeStartingOrStopping(t *testing.T) {
	const slow, down = "it runs, but is out of sync", "it runs, but leads nothing"
	for name, test := range map[string]struct {
		change func(*admin.Snapshot)
		want   string
	}{
		"at first sight":     {func(*admin.Snapshot) {}, down},
		"for an hour":        {func(s *admin.Snapshot) { s.Observed = s.At.Add(-time.Hour) }, slow},
		"it leads one":       {func(s *admin.Snapshot) { s.Topics[0].Partitions[1].Leader = 3 }, slow},
		"its drop was seen":  {func(s *admin.Snapshot) { s.Brokers[2].History.Drops = []admin.Drop{{At: s.At}} }, slow},
		"another is unasked": {func(s *admin.Snapshot) { s.Brokers[0].Answered = time.Time{} }, ""},
	} {
		s := withLonelyLeader(0, 10)
		s.Observed, s.Comparisons = s.At.Add(-time.Second), nil
		s.Topics[0].Partitions[1].Leader, s.Topics[0].Partitions[2].ISR = 1, []int32{2, 1}
		test.change(s)
		var out Report
		findOutOfSync(&out, s)
		expectWords(t, name, wordsOf(&out), test.want)
	}
}

func TestNoElectionIsAdvisedForALeaderWithoutFollowers(t *testing.T) {
	s := withLonelyLeader(1, 10)
	idle := admin.Partition{ID: 4, Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}}
	s.Topics[0].Partitions = append(s.Topics[0].Partitions, idle)

	var out Report
	findOutOfSync(&out, s)
	if len(out.Signals) != 1 || out.Signals[0].Kind != admin.Isolated || out.Signals[0].Remedy != "" {
		t.Errorf("got %+v, want an isolated broker without a remedy", out.Signals)
	}
}

func TestADiskThatCannotBeRepairedHasAStep(t *testing.T) {
	for want, c := range map[string]struct {
		leader   int32
		replicas []int32
	}{
		"replace it with an empty one. The broker then copies":     {1, []int32{2, 1}},
		"only this disk has: kdrill elect pay/0 --unclean":         {-1, []int32{2, 1}},
		"first start the other replicas":                           {-1, []int32{2, 1, 4}},
		"partitions without another replica then lose all records": {-1, []int32{2}},
	} {
		s := withLonelyLeader(0, 0)
		s.Topics[0].Partitions = []admin.Partition{{Leader: c.leader, Replicas: c.replicas, ISR: []int32{2}, OfflineReplicas: []int32{2}}}
		s.Brokers[1].FailedDirs = []string{"/disk-b"}

		var out Report
		findDamaged(&out, s, &s.Brokers[1])
		if len(out.Signals) != 1 || !strings.Contains(out.Signals[0].Advice, want) {
			t.Errorf("got %+v, want the advice %q", out.Signals, want)
		}
	}
}
