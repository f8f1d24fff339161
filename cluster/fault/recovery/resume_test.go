package recovery

import (
	"encoding/json"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// takeOver returns the stage of a supervisor that has read a timeline and the stored clocks, and has not seen the cluster yet.
func (s *stage) takeOver(recorded json.RawMessage, timeline ...admin.Event) *stage {
	story := StoryOf(&cluster.Status{Faults: recorded})
	if story.IsZero() {
		story = FromEvents(timeline)[0]
	}
	return s.resumeWith(story, timeline...)
}

func (s *stage) resumeWith(story Story, timeline ...admin.Event) *stage {
	next := &stage{phases: map[*Clock]Phase{}, status: s.status, now: s.now}
	next.restart()
	next.Resume(story, timeline, &next.status)
	return next
}

// killedReader plays the kill of a consumer until its group has noticed it.
func killedReader() (s *stage, timeline []admin.Event) {
	s = newStage()
	s.withGroup()
	s.fault(0, "reader-1", cluster.Kill)
	s.group(45, "PreparingRebalance", "reader-2")
	s.show()
	return s, []admin.Event{
		{At: after(0), Kind: admin.KindFault, Subject: "reader-1", New: string(cluster.Kill)},
		{At: after(0.005), Kind: admin.KindExit, Subject: "reader-1"},
	}
}

// recoveredReader continues [killedReader] until the recovery is recorded.
func recoveredReader() (s *stage, timeline []admin.Event) {
	s, timeline = killedReader()
	s.group(47, "Stable", "reader-2")
	s.recovery("reader-1")
	s.show()
	for _, e := range s.recorded {
		timeline = append(timeline, admin.Event(e))
	}
	return s, timeline
}

func TestTheNextSupervisorKeepsTheAnswerToAConsumersKill(t *testing.T) {
	_, timeline := recoveredReader()
	ended, _ := recoveredReader()
	open, _ := killedReader()
	for name, c := range map[string]struct {
		recorded json.RawMessage
		want     string
	}{
		"the recording has the recovery": {ended.shown, "group billing got no records from 2 partitions for 47.0 s"},
		"the recording ends before it":   {open.shown, "group billing got no records from 2 partitions for 47.0 s"},
		"the recording has been deleted": {nil, "group billing got no records from its partitions for 47.0 s"},
	} {
		clock := ended.takeOver(c.recorded, timeline...).clock(t, "reader-1")
		if got := clock.result(after(100)).Answer.String(); got != c.want || !clock.HasRebalanced() {
			t.Errorf("%s: got %q, rebalanced %v; want %q", name, got, clock.HasRebalanced(), c.want)
		}
	}
}

func TestTheNextSupervisorContinuesAConsumersKill(t *testing.T) {
	first, timeline := killedReader()
	s := first.takeOver(first.shown, timeline...)
	s.look(48, func() { s.now.Groups, s.now.GroupsAt = nil, after(48) }) // the coordinator has not answered yet
	s.group(50, "Stable", "reader-2")
	if got, want := s.recovery("reader-1"), "50.0 s: group billing got no records from 2 partitions for 50.0 s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if c := s.clock(t, "reader-1"); c.Detected != after(45).Sub(start) {
		t.Errorf("the session ended after 45 s, not %v", c.Detected)
	}
}

func TestTheNextSupervisorEndsTheFaultOfARemovedConsumer(t *testing.T) {
	first, timeline := killedReader()
	s := first.takeOver(first.shown, timeline...)
	s.status.Nodes = nil
	s.look(48, func() { s.now.Groups, s.now.GroupsAt = nil, after(48) })
	if s.recovery("reader-1") == "" {
		t.Error("the fault stays open")
	}
}

func TestTheNextSupervisorKnowsWhenABrokerWasInSync(t *testing.T) {
	kill := admin.Event{At: after(0), Kind: admin.KindFault, Subject: "broker-2", New: string(cluster.Kill)}
	former := Clock{Fault: kill, Broker: 2, OverAt: after(9)}
	former.Returned, former.InSync = after(8).Sub(start), after(9).Sub(start)
	recorded, _ := json.Marshal([]Clock{former})

	s := newStage().takeOver(recorded, kill, admin.Event{At: after(9), Kind: admin.KindRecovered, Subject: "broker-2"})
	if c := s.clock(t, "broker-2"); c.Times != former.Times {
		t.Errorf("got %+v, want %+v", c.Times, former.Times)
	}
}

func TestWhichClocksReturnWithTheirRecordedEnd(t *testing.T) {
	for name, test := range map[string]struct {
		node   string
		change func(*Clock)
		want   time.Duration
	}{
		"a ZooKeeper node":       {"coordinator-1", func(*Clock) {}, 9 * time.Second},
		"its return is known":    {"coordinator-1", func(c *Clock) { c.Returned = 4 * time.Second }, 4 * time.Second},
		"another fault ended it": {"coordinator-1", func(c *Clock) { c.IsReplaced = true }, 0},
		"a broker":               {"broker-1", func(*Clock) {}, 0},
		"applications":           {admin.Applications, func(*Clock) {}, 0},
	} {
		c := changed(accountOf(cluster.Kill, test.node, "").Clock, test.change)
		if c.endAsRecorded(admin.Event{At: after(9), Subject: test.node}); c.Returned != test.want {
			t.Errorf("%s: returned after %v, want %v", name, c.Returned, test.want)
		}
	}
}
