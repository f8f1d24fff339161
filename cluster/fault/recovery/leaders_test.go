package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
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

func TestWhichElectionsMeasureTheTimeWithoutALeader(t *testing.T) {
	moved := func(at float64, from, to string) admin.Event {
		return admin.Event{At: after(at), Kind: admin.KindLeader, Subject: "orders/0", Old: from, New: to}
	}
	own := func(at float64, kind admin.Kind) admin.Event {
		return admin.Event{At: after(at), Kind: kind, Subject: "broker-1"}
	}
	for name, test := range map[string]struct {
		verb   cluster.Verb
		events []admin.Event
		want   string
	}{
		"before the fault": {cluster.Kill, []admin.Event{moved(-1, "broker-1", "broker-2")}, ""},
		"a slow broker was given up": {
			cluster.Slow, []admin.Event{own(2, admin.KindSession), moved(3, "broker-1", "broker-2")}, "detected 2, led 3, 1 of 1 led",
		},
		"the dead broker is elected again": {
			cluster.Kill,
			[]admin.Event{
				own(0.1, admin.KindExit), moved(2, "broker-1", "none"), moved(3, "none", "broker-1"), moved(4, "broker-1", "broker-2"),
			},
			"detected 2, led 4, outage 4, 1 of 1 led",
		},
		"offline before the exit": {
			cluster.Stop,
			[]admin.Event{own(2, admin.KindExit), moved(1, "broker-1", "none"), moved(3, "none", "broker-2")},
			"detected 1, led 3, outage 2, 1 of 1 led",
		},
	} {
		if got := progress(new(clockOf(accountOf(test.verb, "broker-1", "").Fault, test.events...))); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestABrokerIsDownOnlyWhileItsProcessIsKnownNotToRun(t *testing.T) {
	for name, change := range map[string]func(*Clock){
		"":                     func(*Clock) {},
		"it still shuts down":  func(c *Clock) { c.Exited = 0 },
		"it was started again": func(c *Clock) { c.Started = 2 * time.Second },
		"its fault is over":    func(c *Clock) { c.OverAt = after(2) },
	} {
		c := killedAt(1, 0, 0)
		c.Exited = time.Second
		change(c)
		if got := (&Ledger{clocks: []*Clock{c}}).isDown(1); got != (name == "") {
			t.Errorf("%q: is down: %v", name, got)
		}
	}
}

func TestTheElectionOfAnotherDeadBrokerEndsNoOutage(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.fault(1, "broker-2", cluster.Kill)
	s.event(2, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	s.look(2.2, func() {
		s.now.Brokers[0].Registered = false
		s.partition(0, 2, 2, 2, 3)
	})
	s.look(2.4, nothing)
	s.look(3.2, func() {
		s.now.Brokers[1].Registered = false
		s.partition(0, 3, 3, 3)
	})

	if c := s.Story().Records[0].Clocks[0]; c.LedAgain != 1 || c.Outage != 3*time.Second {
		t.Errorf("%d partitions have a leader again, after %s; want 1, after 3s", c.LedAgain, c.Outage)
	}
}
