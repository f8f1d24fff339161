// Package actions is the action log: the changes of this console as command lines.
//
// The root model sends each action when it has ended.
//
// Like all screens, it runs on the root model's goroutine.
package actions

import (
	"strconv"

	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// Screen is the action log.
type Screen struct {
	hasSteps bool // for a drill
	data     contract.Data
	table    ui.Table
	done     []contract.Done
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
} = (*Screen)(nil)

// New returns the screen with the previous actions.
func New(done []contract.Done) *Screen {
	s := &Screen{done: append([]contract.Done(nil), done...), table: ui.NewTable(
		ui.Column{Title: "time", Min: 8},
		ui.Column{Title: "", Min: 6},
		ui.Column{Title: "command line", Min: 30, Fill: true},
		ui.Column{Title: "result", Kind: tabular.Text, Max: 60, Priority: 1},
	)}
	s.table.Stick = true
	s.table.Empty = "No changes yet. Your changes in this console appear here as command lines for your scripts."
	return s
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Selection returns the selected command line.
func (s *Screen) Selection() string {
	if i := s.selected(); i >= 0 {
		return s.data.Line(s.done[i].Action)
	}
	return ""
}

// selected returns the index of the selected action, -1 if there is none.
func (s *Screen) selected() int {
	if i, err := strconv.Atoi(s.table.Selection()); err == nil && i < len(s.done) {
		return i
	}
	return -1
}

func result(d contract.Done) ui.Cell {
	if d.Err != nil {
		return ui.Cell{Text: d.Err.Error(), Role: themes.Bad}
	}
	return ui.Cell{Text: d.Result, Role: themes.Dim}
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		first := s.data.Now.IsZero()
		s.data = msg
		if first {
			s.fill()
		}
	case contract.Done:
		s.done = append(s.done, msg)
		s.fill()
	}
	return nil
}

func (s *Screen) fill() {
	rows := make([]ui.Row, len(s.done))
	for i, d := range s.done {
		word := ui.Cell{Text: "done", Role: themes.Good}
		if d.Err != nil {
			word = ui.Cell{Text: "failed", Role: themes.Bad}
		}
		rows[i] = ui.Row{ID: strconv.Itoa(i), Cells: []ui.Cell{{Text: s.data.Clock(d.At)[:8], Role: themes.Dim}, word, {Text: s.data.Line(d.Action)}, result(d)}}
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
	draft := DraftOf(s.data, s.done)
	_, steps := draft.File()
	s.hasSteps = steps > 0
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	none := ""
	if s.Selection() == "" {
		none = "there are no changes yet"
	}
	save := "save as drill"
	if !s.hasSteps {
		save = ""
	}
	keys := []ui.Key{
		{Keys: "enter", Does: "copy the command line", Hint: "copy", Not: none, Act: func() []ui.Request { return []ui.Request{ui.Copy{Text: s.Selection()}} }},
		{Keys: "w", Does: "save the listed actions as a drill", Label: "save as a drill", Hint: save, Not: none, Act: s.saveDrill},
	}
	return s.table.With(keys)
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
	i := s.selected()
	if i < 0 {
		return
	}
	of := result(s.done[i])
	d.Text(ui.Titled("Command and result"), panes.WidePane, func(p *panes.Sheet) {
		p.Note(themes.Key, s.Selection())
		p.Note(of.Role, of.Text)
	})
}
