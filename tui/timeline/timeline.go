// Package timeline lists the events of the cluster. Events after a fault have the time since that fault. Similar events share a line until
// the user unfolds or filters them.
//
// While the cursor is on the last event, it follows new ones.
//
// Like all screens, it runs on the root model's goroutine.
package timeline

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Screen is the timeline.
type Screen struct {
	data   parts.Data
	table  ui.Table
	events []admin.Event
	faults bool // show only faults and their effects
	// internal shows events of partitions of internal topics.
	internal bool
	hidden   int // the number of internal events that are not shown
	unfolded bool
	runs     map[string]parts.Run // by row
}

var _ interface {
	parts.Screen
	parts.Paned
	parts.Filterable
	parts.Selector
	parts.Rawer
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	s := &Screen{table: ui.NewTable(
		ui.Column{Title: "time", Min: 12},
		ui.Column{Title: "fault", Right: true, Min: 8, Priority: 1},
		ui.Column{Title: "", Min: 5, Priority: 2},
		ui.Column{Title: "subject", Min: 14, Max: 24, Shared: true},
		ui.Column{Title: "what", Min: 24, Fill: true, Shared: true, HasChanges: true},
		ui.Column{Title: "", Max: 30, Priority: 3},
	)}
	s.table.Stick = true
	s.table.Empty = ui.Keyed("There are no events yet. Kill a broker ({K} on Nodes) and watch the recovery.")
	return s
}

// Filter implements parts.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements parts.Filterable.
func (s *Screen) SetFilter(text string) {
	folded := s.folded()
	s.table.SetFilter(text)
	if s.folded() != folded {
		s.fill()
	}
}

// folded reports whether events may share a line. With a filter, each has its own.
func (s *Screen) folded() bool { return !s.unfolded && s.table.Filter() == "" }

// Selection returns the selected events as lines of JSON.
func (s *Screen) Selection() string { return s.jsonLines(s.table.Selection()) }

