package recovery

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestOneCommandIsOneFault(t *testing.T) {
	start := time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)
	killed := func(after time.Duration, words string, broker int32, led time.Duration) Clock {
		c := Clock{Broker: broker, Times: Times{Exited: time.Millisecond, Detected: led, Led: led, Outage: led}}
		c.Fault = admin.Event{At: start.Add(after), Subject: admin.NodeName(broker), New: "kill", AllNodes: words}
		c.ToLead = 4
		if led > 0 {
			c.LedAgain = c.ToLead
		}
		return c
	}
	const rack, pair, single = "rack:c", "broker-1 broker-2", ""
	all := Join([]Clock{
		killed(0, rack, 7, 2*time.Second), killed(100*time.Millisecond, rack, 8, 3*time.Second),
		killed(time.Second, pair, 1, time.Second), killed(time.Second, pair, 2, 0),
		killed(5*time.Second, single, 3, time.Second), killed(5*time.Second, single, 4, time.Second),
	})
	var got []string
	for _, j := range all {
		got = append(got, j.What()+": "+j.Pending(after(0.5)).Long())
	}
	want := []string{
		"rack c killed: all detected after 3.1 s",
		"2 brokers killed: fault still active",
		"broker-3 killed: failure detected after 1.0 s",
		"broker-4 killed: failure detected after 1.0 s",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got %q", got)
	}
	if all[0].ToLead != 8 || all[0].Outage != 3*time.Second {
		t.Errorf("the rack has %+v", all[0].Clock)
	}
	if all[0].Led != 3100*time.Millisecond || all[1].Led != 0 || !slices.Equal(all[0].Nodes, []string{"broker-7", "broker-8"}) {
		t.Errorf("the rack has %+v, and the pair %+v", all[0], all[1].Times)
	}
}

func TestAHostIsOneFaultWithTheStepsOfItsBroker(t *testing.T) {
	order := admin.Event{New: "kill", AllNodes: "host:2"}
	voter := Clock{Fault: order, Broker: -1, Times: Times{Quorum: time.Second}}
	broker := Clock{Fault: order, Broker: 2, Times: Times{Detected: 3 * time.Second, Led: 3 * time.Second, Outage: 3 * time.Second}}
	voter.Fault.Subject, broker.Fault.Subject = "coordinator-2", "broker-2"
	broker.Progress = Progress{ToLead: 2, LedAgain: 2}
	all := Join([]Clock{voter, broker})
	const want = "host 2 killed: all detected after 3.0 s"
	got := all[0].What() + ": " + all[0].Pending(after(0.5)).Long()
	if len(all) != 1 || got != want || all[0].Quorum != time.Second || all[0].ToLead != 2 {
		t.Errorf("%s: %+v", got, all)
	}
}

func TestWhichFaultsBelongToOneCommand(t *testing.T) {
	of := func(at float64, verb cluster.Verb, node string, turn int) Clock {
		return Clock{Fault: admin.Event{At: after(at), Subject: node, New: string(verb), AllNodes: "rack:a", Turn: turn}}
	}
	for name, test := range map[string]struct {
		second Clock
		want   int
	}{
		"the next node":     {of(1, cluster.Kill, "broker-2", 0), 1},
		"another verb":      {of(1, cluster.Pause, "broker-2", 0), 2},
		"the same node":     {of(1, cluster.Kill, "broker-1", 0), 2},
		"a minute later":    {of(60, cluster.Kill, "broker-2", 0), 2},
		"a rolling restart": {of(1, cluster.Restart, "broker-2", 2), 2},
	} {
		if got := len(Join([]Clock{of(0, cluster.Kill, "broker-1", 0), test.second})); got != test.want {
			t.Errorf("%s: got %d commands, want %d", name, got, test.want)
		}
	}
}

