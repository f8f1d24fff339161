package rules

import (
	"strings"
	"testing"

	"kdrill/admin"
)

func TestAPausedBrokerIsCalledPaused(t *testing.T) {
	for want, isHalted := range map[string]bool{"paused": true, "not running": false} {
		s := withLonelyLeader(0, 0)
		s.Brokers[0].Registered = false
		s = s.Without(admin.Missing{ID: 1, Broker: true, Halted: isHalted})
		var out Report
		findDown(&out, s, &s.Brokers[0])
		if f := out.Signals[0]; !strings.HasPrefix(f.Summary, want) || strings.Contains(f.Advice, "kdrill resume broker-1") != isHalted {
			t.Errorf("got %q with the advice %q, want %q", f.Summary, f.Advice, want)
		}
	}
}

func TestAnEarlierDeathIsNotBlamedForAnElection(t *testing.T) {
	s := &admin.Snapshot{Controller: 3, Brokers: []admin.Broker{{ID: 1}, {ID: 2, Registered: true}, {ID: 3, Registered: true}}}
	p := admin.Partition{Leader: 2, Replicas: []int32{2, 1, 3}, ISR: []int32{2, 3}}
	s.Topics = []*admin.Topic{{Name: "orders", MinISR: 1, Partitions: []admin.Partition{p}}}
	s = s.Without(admin.Missing{ID: 1, Broker: true}, admin.Missing{ID: 2, Broker: true})

	for i, want := range []int{0, 1} {
		if got := harmOf(s, &s.Brokers[i]).failing[admin.AwaitsElection]; got != want {
			t.Errorf("broker-%d stops %d partitions, want %d", i+1, got, want)
		}
	}
}

func TestTwoDeadBrokersNameEachOtherForTheSamePartitions(t *testing.T) {
	shared := admin.Partition{Leader: 3, Replicas: []int32{1, 2, 3}, ISR: []int32{3}}
	own := admin.Partition{ID: 1, Leader: 3, Replicas: []int32{1, 3}, ISR: []int32{3}}
	s := &admin.Snapshot{Controller: 3, Brokers: []admin.Broker{{ID: 1}, {ID: 2}, {ID: 3, Registered: true}}}
	s.Topics = []*admin.Topic{{Name: "orders", MinISR: 2, Partitions: []admin.Partition{shared, own}}}

	for i, want := range []string{
		"; 2 partitions refuse writes with acks=all",
		" (broker-1 is out too); 1 partition refuses acks=all",
	} {
		var out Report
		findDown(&out, s, &s.Brokers[i])
		if got := out.Signals[0].Summary; !strings.HasSuffix(got, want) {
			t.Errorf("broker-%d: got %q, want %q", i+1, got, want)
		}
	}
}

func TestTheEvidenceOfADepartureNamesItsSource(t *testing.T) {
	s := withLonelyLeader(0, 0)
	s.Brokers[0].Registered = false
	s.Topics[0].Name, s.Topics[0].Internal = admin.OffsetsTopic, true
	s.Failures = []admin.Absence{{Broker: 1, Began: admin.BeganBefore(s.At), Unknown: "no topic is written"}}
	var out Report
	findDown(&out, s, &s.Brokers[0])
	expectWords(t, "an unseen departure", wordsOf(&out), "3 replicas, counting internal topics|no topic is written")
}
