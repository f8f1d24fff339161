package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// transitions has the phases that may follow each one. Polls can skip any step. A phase goes back if a node that was only resumed to be
// stopped exits, or if a replica leaves its ISR again before the recovery is recorded.
//
// In every phase, these invariants hold: no time is negative, Detected is no later than Gone, InSync is no earlier than Returned, and
// no more partitions are led again or in sync than were affected.
var transitions = map[Phase][]Phase{
	Unnoticed: {Away, Resumed, Rejoined, Recovered},
	Away:      {Resumed, Rejoined, Recovered},
	Resumed:   {Unnoticed, Away, Rejoined, Recovered},
	Rejoined:  {Recovered},
	Recovered: {Unnoticed, Resumed, Rejoined},
}

func (s *stage) checkInvariants() {
	for _, c := range s.clocks {
		was, is := cmp.Or(s.phases[c], Unnoticed), c.Phase()
		if was != is && !slices.Contains(transitions[was], is) {
			panic(fmt.Sprintf("%s went from %s to %s", c.What(), was, is))
		}
		s.phases[c] = is

		times := []time.Duration{c.Exited, c.Started, c.Resumed, c.Detected, c.Gone, c.Led, c.Returned, c.InSync}
		isOrdered := (c.Gone == 0 || c.Detected <= c.Gone) && (c.InSync == 0 || c.InSync >= c.Returned)
		if slices.Min(times) < 0 || !isOrdered || c.LedAgain > c.ToLead || c.Synced > c.ToSync {
			panic(fmt.Sprintf("%s breaks an invariant: %+v %+v", c.What(), c.Times, c.Progress))
		}
	}
}

func TestAPausedBrokerPassesAllPhases(t *testing.T) {
	s := newStage()
	for _, step := range []struct {
		happen func()
		want   Phase
	}{
		{func() { s.fault(0, "broker-1", cluster.Pause) }, Unnoticed},
		{func() { s.look(2.2, s.replaceBroker1) }, Away},
		{func() { s.event(8, admin.KindResumed, "broker-1", "", "") }, Resumed},
		{func() { s.event(8.5, admin.KindJoined, "broker-1", "", "") }, Rejoined},
		{func() {
			s.node("broker-1", cluster.Serving, 8)
			s.look(9.1, s.restoreBroker1)
		}, Recovered},
	} {
		step.happen()
		if got := new(s.clock(t, "broker-1")).Phase(); got != step.want {
			t.Fatalf("the phase is %s, want %s", got, step.want)
		}
	}
}

func TestACutLastsUntilItIsHealed(t *testing.T) {
	cut := Clock{Fault: admin.Event{Subject: "broker-1", New: string(cluster.Cut), Scope: "cut"}, Broker: 1}
	cut.InSync = 3 * time.Second
	if got := cut.Took(); got != 0 {
		t.Errorf("recovered after %v, during the cut", got)
	}
	cut.Resumed = 8 * time.Second
	if got := cut.Took(); got != 8*time.Second {
		t.Errorf("recovered after %v", got)
	}
}

func TestAPausedNodeThatIsResumedToExitHasNotReturned(t *testing.T) {
	for name, test := range map[string]struct {
		verb     cluster.Verb
		scope    string
		isPaused bool
		want     time.Duration
	}{
		"a pause":               {cluster.Pause, "", true, 0},
		"a controlled shutdown": {cluster.Stop, "", false, 0},
		"a healed cut":          {cluster.Cut, "cut", true, 2 * time.Second},
	} {
		c := accountOf(test.verb, "broker-1", "").Clock
		c.Fault.Scope = test.scope
		if test.isPaused {
			c.onEvent(admin.Event{At: after(1), Kind: admin.KindPaused, Subject: "broker-1"})
		}
		c.onEvent(admin.Event{At: after(2), Kind: admin.KindResumed, Subject: "broker-1", Scope: test.scope})
		c.onEvent(admin.Event{At: after(3), Kind: admin.KindExit, Subject: "broker-1"})
		if c.Resumed != test.want {
			t.Errorf("%s: resumed after %v, want %v", name, c.Resumed, test.want)
		}
	}
}

func TestWhichFaultsAreWorthFrequentReadings(t *testing.T) {
	for name, test := range map[string]struct {
		node   string
		change func(*Clock)
		want   bool
	}{
		"a dead broker":    {"broker-1", func(*Clock) {}, true},
		"a closed fault":   {"broker-1", func(c *Clock) { c.OverAt = after(1) }, false},
		"a stuck follower": {"broker-1", func(c *Clock) { c.Fault.Scope = stuckScope }, false},
		"applications":     {admin.Applications, func(c *Clock) { c.Resumed = time.Second }, false},
	} {
		c := changed(accountOf(cluster.Kill, test.node, "").Clock, test.change)
		if got := c.expectsChange(); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