func TestARackWasAwayOnlyIfAllItsNodesWere(t *testing.T) {
	for were, want := range map[[2]bool]bool{{true, true}: true, {true, false}: false, {false, true}: false} {
		clocks := []Clock{*killedAt(1, 0, 0), *killedAt(2, 0, 0)}
		for i := range clocks {
			clocks[i].Fault.AllNodes, clocks[i].WasAway = "rack:a", were[i]
		}
		if got := Join(clocks)[0].WasAway; got != want {
			t.Errorf("%v: got %v", were, got)
		}
	}
}

// rackOf joins the kills of two brokers, after a change of each clock.
func rackOf(change func(i int, c *Clock)) Record {
	clocks := []Clock{*killedAt(1, 0, 0), *killedAt(2, 0, 0)}
	for i := range clocks {
		clocks[i].Fault.AllNodes = "rack:a"
		change(i, &clocks[i])
	}
	return Join(clocks)[0]
}

func TestARackHasGoodNewsOfAllItsNodesAndDoubtsOfAny(t *testing.T) {
	for name, test := range map[string]struct {
		field    func(*Clock) *bool
		needsAll bool
	}{
		"unnoticed":      {func(c *Clock) *bool { return &c.Unnoticed }, true},
		"final":          {func(c *Clock) *bool { return &c.isFinal }, true},
		"unseen":         {func(c *Clock) *bool { return &c.Unseen }, false},
		"heard":          {func(c *Clock) *bool { return &c.Heard }, false},
		"the controller": {func(c *Clock) *bool { return &c.MoveController }, false},
		"led the quorum": {func(c *Clock) *bool { return &c.LedQuorum }, false},
	} {
		for only := range 2 {
			rack := rackOf(func(i int, c *Clock) { *test.field(c) = i == only })
			if got := *test.field(&rack.Clock); got == test.needsAll {
				t.Errorf("%s holds only for node %d, and the rack has %v", name, only, got)
			}
		}
	}
}

func TestARackIsBackOnlyWithItsLastNode(t *testing.T) {
	for back := range 2 {
		rack := rackOf(func(i int, c *Clock) {
			if i == back {
				c.Returned, c.OverAt = 5*time.Second, after(6)
			}
		})
		if rack.Returned != 0 || !rack.Open() {
			t.Errorf("only node %d is back, and the rack has returned after %v; open: %v", back, rack.Returned, rack.Open())
		}
	}
}

func TestARackWithTheLastCopiesWaitsForNoOtherBroker(t *testing.T) {
	rack := rackOf(func(i int, c *Clock) { c.LastCopies, c.Blocked = i, []string{"restart broker-2 first", ""}[i] })
	if rack.Blocked != "" {
		t.Errorf("the rack is blocked by one of its own: %q", rack.Blocked)
	}
}

func TestALateFaultBeganBeforeItWasRecorded(t *testing.T) {
	if got := rackOf(func(_ int, c *Clock) { c.Late = true }).Began; got != admin.BeganBefore(start) {
		t.Errorf("got %+v", got)
	}
}

func TestOnlyDeparturesAndTurnsJoinWithoutACommonOrder(t *testing.T) {
	left, silent := unorderedFault(start, "", LeftCluster), unorderedFault(start, "", silentNote)
	marked := changed(left, func(e *admin.Event) { e.By = "console" })
	for name, test := range map[string]struct {
		first, second admin.Event
		want          int
	}{
		"both have left":         {left, left, 1},
		"the first is silent":    {silent, left, 2},
		"the second is silent":   {left, silent, 2},
		"the user's marks":       {marked, marked, 2},
		"a turn before recovery": {admin.Event{At: start, Turn: 1}, admin.Event{At: after(600), Turn: 2}, 1},
	} {
		test.first.Subject, test.second.Subject = "broker-1", "broker-2"
		if got := len(Join([]Clock{{Fault: test.first}, {Fault: test.second}})); got != test.want {
			t.Errorf("%s: got %d records, want %d", name, got, test.want)
		}
	}
}
