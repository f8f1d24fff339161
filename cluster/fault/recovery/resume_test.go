package recovery

import (
	"context"
	"encoding/json"
	"iter"
	"math"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/recording"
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

func TestTheNextSupervisorKeepsEachTimeWithoutAQuorumOnce(t *testing.T) {
	events := []admin.Event{killWithID("f1", 0), changed(killedAt(2, 1, 0).Fault, func(e *admin.Event) { e.Fault = "f2" })}
	story := FromEvents(events)[0]
	want := []Period{{after(2), after(4)}, {after(6), after(8)}}
	story.Records[0].NoQuorum, story.Records[1].NoQuorum = want[:1], want

	var l Ledger
	l.Resume(story, append(events, admin.Event{At: after(9), Kind: admin.KindStarted, Subject: "broker-1"}), nil)
	if got := l.Story().Records[0]; !slices.Equal(got.NoQuorum, want) || got.Started != 9*time.Second {
		t.Errorf("got %v and a start after %v, want %v and 9 s", got.NoQuorum, got.Started, want)
	}
}

func TestOnlyTheFiguresOfAFaultThatHasEndedAlikeAreFinal(t *testing.T) {
	for name, test := range map[string]struct {
		change             func(former, own *Clock)
		isAdopted, isFinal bool
	}{
		"both have ended":        {func(_, _ *Clock) {}, true, true},
		"it had no answer":       {func(former, _ *Clock) { former.Answer = outage.Answer{} }, true, false},
		"its outage lasted":      {func(former, _ *Clock) { former.Answer.Since = start }, true, false},
		"it was still open":      {func(former, _ *Clock) { former.OverAt = time.Time{} }, false, false},
		"no event has its end":   {func(_, own *Clock) { own.OverAt = time.Time{} }, false, false},
		"another fault ended it": {func(_, own *Clock) { own.IsReplaced = true }, false, false},
	} {
		own := killedAt(1, 0, 0)
		own.OverAt = after(9)
		former := *own
		former.InSync, former.Answer.Total = 9*time.Second, 3
		test.change(&former, own)

		(&Ledger{clocks: []*Clock{own}}).adopt([]Clock{former})
		if (own.InSync > 0) != test.isAdopted || own.isFinal != test.isFinal {
			t.Errorf("%s: in sync after %v; final: %v", name, own.InSync, own.isFinal)
		}
	}
}

// successor is a supervisor whose timeline began under an earlier one.
type successor struct {
	*stage
	timeline      []admin.Event
	earlier       int
	isInterrupted bool
}

func (s successor) EarlierEvents() (first, end int) { return 0, s.earlier }
func (s successor) Interrupted() bool               { return s.isInterrupted }

func (s successor) Events(_ context.Context, from int) iter.Seq2[cluster.Event, error] {
	return func(yield func(cluster.Event, error) bool) {
		for _, e := range s.timeline[from:] {
			if !yield(cluster.Event(e), nil) {
				return
			}
		}
	}
}

func TestATrackerResumesOnlyTheEventsOfEarlierSupervisors(t *testing.T) {
	for earlier := range 2 {
		next := successor{newStage(), []admin.Event{killWithID("f1", 0), killWithID("f2", 5)}, earlier, earlier > 0}
		NewTracker(next, next.log).resume(t.Context(), t.TempDir())
		if got := Clocks(&cluster.Status{Faults: next.shown}); len(got) != earlier {
			t.Errorf("after %d events: got %d clocks", earlier, len(got))
		}
		hasGap := slices.ContainsFunc(next.recorded, func(e cluster.Event) bool { return e.Subject == admin.RecordingInterrupted })
		if hasGap != next.isInterrupted {
			t.Errorf("interrupted %v: recorded %+v", next.isInterrupted, next.recorded)
		}
	}
}

func TestATrackerStoresItsLastReadingWhenItEnds(t *testing.T) {
	s, events := storedKills(t)
	s.events = math.MaxInt
	s.show()
	if got := latest(recording.Of(s.memory.dir), events).AsOf; !got.Equal(after(21.5)) {
		t.Errorf("the stored story is known until %v, want second 21.5", got.Sub(start))
	}
}
