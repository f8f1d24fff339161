package drills

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Run is the screen of one drill.
type Run struct {
	word     string // its name or file
	data     contract.Data
	all      contract.Drills
	read     bool
	table    ui.Table
	measures []script.Measure // of its columns
	watched  string           // the current case; the cursor follows it until the user moves it
	earlier  int              // how many runs back the compared run is, 0 for none
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Visited
} = (*Run)(nil)

// NewRun returns the screen of a drill.
func NewRun(word string) *Run {
	r := &Run{word: word}
	r.show(script.Measures)
	return r
}

var priorities = map[script.Measure]int{
	script.ReadStall: 1, script.ClientStall: 2, script.Duplicated: 3, script.Redelivered: 4, script.Reordered: 5,
}

// measuresOf returns the measures that a drill can have figures for.
func measuresOf(d script.Drill) []script.Measure {
	switch {
	case d.Subject != nil:
		return []script.Measure{script.Lost, script.Duplicated, script.Reordered}
	case !slices.ContainsFunc(d.Cases, script.Case.WatchesPartitions):
		return script.Measures
	case !slices.ContainsFunc(d.Cases, func(c script.Case) bool { return len(c.Clients) > 0 }):
		return script.PartitionMeasures
	}
	return slices.Concat(script.Measures, script.PartitionMeasures)
}

// show creates the table, with a column for each measure.
func (r *Run) show(measures []script.Measure) {
	columns := []ui.Column{{Title: "case", Min: 20, Max: 40}, {Title: "verdict", Kind: tabular.Verdict, Min: 8, Max: 22}}
	for _, m := range measures {
		columns = append(columns, ui.Column{Title: m.Name(), Kind: tabular.Figure, Priority: priorities[m]})
	}
	r.measures, r.table = measures, ui.NewTable(append(columns, ui.Column{Title: "", Fill: true, Priority: 6})...)
	r.table.Marks = true
	r.table.Empty = "The drill has no cases."
}

// Enter implements contract.Visited.
func (r *Run) Enter() []ui.Request { return []ui.Request{contract.ReadDrills{}} }

// Leave implements contract.Visited.
func (r *Run) Leave() []ui.Request { return nil }

// Update implements contract.Screen.
func (r *Run) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		r.data = msg
	case contract.Done:
		if _, ok := msg.Action.(contract.PlayDrill); ok {
			return []ui.Request{contract.ReadDrills{}}
		}
		return nil
	case contract.Drills:
		r.all, r.read = msg, true
		if measures := measuresOf(r.drill()); !slices.Equal(measures, r.measures) {
			r.show(measures)
		}
	default:
		return nil
	}
	r.fill()
	return nil
}

// fill adds a row for each case, also for those that have not run.
func (r *Run) fill() {
	var results []report.Row
	shown, live := r.run()
	if shown != nil {
		results = report.Table(*shown, r.compared())
	}
	var rows []ui.Row
	for _, c := range r.drill().Cases {
		if !slices.ContainsFunc(results, func(t report.Row) bool { return c.Covers(t.Case) }) {
			results = append(results, report.Row{Case: c.Name})
		}
	}
	for _, t := range results {
		cells := []ui.Cell{
			{Text: t.Case, Role: themes.Strong},
			{Text: t.Verdict, Role: wording.VerdictRole(t.Outcome)},
		}
		for _, cost := range t.Figures(r.measures...) {
			role := themes.Text
			if cost == "0" || cost == human.Unknown {
				role = themes.Faint
			}
			cells = append(cells, ui.Cell{Text: cost, Role: role})
		}
		cells = append(cells, ui.Cell{Text: strings.Join(t.Why, "; "), Role: wording.VerdictRole(t.Outcome)})
		rows = append(rows, ui.Row{ID: t.Case, Cells: cells})
	}
	r.table.SetRows(rows, r.data.Now, r.data.Page)
	if live && len(shown.Cases) > 0 {
		if now := shown.Cases[len(shown.Cases)-1].Name; now != r.watched {
			if r.watched == "" || r.watched == r.table.Selection() {
				r.table.Select(now)
			}
			r.watched = now
		}
	}
}

func (r *Run) drill() script.Drill {
	for _, d := range r.all.Drills {
		if word(d) == r.word {
			return d
		}
	}
	return script.Drill{Name: r.word}
}

// run returns the running or the last run. live is true for a running one.
func (r *Run) run() (run *play.Run, live bool) {
	run = latest(r.data, r.all.Runs, r.drill())
	return run, run != nil && run.Ended.IsZero()
}

// before returns the earlier runs, for a comparison.
func (r *Run) before() []play.Run {
	shown, _ := r.run()
	return slices.DeleteFunc(runsOf(r.all.Runs, r.drill()), func(other play.Run) bool { return shown == nil || !other.Began.Before(shown.Began) })
}

func (r *Run) compared() *play.Run {
	if before := r.before(); r.earlier > 0 && r.earlier <= len(before) {
		return &before[r.earlier-1]
	}
	return nil
}

