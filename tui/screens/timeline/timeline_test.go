package timeline

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/admin/testkit/eventtest"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// foreignCluster returns the data of a cluster that kdrill did not start.
func foreignCluster() contract.Data {
	d := uitest.Empty()
	d.Snapshot = &admin.Snapshot{TopicsAt: d.Now}
	return d
}

func created(d contract.Data, topics ...string) (all []admin.Event) {
	for i, topic := range topics {
		all = append(all, admin.Event{
			At: d.Now.Add(time.Duration(i-99) * time.Minute), Subject: topic, Detail: admin.Noted{Kind: admin.KindTopicCreated},
		})
	}
	return all
}

func TestKafkasLogsAreSearchedOnceTheClusterAnswers(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*contract.Data)
		want   bool
	}{
		"it answers":      {func(*contract.Data) {}, true},
		"a local cluster": {func(d *contract.Data) { d.Status = uitest.Status() }, false},
		"no snapshot":     {func(d *contract.Data) { d.Snapshot = nil }, false},
		"no topics yet":   {func(d *contract.Data) { d.Snapshot.TopicsAt = time.Time{} }, false},
		"it is down":      {func(d *contract.Data) { d.Snapshot.Problem = "no broker answers" }, false},
	} {
		s, d := New(), foreignCluster()
		s.Enter()
		s.Update(contract.Faults{})
		test.change(&d)
		requests := s.Update(d)
		if got := len(requests) > 0 && requests[0].(contract.ReadFaults).LookBack != nil; got != test.want {
			t.Errorf("%s: got %v, want a search: %v", name, requests, test.want)
		}
		s.Update(contract.Faults{})
		if again := s.Update(d); len(again) > 0 {
			t.Errorf("%s: it asks again: %v", name, again)
		}
	}

	page := NewPage("f1")
	page.Update(foreignCluster())
	if page.Enter()[0].(contract.ReadFaults).LookBack != nil {
		t.Error("the page of one fault starts a search")
	}
}

func TestFaultsAreReadAgainWhileTheyMayChange(t *testing.T) {
	open := contract.Faults{All: []history.Entry{{ID: "f1", State: history.Open}}}
	for name, test := range map[string]struct {
		answer any
		after  time.Duration
		want   bool
	}{
		"a fault is open":       {open, time.Second, true},
		"it was just read":      {open, time.Millisecond, false},
		"the logs are searched": {contract.Faults{Searching: "Searching."}, time.Second, true},
		"all have recovered":    {contract.Faults{All: []history.Entry{{ID: "f1", State: history.Recovered}}}, time.Minute, false},
	} {
		s, d := New(), uitest.Empty()
		s.Update(d)
		s.Enter()
		s.Update(test.answer)
		d.Now = d.Now.Add(test.after)
		if got := len(s.Update(d)) > 0; got != test.want {
			t.Errorf("%s: reads again: %v, want %v", name, got, test.want)
		}
		d.Now = d.Now.Add(test.after)
		if len(s.Update(d)) > 0 {
			t.Errorf("%s: it asks without waiting for the answer", name)
		}

		s.Update(test.answer)
		if d.Events = created(d, "orders"); len(s.Update(d)) == 0 {
			t.Errorf("%s: it ignores a new event", name)
		}
	}
}

// user has a timeline with the drill f1, whose only event is about the topic during. Two other events are about first and second.
type user struct {
	*testing.T
	*Screen
	now contract.Data
}

func openTimeline(t *testing.T) *user {
	u := &user{t, New(), uitest.Empty()}
	u.now.Events = created(u.now, "first", "second")
	j := u.now.Events[0].JSON()
	j.Note = "3 partitions"
	u.now.Events[0] = j.Event()
	run := play.Run{ID: "f1", Drill: "loss", Verdict: "held", Title: "broker-2 killed"}
	run.Cases = []play.Case{{Timeline: created(u.now, "during")}}
	u.Update(u.now)
	drill := history.Entry{ID: "f1", Drill: "f1", What: run.Title, Answer: "no outage", State: history.Recovered, Run: run}
	u.Update(contract.Faults{All: []history.Entry{drill}})
	return u
}

// presses returns the requests of the last key.
func (u *user) presses(names string) (requests []ui.Request) {
	u.Helper()
	for name := range strings.FieldsSeq(names) {
		k := keyOf(u.Screen, name)
		if k.Act == nil || k.Not != "" {
			u.Fatalf("%s is missing, or is refused: %s", name, k.Not)
		}
		requests = k.Act()
	}
	return requests
}

