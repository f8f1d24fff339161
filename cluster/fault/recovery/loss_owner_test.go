package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// killedAt returns the clock of a broker that lost the lead of orders/0 at a second, or did not lead it if that is 0.
func killedAt(broker int32, at, deposed float64) *Clock {
	c := &Clock{Broker: broker, Fault: admin.Event{
		At: after(at), Kind: admin.KindFault, Subject: admin.NodeName(broker),
		New: string(cluster.Kill),
	}}
	if deposed > 0 {
		c.noteDeposed(admin.Event{At: after(deposed), Subject: "orders/0"})
	}
	return c
}

func truncationBy(broker string, at float64, note string) admin.Event {
	return admin.Event{At: after(at), Kind: admin.KindTruncated, Subject: "orders/0", New: "7 records", By: broker, Note: note}
}

// describeLosses returns the lost records of each clock. A lower limit ends with "+".
func describeLosses(clocks []*Clock) string {
	var all []string
	for _, c := range clocks {
		text := fmt.Sprint(c.Loss().Records)
		if c.Loss().IsAtLeast {
			text += "+"
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func TestALossBelongsToTheFaultOfItsLeader(t *testing.T) {
	over := func(c *Clock, at float64, successor *Clock) *Clock {
		c.OverAt, c.successor = after(at), successor
		return c
	}
	follower := killedAt(1, 0, 0)
	follower.Fault.New = string(cluster.PauseReplication)

	for name, test := range map[string]struct {
		clocks []*Clock
		want   string
	}{
		"its own fault":          {[]*Clock{killedAt(1, 0, 2), killedAt(2, 3, 5)}, "7 0"},
		"the last deposed":       {[]*Clock{killedAt(2, 0, 6), killedAt(3, 1, 2)}, "7+ 0"},
		"a leader, no follower":  {[]*Clock{killedAt(2, 0, 2), killedAt(1, 3, 0)}, "7+ 0"},
		"just recovered":         {[]*Clock{over(killedAt(1, 0, 2), 18, nil)}, "7"},
		"long recovered":         {[]*Clock{over(killedAt(1, 0, 2), 10, nil)}, "0"},
		"a successor that lasts": {[]*Clock{over(killedAt(1, 0, 2), 3, killedAt(1, 3, 0))}, "7"},
		"a recovered successor":  {[]*Clock{over(killedAt(1, 0, 2), 3, over(killedAt(1, 3, 0), 10, nil))}, "0"},
		"a later fault":          {[]*Clock{killedAt(1, 21, 0)}, "0"},
		"no broker":              {[]*Clock{killedAt(-1, 0, 0)}, "0"},
		"a paused follower":      {[]*Clock{follower}, "0"},
	} {
		addLoss(test.clocks, truncationBy("broker-1", 20, ""))
		if got := describeLosses(test.clocks); got != test.want {
			t.Errorf("%s: the losses are %s, want %s", name, got, test.want)
		}
	}
}

// broker-1 led first and broker-2 after it. Both are dead, and broker-2 returns first.
func TestAFormerLeaderCountsOnlyItsCommittedRecordsAgain(t *testing.T) {
	for note, want := range map[string]string{"": "7 7", admin.CutsCommitted: "0 7"} {
		clocks := []*Clock{killedAt(1, 0, 2), killedAt(2, 3, 5)}
		addLoss(clocks, truncationBy("broker-2", 10, note))
		addLoss(clocks, truncationBy("broker-1", 20, note))
		if got := describeLosses(clocks); got != want {
			t.Errorf("note %q: the losses are %s, want %s", note, got, want)
		}
	}
}

func TestAnElectionLosesRecordsOnlyIfAPausedFollowerLacksThem(t *testing.T) {
	for name, change := range map[string]func(*overlap, *admin.Event){
		"":                  func(*overlap, *admin.Event) {},
		"no election":       func(_ *overlap, e *admin.Event) { e.Kind = admin.KindISR },
		"another successor": func(_ *overlap, e *admin.Event) { e.New = "broker-3" },
		"a resumed replica": func(o *overlap, _ *admin.Event) { o.toggle(7, playedFault{2, "orders/0"}) },
		"a counted loss":    func(o *overlap, _ *admin.Event) { o.truncate(7, "orders/0", "122 records", "broker-1") },
	} {
		o := &overlap{stage: newStage()}
		o.toggle(0, playedFault{2, "orders/0"})
		o.compare(5, 110, after(1))
		o.toggle(6, playedFault{broker: 1})
		elected := admin.Event{At: after(8), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"}
		change(o, &elected)

		o.recorded = nil
		if o.recordUnreplicated(elected); (len(o.recorded) > 0) != (name == "") {
			t.Errorf("%q: recorded %+v", name, o.recorded)
		}
	}
}

func TestAnIdlePausedFollowerTakesOverWithoutALoss(t *testing.T) {
	o := &overlap{stage: newStage()}
	o.toggle(0, playedFault{2, "orders/0"})
	o.compare(5, 10, time.Time{})
	o.toggle(6, playedFault{broker: 1})
	o.recordUnreplicated(admin.Event{At: after(8), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"})
	if len(o.recorded) > 0 {
		t.Errorf("recorded %+v", o.recorded)
	}
}

func TestOnlySomeFaultsContinueAnOpenClock(t *testing.T) {
	fault := func(subject string, verb cluster.Verb, scope string) admin.Event {
		return admin.Event{Fault: "f2", Subject: subject, New: string(verb), Scope: scope, Extent: "new"}
	}
	for name, test := range map[string]struct {
		subject string
		overAt  time.Time
		next    admin.Event
		want    string
	}{
		"applications":     {admin.Applications, time.Time{}, fault(admin.Applications, "fail", ""), "f2 new"},
		"after their heal": {admin.Applications, start, fault(admin.Applications, "fail", ""), "f1 old"},
		"another target":   {admin.Applications, time.Time{}, fault("broker-1", cluster.Kill, ""), "f1 old"},
		"a kill":           {"broker-1", time.Time{}, fault("broker-1", cluster.Kill, ""), "f1 old"},
		"a reset":          {"broker-1", time.Time{}, fault("broker-1", cluster.Reset, "links"), "f1 old"},
	} {
		c := &Clock{Fault: admin.Event{Fault: "f1", Subject: test.subject, Scope: test.next.Scope, Extent: "old"}, OverAt: test.overAt}
		continueClock([]*Clock{c}, test.next)
		if got := c.Fault.Fault + " " + c.Fault.Extent; got != test.want {
			t.Errorf("%s: the clock has %s, want %s", name, got, test.want)
		}
	}
}

func TestOnlyAFaultOfTheWholeNodeInheritsItsAbsence(t *testing.T) {
	for name, change := range map[string]func(earlier, next *Clock){
		"":                  func(_, _ *Clock) {},
		"a recovered node":  func(earlier, _ *Clock) { earlier.OverAt = after(3) },
		"a returned node":   func(earlier, _ *Clock) { earlier.Returned = 3 * time.Second },
		"an unnoticed exit": func(earlier, _ *Clock) { earlier.Gone = 0 },
		"another node":      func(_, next *Clock) { next.Fault.Subject = "broker-2" },
		"a part of it":      func(_, next *Clock) { next.Fault.Scope = "orders/0" },
		"a mark":            func(_, next *Clock) { next.Fault.New = string(cluster.Mark) },
	} {
		earlier, next := killedAt(1, 0, 2), killedAt(1, 4, 0)
		earlier.Gone = 2 * time.Second
		change(earlier, next)
		if earlier.noteFault(next); next.WasAway != (name == "") {
			t.Errorf("%q: the node counts as away: %v", name, next.WasAway)
		}
	}
}

func TestAKillInheritsOnlyAnOpenElectionOfTheQuorum(t *testing.T) {
	for _, test := range []struct {
		led     bool
		elected time.Duration
		want    bool
	}{{true, 0, true}, {true, time.Second, false}, {false, 0, false}} {
		earlier, next := killedAt(-1, 0, 0), killedAt(-1, 4, 0)
		earlier.Exited, earlier.LedQuorum, earlier.Quorum = time.Millisecond, test.led, test.elected
		if next.inheritAbsence(earlier); next.LedQuorum != test.want {
			t.Errorf("%+v: waits for an election: %v", test, next.LedQuorum)
		}
	}
}

func TestAReplacedFaultStaysCurrentOnlyForItsLosses(t *testing.T) {
	for _, test := range []struct{ hasLoss, isLastOpen, want bool }{{true, true, true}, {false, true, false}, {true, false, false}} {
		first, second, last := killedAt(1, 0, 2), killedAt(1, 3, 0), killedAt(1, 6, 0)
		first.OverAt, first.successor = after(3), second
		second.OverAt, second.successor = after(6), last
		if test.hasLoss {
			first.Losses = map[string]admin.LostRecords{"orders/0": {Records: 1}}
		}
		if !test.isLastOpen {
			last.OverAt = after(9)
		}
		if first.isCurrent() != test.want {
			t.Errorf("%+v: current: %v", test, first.isCurrent())
		}
	}
}

// broker-1 has failed at second 0, was given up at second 2, and has recovered at second 30.
func TestTheTruncationOfAnotherBrokerCountsOnlyIfTheFaultCanExplainIt(t *testing.T) {
	for name, test := range map[string]struct {
		deposed float64
		event   admin.Event
		want    string
	}{
		"it led the partition": {2, truncationBy("broker-2", 20, ""), "7+"},
		"it was a follower":    {0, truncationBy("broker-2", 20, ""), "0"},
		"during the failover":  {0, truncationBy("broker-2", 2.1, ""), "7+"},
		"after its recovery":   {2, truncationBy("broker-2", 31, ""), "0"},
		"committed records":    {2, truncationBy("broker-2", 31, admin.CutsCommitted), "7+"},
		"its own log":          {0, truncationBy("broker-1", 31, ""), "7+"},
	} {
		c := killedAt(1, 0, test.deposed)
		c.Detected, c.OverAt = 2*time.Second, after(30)
		addLoss([]*Clock{c}, test.event)
		if got := describeLosses([]*Clock{c}); got != test.want {
			t.Errorf("%s: the loss is %s, want %s", name, got, test.want)
		}
	}
}

func TestAnElectedPausedFollowerLosesWhatItLacked(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Clock)
		want   string
	}{
		"it lacks records":         {func(*Clock) {}, "at least 30 records"},
		"the leader has returned":  {func(c *Clock) { c.Returned = time.Second }, ""},
		"the fault is over":        {func(c *Clock) { c.OverAt = after(1) }, ""},
		"another broker has led":   {func(c *Clock) { c.gaps = nil }, ""},
		"its log was not compared": {func(c *Clock) { c.before.comparisons[0].Followers = nil }, ""},
	} {
		s, at := newStage(), admin.TopicPartition{Topic: "orders"}
		s.status.Nodes[2].PausedFollowers = []cluster.ReplicationPause{{}}
		kill := killedAt(1, 0, 0)
		kill.noteLeader(at)
		kill.before.comparisons = admin.ReplicaComparisons{
			{TopicPartition: at, Leader: 1, LeaderEnd: 100, Followers: []admin.FollowerEnd{{Broker: 2, End: 70}}},
		}
		test.change(kill)
		s.clocks = []*Clock{kill}

		s.recordUnreplicated(admin.Event{At: after(2), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"})
		got := ""
		for _, e := range s.recorded {
			got += e.New
		}
		if got != test.want {
			t.Errorf("%s: recorded %q, want %q", name, got, test.want)
		}
	}
}
