package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestAnElectionNamesTheTimeWithoutALeader(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	without := func(broker int32, from, to time.Time) *Clock {
		c := killedAt(broker, from.Sub(start).Seconds(), 0)
		c.gaps = leaderGaps{at: {Partition: at, From: from, To: to}}
		return c
	}
	var open time.Time
	for name, test := range map[string]struct {
		clocks []*Clock
		want   string
	}{
		"its leader has died":       {[]*Clock{without(1, start, open)}, "5.0 s without a leader"},
		"a snapshot came first":     {[]*Clock{without(1, start, after(4.95))}, "5.0 s without a leader"},
		"that outage has ended":     {[]*Clock{without(1, start, after(2))}, ""},
		"the broker did not lead":   {[]*Clock{killedAt(1, 0, 0)}, ""},
		"the fault came afterwards": {[]*Clock{without(1, after(6), open)}, ""},
		"two faults in a row":       {[]*Clock{without(2, start, after(3)), without(1, after(3), open)}, "5.0 s without a leader"},
	} {
		s := newStage()
		s.clocks = test.clocks
		election := admin.Event{At: after(5), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-3"}
		if got := s.withOutage(election).Note; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestLostLeadersOfInternalTopicsAreCountedApart(t *testing.T) {
	var events []admin.Event
	for _, partition := range []string{"orders/0", "__consumer_offsets/3", "__consumer_offsets/4"} {
		events = append(events, admin.Event{At: after(2), Kind: admin.KindLeader, Subject: partition, Old: "broker-1", New: "broker-2"})
	}
	if c := clockOf(killedAt(1, 0, 0).Fault, events...); c.ToLead != 3 || c.Internal != 2 {
		t.Errorf("%d partitions lost their leader, %d of them internal", c.ToLead, c.Internal)
	}
}
