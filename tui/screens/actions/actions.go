// Package actions lists the user's changes as command lines: those of the journal, and the other actions of this console.
//
// The root model sends each action when it has ended.
//
// Like all screens, it runs on the root model's goroutine.
package actions

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/journal"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Screen is the action log.
type Screen struct {
	hasSteps bool // for a drill
	data     contract.Data
	table    ui.Table
	done     []contract.Done
	entries  journal.Entries
	changes  map[string]change // by the IDs of the rows
	readAt   time.Time
}

// change is a row. It has an action of this console, an entry of the journal, or both.
type change struct {
	id    string
	done  *contract.Done
	entry *journal.Entry
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
} = (*Screen)(nil)

// New returns the screen with the previous actions.
func New(done []contract.Done) *Screen {
	s := &Screen{done: slices.Clone(done), table: ui.NewTable(
		ui.Column{Title: "time", Min: 8},
		ui.Column{Title: "", Min: 6},
		ui.Column{Title: "command line", Min: 30, Fill: true},
		ui.Column{Title: "result", Kind: tabular.Text, Max: 60, Priority: 1},
	)}
	s.table.Stick = true
	s.table.Empty = "No changes yet. Here you can undo your changes, or copy them as commands."
	return s
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Selection returns the selected command line.
func (s *Screen) Selection() string { return s.line(s.selected()) }

// selected returns the zero value if the list is empty.
func (s *Screen) selected() change { return s.changes[s.table.Selection()] }

func (s *Screen) line(c change) string {
	switch {
	case c.done != nil:
		return s.data.Line(c.done.Action)
	case c.entry != nil:
		return s.data.Advice(ui.Clean(c.entry.Command))
	}
	return ""
}

// command leaves out the flags of the cluster, which would fill the column.
func (c change) command() string {
	if c.done != nil {
		return c.done.Action.Line().String()
	}
	return ui.Clean(c.entry.Command)
}

func (c change) at() time.Time {
	if c.done != nil {
		return c.done.At
	}
	return c.entry.At
}

func (c change) state() ui.Cell {
	switch {
	case c.entry != nil && c.entry.HasSucceeded() && c.entry.State() != "done":
		return ui.Cell{Text: c.entry.State(), Role: themes.Dim}
	case c.done != nil && c.done.Err != nil:
		return ui.Cell{Text: "failed", Role: themes.Bad}
	case c.done == nil && !c.entry.HasSucceeded():
		return ui.Cell{Text: c.entry.State(), Role: themes.Bad}
	}
	return ui.Cell{Text: "done", Role: themes.Good}
}

func (c change) result() ui.Cell {
	switch {
	case c.done == nil:
		return ui.Cell{Text: ui.Clean(c.entry.Lasting), Role: themes.Dim}
	case c.done.Err != nil:
		return ui.Cell{Text: c.done.Err.Error(), Role: themes.Bad}
	}
	return ui.Cell{Text: c.done.Result, Role: themes.Dim}
}

const journalName = "journal"

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		first := s.data.Now.IsZero()
		if s.data = msg; first {
			s.fill()
		}
		if s.data.Now.Sub(s.readAt).Abs() >= 5*time.Second { // a shell may change the cluster, too
			return s.read()
		}
	case contract.Done:
		s.done = append(s.done, msg)
		s.fill()
		return s.read()
	case contract.Inspected:
		if msg.Name == journalName && msg.Err == nil && msg.List != nil {
			s.entries = nil
			for _, r := range msg.List.Rows {
				s.entries = append(s.entries, r.Value.(inspect.Change).Entry)
			}
			s.fill()
		}
	}
	return nil
}

func (s *Screen) read() []ui.Request {
	s.readAt = s.data.Now
	return []ui.Request{contract.Inspect{Name: journalName, Page: inspect.Changes{}}}
}