func keyOf(s contract.Screen, name string) ui.Key {
	for _, k := range s.Keys() {
		if k.Has(name) {
			return k
		}
	}
	return ui.Key{}
}

// pagerText returns the text of the pager that a key has opened, with single spaces.
func pagerText(requests []ui.Request) (text string) {
	for _, line := range requests[0].(ui.Ask).Overlay.(*ui.Pager).Lines(100) {
		text += strings.Join(strings.Fields(line.String()), " ") + "\n"
	}
	return text
}

func (u *user) expects(name, got, want, absent string) {
	u.Helper()
	if !strings.Contains(got, want) || (absent != "" && strings.Contains(got, absent)) {
		u.Errorf("%s: want %q without %q, got:\n%s", name, want, absent, got)
	}
}

func (u *user) screen() string { return ansi.Strip(u.View(uitest.Frame(u.now, 120, 30))) }

func TestTheEventsAreThoseOfTheSelectedFault(t *testing.T) {
	for name, test := range map[string]struct {
		act          func(*user)
		want, absent string
	}{
		"at first":   {func(*user) {}, "during", "second"},
		"all events": {func(u *user) { u.presses("F") }, "second", "during"},
		"a filter":   {func(u *user) { u.SetFilter("broker-2") }, "All events", "Events after"},
	} {
		u := openTimeline(t)
		test.act(u)
		u.expects(name, u.screen(), test.want, test.absent)
	}
}

func TestACopyHasTheMarkedRowsOrTheSelectedOne(t *testing.T) {
	for _, test := range []struct {
		keys, want string
		hasMarks   bool
	}{
		{"", "Drill loss: passed", false},
		{"right", `"subject":"during"`, false},
		{"space", "UTC  Drill loss: passed", true},
		{"F right down space", "(3 partitions)", true},
	} {
		u := openTimeline(t)
		u.presses(test.keys)
		if got := u.Copied(); !strings.Contains(got, test.want) {
			t.Errorf("after %q: got %q, want %q", test.keys, got, test.want)
		}
		if got := u.Unmark(); got != test.hasMarks {
			t.Errorf("after %q: esc clears marks: %v, want %v", test.keys, got, test.hasMarks)
		}
	}

	for id, want := range map[string]string{"f1": "Drill loss: passed", "f9": "f9"} {
		page := NewPage(id)
		page.Update(contract.Faults{All: openTimeline(t).all})
		if got := page.Copied(); !strings.Contains(got, want) {
			t.Errorf("the page of %s: got %q, want %q", id, got, want)
		}
	}
}

func TestOnlyAnUnmarkedCursorOnTheFirstRowFollowsNewEvents(t *testing.T) {
	for keys, want := range map[string]string{"": "third", "down": "first", "space up": "second"} {
		u := openTimeline(t)
		u.presses("F right " + keys)
		u.now.Events = append(u.now.Events, created(u.now, "first", "second", "third")[2])
		u.Update(u.now)
		if got := u.Selection(); !strings.Contains(got, fmt.Sprintf("%q", want)) {
			t.Errorf("after %q: the cursor is on %s, want %s", keys, got, want)
		}
	}
}

func TestMarksEndWhenTheirEventsAreReplaced(t *testing.T) {
	for name, topics := range map[string][]string{"none is left": nil, "the oldest is dropped": {"second", "third", "fourth"}} {
		u := openTimeline(t)
		u.presses("F right space")
		u.now.Events = created(u.now, topics...)
		if u.Update(u.now); u.Unmark() {
			t.Errorf("%s: a row is still marked", name)
		}
	}
}

func TestTwoMarkedFaultsAreComparedAndCopied(t *testing.T) {
	u := openTimeline(t)
	first, second := u.all[0], u.all[0]
	second.ID, second.Drill, second.What = "f2", "f2", "broker-3 paused"
	second.Run.Drill = "pause"
	u.Update(contract.Faults{All: []history.Entry{second, first}})

	u.presses("space")
	u.expects("one mark", fmt.Sprint(u.presses("=")), "First mark two faults", "broker")
	u.expects("beside the mark", keyOf(u.Screen, "enter").Not, "others are marked", "no fault")
	if u.presses("up"); keyOf(u.Screen, "enter").Not != "" {
		t.Error("the report of the only marked fault is refused")
	}

	u.presses("down space")
	u.expects("two marks", keyOf(u.Screen, "enter").Not, "others are marked", "no fault")
	comparison := pagerText(u.presses("="))
	u.expects("both", comparison, "fault broker-2 killed broker-3 paused\n", "")
	u.expects("its result", comparison, "Drill pause: passed", "")
	u.expects("the copy", u.Copied(), "Drill pause: passed", "")
	if lines := strings.Split(u.Copied(), "\n"); len(lines) != 3 {
		t.Errorf("got %q, want a line for each fault and one for their cluster", lines)
	}
}

