// Package timeline shows what happened to the cluster: [Screen] has the faults above the events, and [Page] has the report of a fault
// or a drill.
//
// The faults arrive as [contract.Faults]. The screens ask for them when they open, when the timeline has grown, and while a fault is open.
// Like all screens, they run on the root model's goroutine.
package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Screen is the timeline.
type Screen struct {
	source
	faults   ui.Table
	events   eventList
	onEvents bool // the user has moved the cursor down from the faults
	showsAll bool // all events, instead of those of the selected fault

	listsAbsences bool // all faults come from Kafka's logs
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Filterable
	contract.Selector
	contract.Marker
	contract.Copier
	contract.Rawer
	contract.Visited
	contract.Answering
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	s := &Screen{source: source{looksBack: true}}
	s.faults = ui.NewTable(s.faultFields().Columns()...)
	s.events = newEventList(&s.data)
	s.faults.Marks, s.events.table.Marks = true, true
	return s
}

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(string) bool { return !s.read }

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request {
	requests := s.source.Enter()
	s.fillFaults()
	s.showEvents()
	return requests
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	requests := s.update(msg)
	s.fillFaults()
	s.showEvents()
	return requests
}

// showEvents lists the events of the selected fault, or all.
func (s *Screen) showEvents() {
	s.events.table.Empty = ui.Keyed("There are no events yet. Kill a broker ({K} on Nodes) and watch the recovery.")
	if s.data.Access.NoFaults != "" {
		s.events.table.Empty = "This console has seen no change since it opened."
	}
	s.faults.Blurred = !s.isOnFaults()
	s.events.table.Blurred = s.isOnFaults()

	f := s.subject()
	if f == nil {
		s.events.show(s.data.Events)
		return
	}
	var events []admin.Event
	for i := range f.Run.Cases {
		events = append(events, f.Run.Cases[i].Timeline...)
	}
	slices.SortStableFunc(events, func(a, b admin.Event) int { return a.At.Compare(b.At) })
	for i := 0; f.Drill == "" && i < len(events); i++ { // an event of overlapping faults may count from another one
		events[i].Since = events[i].At.Sub(f.At)
	}
	s.events.table.Empty = ui.Keyed("Its events are unknown. {F} shows all.")
	s.events.show(events)
}

func (s *Screen) isOnFaults() bool { return !s.onEvents && s.faults.Selection() != "" }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.events.table.Filter() }

// SetFilter implements contract.Filterable. A filter applies to the faults, and to all events.
func (s *Screen) SetFilter(text string) {
	s.faults.SetFilter(text)
	s.events.setFilter(text)
	s.showEvents()
}

// Selection returns the id of the selected fault, or the selected events as lines of JSON.
func (s *Screen) Selection() string {
	if s.isOnFaults() {
		return s.faults.Selection()
	}
	return s.events.jsonLines(s.events.table.Selection())
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if f, none := s.find(s.faults.Selection()); none == "" && s.isOnFaults() {
		return f
	}
	return s.events.raw()
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	set := func(setting *bool, to bool) func() []ui.Request {
		return func() []ui.Request {
			*setting = to
			return nil
		}
	}
	none := ""
	switch {
	case !s.read || s.err != nil && len(s.all) == 0:
		none = "the faults are unknown"
	case s.faults.Selection() == "":
		none = "no fault is listed"
	}

	scope := ui.Key{
		Keys: "F", Does: "show only the events of the selected fault, or all",
		Label: "this fault's events, or all", Hint: "all events", Not: none,
	}
	scope.Act = set(&s.showsAll, !s.showsAll)
	if s.showsAll {
		scope.Hint = "this fault only"
	}
	up := ui.Key{Keys: "left !", Does: "list the faults: move up to them", Hint: "faults", Not: none, Act: set(&s.onEvents, false)}
	keys := append(s.events.keys(s.err == nil), up)
	if s.isOnFaults() {
		down := ui.Key{Keys: "right", Does: "move down to the events", Hint: "events", Act: set(&s.onEvents, true)}
		keys = append(s.faultKeys(), down, s.faultLogKey())
	}

	keys = slices.Concat(keys, []ui.Key{scope}, s.events.choiceKeys())
	for i, k := range keys {
		keys[i].Act = func() []ui.Request {
			defer s.showEvents() // the key may select another fault
			return k.Act()
		}
	}
	return keys
}

// faultLogKey opens the log of the selected fault's node, at the time of the fault.
func (s *Screen) faultLogKey() ui.Key {
	f, _ := s.find(s.faults.Selection())
	var node string
	for _, c := range f.Run.Cases {
		isItsFault := func(e admin.Event) bool { return e.Kind() == admin.KindFault && !e.At.Before(f.At) }
		if i := slices.IndexFunc(c.Timeline, isItsFault); i >= 0 {
			node = c.Timeline[i].Subject
			break
		}
	}
	key := verbs.LogKey(s.data, "the fault's node, at its time", node, f.At)
	key.Hint, key.Not = "", cmp.Or(notTheOnlyMark(&s.faults), key.Not)
	return key
}

// Title implements contract.Screen.
func (s *Screen) Title(contract.Frame) (left, right ui.Line) {
	if s.events.hidden > 0 {
		right = right.Add(themes.Faint, fmt.Sprintf("%d internal hidden", s.events.hidden))
	}
	if s.err != nil {
		right = right.Gap(2*min(len(right), 1)).Add(themes.Dim, s.describeError())
	}
	switch f := s.subject(); {
	case f != nil:
		return s.events.table.Heading("Events after " + ui.Cut(f.What, 48, true)), right
	case len(s.faults.Rows()) > 0:
		return s.events.table.Heading("All events"), right
	}
	return s.events.table.Heading("Timeline"), right
}

func (s *Screen) describeError() string {
	if s.reach() == "" {
		return "faults unknown: " + s.err.Error()
	}
	return s.err.Error()
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if len(s.faults.Rows()) == 0 {
		return s.drawEvents(f)
	}
	answer := s.wholeAnswer(f.Width - ui.Border - 2*ui.Indent)
	answer = append(answer, s.reachLines(f)...)
	rows := max(2, f.Height/5)
	if s.listsAbsences { // they have no events
		rows = f.Height
	}
	height := ui.Border + 1 + min(len(s.faults.Rows()), rows) + len(answer)
	draw := func(f contract.Frame) string { return s.drawFaults(f, answer) }
	return ui.Rows(f.Area(), ui.Slot{Least: min(height, f.Height*2/3), Draw: f.Draws(draw)}, ui.Slot{Draw: f.Draws(s.drawEvents)})
}

func (s *Screen) drawEvents(f contract.Frame) string {
	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.events.table, Detail: s.events.addSelected}
	if s.isOnFaults() {
		list.Pane.Focused = false
		list.Detail = func(*panes.Detail) {}
	}
	if !slices.ContainsFunc(s.all, func(f history.Entry) bool { return f.Inferred == nil }) {
		list.Above = s.latestAnswers(f)
	}
	if reach := s.reachLines(f); len(s.faults.Rows()) == 0 && len(reach) > 0 {
		list.Above = slices.Concat(reach, []ui.Line{nil}, list.Above)
	}
	return list.Draw(f)
}
