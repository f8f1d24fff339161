package rules

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

// withStuckFollower returns two brokers. Broker 1 leads pay/0 and pay/1, broker 2 leads pay/2 and lacks records of pay/1.
func withStuckFollower() *admin.Snapshot {
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	topic := &admin.Topic{Name: "pay", MinISR: 1}
	for id, leader := range []int32{1, 1, 2} {
		p := admin.Partition{ID: int32(id), Leader: leader, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, IsStalled: id == 1}
		topic.Partitions = append(topic.Partitions, p)
	}
	return &admin.Snapshot{
		At: now, Controller: 1, Topics: []*admin.Topic{topic},
		Brokers: []admin.Broker{{ID: 1, Registered: true, Answered: now}, {ID: 2, Registered: true, Answered: now}},
		Comparisons: admin.ReplicaComparisons{{
			TopicPartition: admin.TopicPartition{Topic: "pay", Partition: 1}, At: now, Leader: 1, LeaderEnd: 90,
			Followers: []admin.FollowerEnd{{Broker: 2, End: 10, BehindSince: now.Add(-5 * time.Second), WasInISR: true}},
		}},
	}
}

func TestAFollowerThatDoesNotFetchIsUrgentUnlessItIsAHarmlessPause(t *testing.T) {
	unchanged := func(*admin.Snapshot) {}
	drop := func(s *admin.Snapshot) { s.Topics[0].Partitions[1].ISR = []int32{1} }
	all := []admin.Missing{{ID: 2, Broker: true, IsNotFetching: true}}
	one := []admin.Missing{{ID: 2, Broker: true, IsNotFetching: true, Partition: admin.TopicPartition{Topic: "pay", Partition: 1}}}
	for name, tt := range map[string]struct {
		change     func(*admin.Snapshot)
		pauses     []admin.Missing
		partitions []int32
		isUrgent   bool
	}{
		"stuck":                     {unchanged, nil, []int32{1}, true},
		"stuck and dropped":         {drop, nil, nil, false},
		"stuck and silent":          {func(s *admin.Snapshot) { s.Brokers[1].Error = "did not answer" }, nil, nil, false},
		"the high watermark moves":  {func(s *admin.Snapshot) { s.Topics[0].Partitions[1].IsStalled = false }, nil, nil, false},
		"a paused replica":          {unchanged, one, []int32{1}, false},
		"a paused broker":           {func(s *admin.Snapshot) { s.Comparisons = nil }, all, []int32{0, 1}, false},
		"paused and dropped":        {drop, one, []int32{1}, false},
		"paused, and below min ISR": {func(s *admin.Snapshot) { drop(s); s.Topics[0].MinISR = 2 }, one, []int32{1}, true},
	} {
		s := withStuckFollower()
		tt.change(s)
		s = s.Without(tt.pauses...)
		var out Report
		for i := range s.Brokers {
			findNotFetching(&out, s, &s.Brokers[i])
		}

		var partitions []int32
		for _, signal := range out.Signals {
			for at := range signal.Reach.Partitions {
				partitions = append(partitions, at.Partition)
			}
			if signal.Subject != "broker-2" || signal.Urgent != tt.isUrgent || signal.IsOfPause != (tt.pauses != nil) {
				t.Errorf("%s: got %+v", name, signal.Finding)
			}
		}
		if slices.Sort(partitions); !slices.Equal(partitions, tt.partitions) {
			t.Errorf("%s: the finding is about the partitions %v, want %v", name, partitions, tt.partitions)
		}
	}
}

func TestAPausedFollowerOutsideOfTheISRShowsNoBrokenLink(t *testing.T) {
	s := withStuckFollower()
	s.Observed = s.At.Add(-time.Hour)
	s.Topics[0].Partitions[1].ISR = []int32{1}
	var stuck, paused Report
	findOutOfSync(&stuck, s)
	findOutOfSync(&paused, s.Without(admin.Missing{ID: 2, Broker: true, IsNotFetching: true}))
	if len(stuck.Signals) == 0 || len(paused.Signals) > 0 {
		t.Errorf("got %+v without a pause, and %+v with one", stuck.Signals, paused.Signals)
	}
}

func TestABrokerThatIsSlowBothWaysHasTheOnlyFinding(t *testing.T) {
	for name, tt := range map[string]struct {
		stuck map[int32][]int32 // the followers of each leader
		want  []string
	}{
		"its network":     {map[int32][]int32{1: {3}, 2: {3}, 3: {1, 2}}, []string{"broker-3 stops 3"}},
		"both followers":  {map[int32][]int32{3: {1, 2}}, []string{"broker-1 stops 1", "broker-2 stops 1"}},
		"one of each way": {map[int32][]int32{1: {3}, 3: {1}}, []string{"broker-1 stops 1", "broker-3 stops 1"}},
	} {
		s := &admin.Snapshot{At: time.Unix(1000, 0), Controller: 1, Topics: []*admin.Topic{{Name: "pay", MinISR: 1}}}
		all := []int32{1, 2, 3}
		for _, id := range all {
			s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: true, Answered: s.At})
			p := admin.Partition{ID: id - 1, Leader: id, Replicas: all, ISR: all, IsStalled: tt.stuck[id] != nil}
			s.Topics[0].Partitions = append(s.Topics[0].Partitions, p)
			at := admin.TopicPartition{Topic: "pay", Partition: p.ID}
			c := admin.ReplicaComparison{TopicPartition: at, At: s.At, Leader: id, LeaderEnd: 90}
			for _, follower := range tt.stuck[id] {
				end := admin.FollowerEnd{Broker: follower, End: 10, BehindSince: s.At.Add(-5 * time.Second), WasInISR: true}
				c.Followers = append(c.Followers, end)
			}
			s.Comparisons = append(s.Comparisons, c)
		}

		var out Report
		for i := range s.Brokers {
			findNotFetching(&out, s, &s.Brokers[i])
		}
		var got []string
		for _, signal := range out.Signals {
			got = append(got, fmt.Sprint(signal.Subject, " stops ", len(signal.Reach.Partitions)))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