// Raw implements parts.Rawer.
func (s *Screen) Raw() any {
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
func (s *Screen) eventsOf(row string) []admin.Event { return s.runs[row].Of(s.events) }

func (s *Screen) jsonLines(row string) string {
	var b strings.Builder
	for _, e := range s.eventsOf(row) {
		text, _ := json.Marshal(e)
		b.Write(text)
		b.WriteByte('\n')
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// Update implements parts.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, ok := msg.(parts.Data)
	if !ok {
		return nil
	}
	same := len(d.Events) == len(s.events) && (len(d.Events) == 0 || reflect.DeepEqual(d.Events[len(d.Events)-1], s.events[len(s.events)-1]))
	s.data = d
	if d.Access.NoFaults != "" {
		s.table.Empty = "Nothing has happened since the console opened."
	}
	if !same {
		s.events = d.Events
		s.fill()
	}
	return nil
}

func (s *Screen) fill() {
	s.hidden, s.runs = 0, map[string]parts.Run{}
	runs := parts.Fold(s.events, func(e admin.Event) bool {
		if s.faults && e.Fault == "" {
			return false
		}
		if e.Internal() && !s.internal {
			s.hidden++
			return false
		}
		return true
	})
	if !s.folded() { // the events of a run need not be consecutive
		each := slices.Sorted(slices.Values(slices.Concat(runs...)))
		runs = slices.Collect(slices.Chunk(parts.Run(each), 1))
	}
	rows := make([]ui.Row, 0, len(runs))
	add := func(id string, run parts.Run) {
		s.runs[id] = run
		rows = append(rows, s.row(id, run))
	}
	for _, run := range runs {
		id := strconv.Itoa(run[0])
		if len(run) > 1 {
			id += "+"
		}
		add(id, run)
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

func (s *Screen) row(id string, run parts.Run) ui.Row {
	e := s.events[run.Dated(s.events)]
	t := parts.DescribeAll(s.eventsOf(id))
	since, subject := "", ui.Cell{Text: t.Subject}
	clock := ui.Cell{Text: s.data.Clock(e.At), Role: themes.Dim, Order: float64(run.Dated(s.events))}
	note := ui.Cell{Text: t.Note, Role: themes.Faint}
	switch {
	case e.Kind == admin.KindFault:
		subject.Role = themes.Accent
		clock.Role = themes.Strong
	case e.Fault != "":
		since = human.Since(e.Since)
		clock.Role = themes.Faint
	}
	what := ui.Cell{Text: t.What, Role: t.Look}
	namesMembers := e.Kind == admin.KindGroup && len(run) > 1 && t.Note != "" || e.MemberChanges() != ""
	if namesMembers { // they are more important than the notes of other events
		what.Text, note.Text = t.What+", "+t.Note, ""
	}
	if e.Kind == admin.KindFault {
		what.Role = themes.Dim
	}
	return ui.Row{ID: id, Cells: []ui.Cell{clock, {Text: since, Role: themes.Strong}, {Text: t.Tag, Role: themes.Dim}, subject, what, note}}
}

// Keys implements parts.Screen.
func (s *Screen) Keys() []ui.Key {
	none := ""
	if s.table.Selection() == "" {
		none = "there is no event yet"
	}
	hint := "faults only"
	if s.faults {
		hint = "everything"
	}
	fold := "unfold"
	if s.unfolded {
		fold = "fold"
	}
	keys := []ui.Key{
		{Keys: "enter d", Does: "show details of the event", Hint: "details", Not: none, Act: s.open},
		{Keys: "F", Does: "show only faults and their effects, or all events", Hint: hint, Act: func() []ui.Request {
			s.faults = !s.faults
			s.fill()
			return nil
		}},
		{
			Keys: "!", Does: "list the faults, with who had to wait and how long", Hint: "faults",
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: parts.FaultsScreen}} },
		},
		{Keys: "i", Does: "show or hide partitions of internal topics", Hint: "internal", Act: func() []ui.Request {
			s.internal = !s.internal
			s.fill()
			return nil
		}},
		{Keys: "v", Does: "switch between every event and one line for similar ones", Hint: fold, Act: func() []ui.Request {
			s.unfolded = !s.unfolded
			s.fill()
			return nil
		}},
		{Keys: "w", Does: "save these events to a file", Hint: "save", Not: none, Act: s.export},
	}
	return s.table.With(keys)
}

// open shows the details of one event, or a list of folded ones.
func (s *Screen) open() []ui.Request {
	events := s.eventsOf(s.table.Selection())
	t := parts.DescribeAll(events)
	list := append([]ui.Line{when(events[0]), nil}, each(s.data, events)...)
	pager := &ui.Pager{Title: strings.TrimSpace(t.Subject + "  " + t.What), Copy: s.Selection(), Lines: func(width int) []ui.Line {
		if len(events) > 1 {
			return list
		}
		return detail(events[0], t.Note, width)
	}}
	return []ui.Request{ui.Ask{Overlay: pager}}
}

// each returns a line for each event.
func each(d parts.Data, events []admin.Event) []ui.Line {
	var lines []ui.Line
	for _, e := range events {
		t := parts.Describe(e)
		lines = append(lines, ui.Line{}.Dim(d.Clock(e.At)).Gap(2).Text(ui.Fit(t.Subject, 24, false)).Gap(2).Add(t.Look, t.What).Gap(2).Add(themes.Faint, t.Note))
	}
	return lines
}

func when(e admin.Event) ui.Line {
	return ui.Line{}.Dim("at        ").Text(e.At.Format("2006-01-02 15:04:05.000000 MST"))
}

func detail(e admin.Event, note string, width int) []ui.Line {
	lines := []ui.Line{when(e)}
	if e.Fault != "" && e.Kind != admin.KindFault {
		lines = append(lines, ui.Line{}.Dim("since     ").Text(human.Since(e.Since)+" s after fault "+e.Fault))
	}
	if note != "" {
		lines = append(lines, ui.Line{}.Dim("note      ").Text(note))
	}
	lines = append(lines, nil)
	raw, _ := json.MarshalIndent(e, "", "  ")
	for l := range strings.SplitSeq(string(raw), "\n") {
		lines = append(lines, ui.Styled(themes.Dim, ui.Cut(l, width, true)))
	}
	return lines
}

// export saves the visible events as lines of JSON.
func (s *Screen) export() []ui.Request {
	var b strings.Builder
	for id := range s.table.Shown() {
		b.WriteString(s.jsonLines(id) + "\n")
	}
	name := fmt.Sprintf("kdrill-events-%s.jsonl", s.data.Now.Format("20060102-150405"))
	return []ui.Request{ui.Save{Name: name, Text: b.String()}}
}

// Title implements parts.Screen.
func (s *Screen) Title(parts.Frame) (left, right ui.Line) {
	if s.hidden > 0 {
		right = right.Add(themes.Faint, fmt.Sprintf("%d internal hidden", s.hidden))
	}
	if s.faults {
		right = right.Gap(2).Add(themes.Accent, "faults only")
	}
	return s.table.Heading("Timeline"), right
}

// DrawsPanes implements parts.Paned.
func (*Screen) DrawsPanes() {}

// View implements parts.Screen.
func (s *Screen) View(f parts.Frame) string {
	return parts.List{Pane: parts.MainPane(f, s), Table: &s.table, Detail: s.addSelected}.Draw(f)
}

// addSelected shows the events of a folded row, or the history of a single event's subject.
func (s *Screen) addSelected(d *parts.Detail) {
	run := s.runs[s.table.Selection()]
	if len(run) == 0 {
		return
	}
	events := run[:min(len(run), d.Height)].Of(s.events)
	if len(run) > 1 {
		d.Text(ui.Titled(human.Plural(len(run), "event")), parts.WidePane, func(p *parts.Sheet) { p.Indented(each(d.Data, events)...) })
		return
	}
	t := parts.Describe(events[0])
	d.Text(parts.Named(t.Subject, d.Moment(events[0].At)), parts.WidePane, func(p *parts.Sheet) {
		p.Note(t.Look, t.What)
		p.Note(themes.Dim, t.Note)
	})
	d.Latest(func(e admin.Event) bool { return e.Subject == events[0].Subject })
}