// merge returns the rows, the oldest first.
func (s *Screen) merge() (all []change) {
	isTaken := map[int]bool{}
	for i := range s.done {
		c := change{id: strconv.Itoa(i), done: &s.done[i]}
		if n := slices.IndexFunc(s.entries, func(e journal.Entry) bool { return !isTaken[e.ID] && isEntryOf(e, s.done[i]) }); n >= 0 {
			c.entry, isTaken[s.entries[n].ID] = &s.entries[n], true
		}
		all = append(all, c)
	}
	for i, e := range s.entries {
		if !isTaken[e.ID] {
			all = append(all, change{id: "entry " + strconv.Itoa(e.ID), entry: &s.entries[i]})
		}
	}
	slices.SortStableFunc(all, func(a, b change) int { return a.at().Compare(b.at()) })
	return all
}

// isEntryOf reports whether an action has made an entry. The console's clock advances in steps, so its times are a little early.
func isEntryOf(e journal.Entry, done contract.Done) bool {
	const maxStep = 2 * time.Second
	o, isOperation := done.Action.(operate.Operation)
	return isOperation && !e.At.Before(done.At) && e.At.Before(done.At.Add(done.Took+maxStep)) && e.Command == operate.RecordedLine(o)
}

func (s *Screen) fill() {
	var rows []ui.Row
	s.changes = map[string]change{}
	for _, c := range s.merge() {
		at := s.data.Local(c.at())
		clock := at.Format(time.TimeOnly)
		if at.Format(time.DateOnly) != s.data.Local(s.data.Now).Format(time.DateOnly) {
			clock = at.Format("Jan _2 15:04")
		}
		s.changes[c.id] = c
		rows = append(rows, ui.Row{ID: c.id, Cells: []ui.Cell{{Text: clock, Role: themes.Dim}, c.state(), {Text: c.command()}, c.result()}})
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
	draft := DraftOf(s.data, s.done)
	_, steps := draft.File()
	s.hasSteps = steps > 0
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	none, save := "", ""
	if s.Selection() == "" {
		none = "there are no changes yet"
	}
	if s.hasSteps {
		save = "save as drill"
	}
	return s.table.With([]ui.Key{
		{Keys: "enter", Does: "undo the change", Hint: "undo", Task: ui.Changing, Not: cmp.Or(none, s.whyNoUndo()), Act: s.undo},
		{Keys: "w", Does: "save the listed actions as a drill", Label: "save as a drill", Hint: save, Not: none, Act: s.saveDrill},
	})
}

func (s *Screen) whyNoUndo() string {
	switch c := s.selected(); {
	case c.entry == nil && c.done != nil && c.done.Err == nil && isFault(c.done.Action):
		return ui.Keyed("a fault is not undone here: {U} heals it")
	case c.entry == nil:
		return "this action cannot be undone"
	case c.entry.UndoneBy != 0:
		return "this change is already undone"
	case c.entry.IsFinal():
		return "this change cannot be undone. " + ui.Clean(c.entry.Lasting)
	case c.entry.IsMove && slices.ContainsFunc(s.entries, func(e journal.Entry) bool { return e.IsMove && e.ID > c.entry.ID }):
		return "only the latest move has a way back"
	}
	return s.data.Access.NoWrites
}

func isFault(a contract.Action) bool {
	_, isOrder := a.(cluster.Order)
	return isOrder
}

// undo opens the question, or the plan of a move.
func (s *Screen) undo() []ui.Request {
	e := *s.selected().entry
	if e.IsMove {
		return verbs.PlanMoves(reassign.Request{Back: true})
	}
	return []ui.Request{contract.Preview{
		Title: "Undo " + ui.Cut(ui.Clean(e.Command), 60, true), Verb: "Undo", Of: operate.Undo{Entry: e},
		Needless: "Nothing to undo: the cluster has the values from before this change.",
	}}
}

// Title implements contract.Screen.
func (s *Screen) Title(contract.Frame) (left, right ui.Line) { return s.table.Heading("Actions"), nil }

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height / 3}.Draw(f)
}

func (s *Screen) detail(d *panes.Detail) {
	if s.Selection() == "" {
		return
	}
	of := s.selected().result()
	d.Text(ui.Titled("Command and result"), panes.WidePane, func(p *panes.Sheet) {
		p.Note(themes.Key, s.Selection())
		p.Note(of.Role, of.Text)
		p.Note(themes.Dim, ui.Keyed("{c} copies the command."))
	})
}
