package timeline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// eventList lists events, the newest first. Events after a fault have the time since that fault. Similar events share a line until
// the user unfolds or filters them.
type eventList struct {
	data   *contract.Data
	table  ui.Table
	events []admin.Event
	// internal shows events of partitions of internal topics.
	internal bool
	hidden   int // the number of internal events that are not shown
	unfolded bool
	runs     map[string]wording.Run // by row
}

func newEventList(data *contract.Data) eventList {
	return eventList{data: data, table: ui.NewTable(
		ui.Column{Title: "time", Min: 12},
		ui.Column{Title: "after fault", Aliases: "after", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 8, Priority: 1},
		ui.Column{Title: "subject", Kind: tabular.Name, Min: 14},
		ui.Column{Title: "what", Kind: tabular.Verdict, Min: 24, Max: 32, Fill: true},
		ui.Column{Title: "", Kind: tabular.Text, Max: 30, Priority: 3},
	)}
}

func (s *eventList) setFilter(text string) {
	folded := s.folded()
	s.table.SetFilter(text)
	if s.folded() != folded {
		s.fill()
	}
}

// folded reports whether events may share a line. With a filter, each has its own.
func (s *eventList) folded() bool { return !s.unfolded && s.table.Filter() == "" }

// raw returns the selected events.
func (s *eventList) raw() any {
	switch events := s.eventsOf(s.table.Selection()); len(events) {
	case 0:
		return nil
	case 1:
		return events[0]
	default:
		return events
	}
}

// eventsOf returns the events of a row.
func (s *eventList) eventsOf(row string) []admin.Event { return s.runs[row].Of(s.events) }