// selected returns the last result of the selected case.
func (r *Run) selected() (c play.Case, ok bool) {
	run, live := r.run()
	if run == nil {
		return c, false
	}
	name := r.table.Selection()
	if live && !slices.ContainsFunc(run.Cases, func(c play.Case) bool { return c.Name == name }) && len(run.Cases) > 0 { // it has not started: show the current case
		name = run.Cases[len(run.Cases)-1].Name
	}
	for _, played := range slices.Backward(run.Cases) {
		if played.Name == name {
			return played, true
		}
	}
	return c, false
}

// Chosen implements contract.Chooser.
func (r *Run) Chosen() []string { return r.table.Chosen() }

// Keys implements contract.Screen.
func (r *Run) Keys() []ui.Key {
	none, alone := "", ""
	if _, ok := r.selected(); !ok {
		none = "this case has not run yet"
	}
	if len(r.before()) == 0 {
		alone = "there is no earlier run of this drill"
	}
	var marked []string
	if r.table.Marked() > 0 {
		marked = r.table.Chosen()
	}
	unread := ""
	if !r.read {
		unread = "the drill is being read"
	}
	return r.table.With([]ui.Key{
		{Keys: "enter d", Does: "show the events of the case", Hint: "details", Not: none, Act: r.open},
		runKey(r.data, r.drill(), unread, marked),
		guideKey(r.data, r.drill(), unread, marked),
		stopKey(r.data),
		{Keys: "=", Does: "compare with the previous run, then with older ones", Hint: "compare", Not: alone, Act: func() []ui.Request {
			r.earlier = (r.earlier + 1) % (len(r.before()) + 1)
			r.fill()
			return nil
		}},
		{Keys: "w", Does: "save a report with charts to a file", Hint: "report", Not: none, Act: r.save},
	})
}

// open shows all events of a case.
func (r *Run) open() []ui.Request {
	c, _ := r.selected()
	run, _ := r.run()
	lines := report.Timeline(c)
	return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: c.Name, Copy: strings.Join(lines, "\n"), Lines: func(int) (all []ui.Line) {
		for _, why := range c.Explanations() {
			all = append(all, ui.Styled(wording.VerdictRole(c.Outcome), why))
		}
		for _, l := range slices.Concat(report.Programs(*run, c), lines) {
			all = append(all, ui.Plain(contract.WithArrows(l)))
		}
		return all
	}}}}
}

func (r *Run) save() []ui.Request {
	run, _ := r.run()
	return []ui.Request{ui.Save{Name: run.ID + ".html", Text: report.Of(*run, failover.ReportChart).Document.HTML()}}
}

// Title implements contract.Screen.
func (r *Run) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Strong("Drill  " + r.drill().Name)
	run, live := r.run()
	switch {
	case run == nil:
		return left, ui.Styled(themes.Dim, r.drill().Title)
	case live && len(run.Cases) == 0:
		right = ui.Line{}.Dim("starting  " + human.Age(f.Now.Sub(run.Began)))
	case live:
		right = ui.Line{}.Dim("playing ").Text(run.Cases[len(run.Cases)-1].Name).Dim("  " + human.Age(f.Now.Sub(run.Began)))
	default:
		right = ui.Line{}.Dim(human.Age(run.Ended.Sub(run.Began)) + ", ").Dim(f.Local(run.Began).Format("2 Jan 15:04"))
	}
	if broken := count(run, measure.Broken); broken > 0 {
		left = left.Add(themes.Bad, fmt.Sprintf("   %d broken", broken))
	}
	left = left.Dim(fmt.Sprintf("   %d of %s passed", count(run, measure.Held), human.Plural(run.Planned, "case")))
	if other := r.compared(); other != nil {
		left = left.Add(themes.Accent, "   in brackets: "+f.Local(other.Began).Format("2 Jan 15:04"))
	}
	return left, right
}

func count(r *play.Run, o measure.Outcome) (n int) {
	for _, c := range r.Cases {
		if c.Outcome == o {
			n++
		}
	}
	return n
}

// DrawsPanes implements contract.Paned.
func (*Run) DrawsPanes() {}

// View implements contract.Screen.
func (r *Run) View(f contract.Frame) string {
	if !r.read {
		return panes.Notice(f, r, themes.Dim, "Reading the drill.")
	}
	return panes.List{Pane: panes.MainPane(f, r), Table: &r.table, Detail: r.detail, Reserved: f.Height * 3 / 5}.Draw(f)
}

// Selection implements contract.Selector.
func (r *Run) Selection() string { return r.table.Selection() }

// Filter implements contract.Filterable.
func (r *Run) Filter() string { return r.table.Filter() }

// SetFilter implements contract.Filterable.
func (r *Run) SetFilter(text string) { r.table.SetFilter(text) }

// Unmark implements contract.Marker.
func (r *Run) Unmark() bool { return r.table.Unmark() }
