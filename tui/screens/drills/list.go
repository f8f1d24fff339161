// Package drills shows rehearsals: [List] has all drills with their last results, and [Run] has one drill while it runs or afterwards.
//
// The drills arrive as [contract.Drills] when a screen opens and when a drill ends. The running drill is a part of the data.
// Both screens run on the root model's goroutine.
package drills

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/optional"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// List is the screen with all drills.
type List struct {
	data  contract.Data
	all   contract.Drills
	read  bool
	asked string // the id of the last check that was opened
	table ui.Table
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Filterable
	contract.Selector
	contract.Visited
} = (*List)(nil)

// NewList returns the screen.
func NewList() *List {
	l := &List{table: ui.NewTable(
		ui.Column{Title: "drill", Kind: tabular.Name, Min: 16},
		ui.Column{Title: "cases", Kind: tabular.Figure, Priority: 2},
		ui.Column{Title: "last run", Kind: tabular.Verdict, Min: 12},
		ui.Column{Title: "", Min: 8, Priority: 1},
		ui.Column{Title: "about", Kind: tabular.Text, Fill: true, Min: 20, Priority: 3},
	)}
	l.table.Empty = "There is no drill."
	return l
}

// Enter implements contract.Visited.
func (l *List) Enter() []ui.Request { return []ui.Request{contract.ReadDrills{}} }

// Leave implements contract.Visited.
func (l *List) Leave() []ui.Request { return nil }

// IsLoading implements contract.Loader.
func (l *List) IsLoading(string) bool { return !l.read }

// Update implements contract.Screen.
func (l *List) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		l.data = msg
		// A check has begun, whose drill may be new.
		if r := msg.Drill; msg.IsPlaying() && r.Check != nil && len(r.Cases) == 0 && r.ID != l.asked {
			l.asked = r.ID
			return []ui.Request{ui.Open{Screen: contract.DrillScreen, Arg: r.File}}
		}
	case contract.Done:
		if _, ok := msg.Action.(contract.PlayDrill); ok {
			return []ui.Request{contract.ReadDrills{}}
		}
		return nil
	case contract.Drills:
		l.all, l.read = msg, true
	default:
		return nil
	}
	var rows []ui.Row
	byGroup := func(a, b script.Drill) int { return groupOf(a) - groupOf(b) }
	for _, d := range slices.SortedStableFunc(slices.Values(l.all.Drills), byGroup) {
		last, when := ui.Cell{Text: "never", Role: themes.Faint}, ui.Cell{}
		if r := latest(l.data, l.all.Runs, d); r != nil {
			last = ui.Cell{Text: outcome(r), Role: wording.VerdictRole(r.Verdict)}
			when = ui.Cell{Text: human.Age(l.data.Now.Sub(r.Began)) + " ago", Role: themes.Dim}
		}
		rows = append(rows, ui.Row{ID: word(d), Group: groups[groupOf(d)].title, Cells: []ui.Cell{
			{
				Text: d.Name,
				Role: themes.Strong,
			},
			{Text: human.Count(int64(len(d.Cases))), Order: float64(len(d.Cases))},
			last,
			when,
			{Text: d.Title, Role: themes.Dim},
		}})
	}
	l.table.SetRows(rows, l.data.Now, l.data.Page)
	return nil
}

// word returns the argument that selects a drill: its file or its name.
func word(d script.Drill) string { return cmp.Or(d.File, d.Name) }

// latest returns the running or the last run of a drill.
func latest(d contract.Data, kept []play.Run, of script.Drill) *play.Run {
	r, all := d.Drill, runsOf(kept, of)
	if r != nil && (r.Drill != of.Name || r.File != of.File) {
		r = nil
	}
	if len(all) > 0 && (r == nil || !r.Ended.IsZero() && all[0].Began.After(r.Began)) { // a command has run it since
		return &all[0]
	}
	return r
}

func runsOf(kept []play.Run, of script.Drill) (all []play.Run) {
	for _, r := range kept {
		if r.Drill == of.Name && r.File == of.File {
			all = append(all, r)
		}
	}
	return all
}

func outcome(r *play.Run) string {
	if r.Ended.IsZero() {
		return fmt.Sprintf("case %d of %d", len(r.Cases), r.Planned)
	}
	return r.Verdict.Word()
}

// Keys implements contract.Screen.
func (l *List) Keys() []ui.Key {
	d, none := l.selected()
	return l.table.With([]ui.Key{
		{
			Keys: "enter d", Does: "show its cases and results", Hint: "open", Not: none,
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.DrillScreen, Arg: word(d)}} },
		},
		runKey(l.data, d, none, nil),
		guideKey(l.data, d, none, nil),
		checkKey(l.data, l.all.Kept),
		stopKey(l.data),
	})
}

func (l *List) selected() (d script.Drill, none string) {
	for _, d := range l.all.Drills {
		if word(d) == l.table.Selection() {
			return d, ""
		}
	}
	return d, "no drill is selected"
}

// Title implements contract.Screen.
func (l *List) Title(contract.Frame) (left, right ui.Line) {
	return l.table.Heading("Drills"), ui.Line{}.Dim("kdrill drill init writes a new one")
}

// DrawsPanes implements contract.Paned.
func (*List) DrawsPanes() {}

// View implements contract.Screen.
func (l *List) View(f contract.Frame) string {
	switch {
	case !l.read:
		return panes.Notice(f, l, themes.Dim, "Reading the drills.")
	case l.all.Err != nil:
		if unset, is := errors.AsType[optional.UnsetError](l.all.Err); is {
			return panes.Notice(f, l, themes.Dim, human.Sentence(unset.Error()))
		}
		return panes.Notice(f, l, themes.Bad, "Could not read the drills: "+l.all.Err.Error())
	}
	return panes.List{Pane: panes.MainPane(f, l), Table: &l.table, Detail: l.detail, Reserved: f.Height / 3}.Draw(f)
}

// Selection implements contract.Selector.
func (l *List) Selection() string { return l.table.Selection() }

// Filter implements contract.Filterable.
func (l *List) Filter() string { return l.table.Filter() }

// SetFilter implements contract.Filterable.
func (l *List) SetFilter(text string) { l.table.SetFilter(text) }