func (s *eventList) jsonLines(row string) string {
	var b strings.Builder
	for _, e := range s.eventsOf(row) {
		text, _ := json.Marshal(e)
		b.Write(text)
		b.WriteByte('\n')
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// show replaces the events. A cursor on the first row stays on the newest one.
func (s *eventList) show(events []admin.Event) {
	if len(events) == len(s.events) && (len(events) == 0 || reflect.DeepEqual(events[len(events)-1], s.events[len(events)-1])) {
		return
	}
	if len(events) == 0 || len(s.events) > 0 && !reflect.DeepEqual(events[0], s.events[0]) { // rows are named by their indices
		s.table.Unmark()
	}
	isFollowing := s.table.First() && s.table.Marked() == 0
	s.events = events
	s.fill()
	if isFollowing {
		s.table.Move(-len(s.runs))
	}
}

func (s *eventList) fill() {
	s.hidden, s.runs = 0, map[string]wording.Run{}
	runs := wording.Fold(s.events, func(e admin.Event) bool {
		if e.Internal() && !s.internal {
			s.hidden++
			return false
		}
		return true
	})
	if !s.folded() { // the events of a run need not be consecutive
		each := slices.Sorted(slices.Values(slices.Concat(runs...)))
		runs = slices.Collect(slices.Chunk(wording.Run(each), 1))
	}
	byTime := func(a, b wording.Run) int {
		return s.events[a.Dated(s.events)].At.Compare(s.events[b.Dated(s.events)].At)
	}
	slices.SortStableFunc(runs, byTime) // some events are recorded after later ones

	rows := make([]ui.Row, 0, len(runs))
	add := func(id string, run wording.Run) {
		s.runs[id] = run
		rows = append(rows, s.row(id, run))
	}
	for _, run := range slices.Backward(runs) {
		id := strconv.Itoa(run[0])
		if len(run) > 1 {
			id += "+"
		}
		add(id, run)
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

func (s *eventList) row(id string, run wording.Run) ui.Row {
	e := s.events[run.Dated(s.events)]
	t := wording.DescribeAll(s.eventsOf(id))
	since, subject := ui.Cell{}, ui.Cell{Text: t.Subject}
	clock := ui.Cell{Text: s.data.ClockOf(e), Role: themes.Dim, Order: float64(e.At.UnixMicro())}
	note := ui.Cell{Text: t.Note, Role: themes.Faint}
	switch {
	case e.Kind() == admin.KindFault:
		subject.Role = themes.Strong
		clock.Role = themes.Strong
	case e.Fault != "":
		since = ui.Cell{Text: human.Since(e.Since) + " s", Role: themes.Strong, Order: e.Since.Seconds()}
		clock.Role = themes.Faint
	}
	what := ui.Cell{Text: t.What, Role: t.Look}
	namesMembers := e.Kind() == admin.KindGroup && (len(run) > 1 && t.Note != "" || e.Rebalance() != "")
	if namesMembers { // they are more important than the notes of other events
		what.Text, note.Text = t.What+", "+t.Note, ""
	}
	if e.Kind() == admin.KindFault {
		what.Role = themes.Dim
	}
	if e.Kind() == admin.KindRecovered && !e.Unmeasured() { // the list of faults has its answer
		note.Text = ""
	}
	return ui.Row{ID: id, Cells: []ui.Cell{clock, since, subject, what, note}}
}

// keys returns the keys for the selected event. Without a recording, enter only says how to start one.
func (s *eventList) keys(isRecorded bool) []ui.Key {
	moment := "view at this time"
	if !isRecorded {
		moment = ""
	}
	none := ""
	if s.table.Selection() == "" {
		none = "there is no event yet"
	}
	notOne := cmp.Or(none, notTheOnlyMark(&s.table))
	return s.table.With([]ui.Key{
		{
			Keys: "enter", Does: "show the cluster at the moment of the event",
			Label: "show the cluster then", Hint: moment, Not: notOne, Act: s.showMoment,
		},
		{Keys: "d", Does: "show details of the event", Hint: "details", Not: notOne, Act: s.open},
		{Keys: "w", Does: "save these events to a file", Hint: "save", Not: none, Act: s.export},
		s.logKey(),
	})
}

// logKey opens the log of the selected event's node.
func (s *eventList) logKey() ui.Key {
	var e admin.Event
	if run := s.runs[s.table.Selection()]; len(run) > 0 {
		e = s.events[run.Dated(s.events)]
	}
	node := failover.NodeOf(e)
	if _, isNode := s.data.Node(node); !isNode && s.data.Snapshot != nil {
		node = brokerOf(s.data.Snapshot, e.Subject)
	}

	key := verbs.LogKey(*s.data, "the event's node, at its time", node, e.At)
	if key.Not != "" {
		key.Not = "this event has no node whose log kdrill can read"
	}
	key.Not = cmp.Or(notTheOnlyMark(&s.table), key.Not)
	return key
}

// brokerOf returns the leader of a partition, the coordinator of a group, or "".
func brokerOf(s *admin.Snapshot, subject string) string {
	at, _ := admin.ParsePartition(subject)
	if p, exists := s.Partition(at); exists {
		return admin.NodeName(p.LastLeader())
	}
	if g, exists := s.Group(subject); exists {
		return admin.NodeName(g.Coordinator)
	}
	return ""
}

// choiceKeys returns the keys that choose the rows.
func (s *eventList) choiceKeys() []ui.Key {
	toggle := func(setting *bool) func() []ui.Request {
		return func() []ui.Request {
			*setting = !*setting
			s.fill()
			return nil
		}
	}
	fold := "unfold events"
	if s.unfolded {
		fold = "fold events"
	}
	return []ui.Key{
		{Keys: "i", Does: "show or hide partitions of internal topics", Label: "show or hide internal topics", Act: toggle(&s.internal)},
		{
			Keys: "v", Does: "switch between every event and one line for similar ones",
			Label: "fold or unfold similar events", Hint: fold, Act: toggle(&s.unfolded),
		},
	}
}

// showMoment opens the cluster at the first moment that has the selected events.
func (s *eventList) showMoment() []ui.Request {
	events := s.eventsOf(s.table.Selection())
	return []ui.Request{contract.ShowMoment{At: events[len(events)-1].At.Add(-time.Millisecond), Steps: 1}}
}

// open shows the details of one event, or a list of folded ones.
func (s *eventList) open() []ui.Request {
	events := s.eventsOf(s.table.Selection())
	t := wording.DescribeAll(events)
	data := *s.data
	var list []ui.Line
	listWidth := 0
	asJSON := s.jsonLines(s.table.Selection())
	pager := &ui.Pager{Title: strings.TrimSpace(t.Subject + "  " + t.What), Copy: asJSON, Lines: func(width int) []ui.Line {
		if len(events) == 1 {
			return detail(events[0], t.Note, width)
		}
		if width != listWidth { // a run may have thousands of events
			list, listWidth = append([]ui.Line{when(events[0]), nil}, each(data, events, width)...), width
		}
		return list
	}}
	return []ui.Request{ui.Ask{Overlay: pager}}
}

// each returns a line for each event.
func each(d contract.Data, events []admin.Event, width int) []ui.Line {
	const minSubject, otherCells = 24, len("12:00:00.000    coordinator broker-1 > broker-2 ")
	subjects := minSubject
	for i := range events {
		subjects = max(subjects, min(ui.Width(events[i].Subject), width-otherCells, width/2))
	}

	const page = 20 // a run may have thousands of events
	var lines []ui.Line
	var names *ui.Names
	for i, e := range events {
		if i%page == 0 {
			names = ui.AmongRows(
				d.Names,
				events[max(i-page, 0):min(i+2*page, len(events))],
				func(e admin.Event) string { return e.Subject },
			)
		}
		t := wording.Describe(e)
		line := ui.Line{}.Dim(d.ClockOf(e)).Gap(2).Text(ui.Fit(names.Short(t.Subject, subjects), subjects, false))
		if line = line.Gap(2).Add(t.Look, t.What); t.Note != "" {
			line = line.Gap(2).Add(themes.Faint, t.Note)
		}
		lines = append(lines, line)
	}
	return lines
}

func when(e admin.Event) ui.Line {
	return ui.Line{}.Dim("at        ").Text(e.At.Format("2006-01-02 15:04:05.000000 MST"))
}

func detail(e admin.Event, note string, width int) []ui.Line {
	lines := []ui.Line{when(e)}
	if e.Fault != "" && e.Kind() != admin.KindFault {
		lines = append(lines, ui.Line{}.Dim("since     ").Text(human.Since(e.Since)+" s after fault "+e.Fault))
	}
	if note != "" {
		lines = append(lines, ui.Line{}.Dim("note      ").Text(note).Wrap(width)...)
	}
	return lines
}

// export saves the visible events as lines of JSON.
func (s *eventList) export() []ui.Request {
	var b strings.Builder
	for id := range s.table.Shown() {
		b.WriteString(s.jsonLines(id) + "\n")
	}
	name := fmt.Sprintf("kdrill-events-%s.jsonl", s.data.Now.Format("20060102-150405"))
	return []ui.Request{ui.Save{Name: name, Text: b.String()}}
}

// addSelected shows the events of a folded row, or the history of a single event's subject.
func (s *eventList) addSelected(d *panes.Detail) {
	run := s.runs[s.table.Selection()]
	if len(run) == 0 {
		return
	}
	events := run[:min(len(run), d.Height)].Of(s.events)
	if len(run) > 1 {
		d.Text(ui.Titled(human.Plural(len(run), "event")), panes.WidePane, func(p *panes.Sheet) {
			p.Indented(each(d.Data, events, p.Width-ui.Indent)...)
		})
		return
	}
	t := wording.Describe(events[0])
	d.Text(panes.Named(t.Subject, d.Moment(events[0].At)), panes.WidePane, func(p *panes.Sheet) {
		p.Note(t.Look, t.What)
		p.Note(themes.Dim, t.Note)
	})
	d.Latest(func(e admin.Event) bool { return e.Subject == events[0].Subject })
}