func TestAnInferredFaultHasOnlyWhatTheLogsShow(t *testing.T) {
	for _, test := range []struct {
		columns int
		vague   time.Duration
		want    string
	}{{80, 0, "about "}, {80, time.Minute, "after "}, {160, time.Minute, " to "}} {
		u := openTimeline(t)
		at := u.now.Now.Add(-time.Hour)
		found := &admin.Absences{From: at, To: u.now.Now, Sampled: 4, All: []admin.Absence{
			{Broker: 2, End: admin.LeadsNothing, Began: admin.InferredBetween(at, at.Add(test.vague))},
		}}
		answer := contract.Faults{All: (&history.Source{Now: u.now.Now, Absences: found}).Inferred(), Searched: found}
		u.now.Columns = test.columns
		u.Update(u.now)
		u.Update(answer)
		u.expects("its time", u.faultFields().Cells(&u.all[0])[1].Text, test.want, "before")
		u.expects("its events", u.screen(), "All events", "no wait recorded")
		u.expects("its columns", u.screen(), "lost its leaders", "client's wait")
		u.expects("its moment", keyOf(u.Screen, "o").Not, "nothing has recorded", "no fault")

		page := NewPage(answer.All[0].ID)
		page.Update(u.now)
		page.Update(answer)
		u.expects("its key", keyOf(page, "enter").Hint, "whole report", "events")
		u.expects("its page", ansi.Strip(page.View(uitest.Frame(u.now, 160, 40))), answer.All[0].Began(u.now.Local(u.now.Now)), lanesTitle)
	}
}

func TestALongImpactDoesNotCutTheTimeOfAFault(t *testing.T) {
	u := openTimeline(t)
	at := u.now.Now.Add(-time.Hour)
	found := &admin.Absences{From: at, To: u.now.Now, Sampled: 4, All: []admin.Absence{
		{Broker: 2, End: admin.LeadsNothing, Began: admin.InferredBetween(at, at.Add(time.Minute))},
	}}
	all := (&history.Source{Now: u.now.Now, Absences: found}).Inferred()
	all[0].Answer = strings.Repeat("a group paused, ", 9)
	u.now.Columns = 120
	u.Update(u.now)
	u.Update(contract.Faults{All: all, Searched: found})

	u.expects("its row", u.screen(), u.faultFields().Cells(&all[0])[1].Text+"  broker-2", "no wait recorded")
}

func TestUnknownFaultsAreNoEmptyList(t *testing.T) {
	failed := errors.New("no recording")
	for name, test := range map[string]struct {
		answer                  any
		screen, refusal, onPage string
	}{
		"before the answer": {nil, "Timeline", "the faults are unknown", "Reading the faults."},
		"an error":          {contract.Faults{Err: failed}, "faults unknown: no recording", "the faults are unknown", "faults are unknown"},
		"none":              {contract.Faults{}, "Timeline", "no fault is listed", "There is no fault f1"},
		"a search runs": {
			contract.Faults{Searching: "Searching the logs."}, "Searching the logs.", "no fault is listed", "no fault f1",
		},
		"some are known": {contract.Faults{All: openTimeline(t).all, Err: failed}, "broker-2 killed", "", "Drill"},
	} {
		u, page := &user{t, New(), uitest.Empty()}, NewPage("f1")
		for _, msg := range []any{u.now, test.answer} {
			u.Update(msg)
			page.Update(msg)
		}
		u.expects(name, u.screen(), test.screen, "")
		u.expects(name, ansi.Strip(page.View(uitest.Frame(u.now, 120, 30))), test.onPage, "")
		if got := keyOf(u.Screen, "F").Not; got != test.refusal {
			t.Errorf("%s: got the refusal %q, want %q", name, got, test.refusal)
		}
	}
}

func TestAFoldedRowOpensEachOfItsEvents(t *testing.T) {
	u := openTimeline(t)
	u.now.Events = nil
	for i := range 9 {
		e := admin.Event{At: u.now.Now, Subject: fmt.Sprint("orders/", i), Detail: admin.LeaderChanged{From: 1, To: 2, Why: "epoch 7"}}
		u.now.Events = append(u.now.Events, e)
	}
	u.Update(u.now)
	list := pagerText(u.presses("F right d"))
	u.expects("the first", list, "orders/0", "kind")
	u.expects("a note", list, "epoch 7", "kind")
}

func TestTheClientsOfAFaultAreNamed(t *testing.T) {
	for want, f := range map[string]history.Entry{
		"writer-1": {Clients: []string{"writer-1"}}, "no wait recorded": {}, "?": {Unobserved: true},
	} {
		if got := New().faultFields().Cells(&f)[5].Text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestATimeSaysHowWellItIsKnown(t *testing.T) {
	s := New()
	s.Update(foreignCluster())
	at := time.Date(2026, 3, 14, 11, 0, 0, 0, time.UTC)
	for want, began := range map[string]admin.Beginning{
		"11:00:00":        {Kind: admin.Observed, Earliest: at, Latest: at},
		"before 11:00:00": admin.BeganBefore(at),
		"about 11:00:00":  admin.InferredBetween(at, at),
	} {
		if got := s.shortTime(began); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnOpenAbsenceIsNotReadAgainEverySecond(t *testing.T) {
	for inferred, want := range map[*history.Inferred]int{nil: 1, {}: 0} {
		d := foreignCluster()
		s := source{read: true, hasLooked: true, at: d.Now.Add(-readAgain), all: []history.Entry{{State: history.Open, Inferred: inferred}}}
		if got := s.update(d); len(got) != want {
			t.Errorf("only the logs show it: %t; got the requests %v", inferred != nil, got)
		}
	}
}

func TestAPauseOfAGroupSaysMoreThanARollingRestart(t *testing.T) {
	d := foreignCluster()
	at := admin.InferredBetween(d.Now.Add(-time.Hour), d.Now.Add(-time.Hour))
	for pauses, want := range []bool{true, false} {
		absence := admin.Absence{Broker: 2, Began: at, End: admin.LedAgain, Ended: at, InTurnWith: []int32{1}}
		absence.Pauses = make([]admin.GroupPause, pauses)
		all := (&history.Source{Now: d.Now, Absences: &admin.Absences{To: d.Now, All: []admin.Absence{absence}}}).Inferred()
		if got := New().absenceRow(&all[0]).Cells[4].Text; (got == "in turn with 1 other") != want {
			t.Errorf("with %d pauses: got %q", pauses, got)
		}
	}
}

func TestOnlyTheNoteOfARebalanceJoinsItsEvent(t *testing.T) {
	rebalance := admin.Event{Subject: "billing", Detail: admin.GroupChanged{From: "2 members", To: "3 members", Why: "a note"}}
	withCause := rebalance
	eventtest.Edit(&withCause, func(d *admin.GroupChanged) { d.Rebalance = "a member joined" })
	isr := admin.Event{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2}, After: []int32{1}, Why: "a note"}}
	for name, test := range map[string]struct {
		events []admin.Event
		want   bool
	}{
		"a rebalance with a cause": {[]admin.Event{withCause}, true},
		"another change":           {[]admin.Event{rebalance}, false},
		"changes of an ISR":        {[]admin.Event{isr, isr}, false},
	} {
		run := wording.Run([]int{0, 1}[:len(test.events)])
		list := eventList{data: new(uitest.Empty()), events: test.events, runs: map[string]wording.Run{"": run}}
		if cells := list.row("", run).Cells; (cells[4].Text == "") != test.want {
			t.Errorf("%s: got %v", name, cells)
		}
	}
}

func TestAnEarlierFaultIsNotShownAsTheLatest(t *testing.T) {
	s, d := New(), uitest.Empty()
	d.Now = d.Now.Add(-time.Hour)
	s.Update(d)
	s.Enter()
	s.Update(contract.Faults{All: []history.Entry{{ID: "f1", State: history.Recovered}}})
	if s.Enter(); s.Selection() != "f1" {
		t.Errorf("without a new fault, the selection is %q", s.Selection())
	}

	d = uitest.Empty()
	d.Facts.Faults = impact.All(uitest.Failure(uitest.Snapshot(), uitest.Killed()))
	s.Update(d)
	if s.Enter(); !s.IsLoading("") || s.Selection() == "f1" {
		t.Errorf("after another fault, the selection is %q", s.Selection())
	}
}
