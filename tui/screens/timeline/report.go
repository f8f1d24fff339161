package timeline

import (
	"strings"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/measure"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Page is the screen of one fault or drill. It shows what a report does: a conclusion, the events side by side, and the reasons
// for long waits. For a drill, it shows them for the selected case.
type Page struct {
	source
	id    string
	cases ui.Table
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Selector
	contract.Copier
	contract.Rawer
	contract.Visited
} = (*Page)(nil)

// NewPage returns the screen of a fault.
func NewPage(id string) *Page {
	return &Page{id: id, cases: ui.NewTable(
		ui.Column{Title: "case", Min: 20, Max: 44},
		ui.Column{Title: "verdict", Kind: tabular.Verdict, Min: 8, Max: 22},
		ui.Column{Title: "what clients noticed", Kind: tabular.Text, Fill: true, Min: 20, Priority: 1},
	)}
}

// Update implements contract.Screen.
func (p *Page) Update(msg any) []ui.Request {
	requests := p.update(msg)
	f, _ := p.find(p.id)
	var rows []ui.Row
	if f.Drill != "" {
		for _, c := range report.Table(f.Run, nil) {
			rows = append(rows, ui.Row{ID: c.Case, Cells: []ui.Cell{
				{Text: c.Case, Role: themes.Strong},
				{Text: c.Verdict, Role: verdict(c.Outcome)},
				{Text: report.EffectsOf(f.Run, c.Case), Role: themes.Dim},
			}})
		}
	}
	p.cases.SetRows(rows, p.data.Now, p.data.Page)
	return requests
}

func verdict(o measure.Outcome) themes.Role {
	switch o {
	case measure.Held:
		return themes.Good
	case measure.Broken:
		return themes.Bad
	}
	return themes.Warn
}

// Keys implements contract.Screen.
func (p *Page) Keys() []ui.Key {
	f, none := p.find(p.id)
	whole := ui.Key{Keys: "enter d", Does: "show the whole report", Hint: "whole report", Not: none}
	whole.Act = func() []ui.Request { return verbs.ShowReport(&f) }
	return p.cases.With(append([]ui.Key{whole}, keys(f, none)...))
}

// Title implements contract.Screen.
func (p *Page) Title(f contract.Frame) (left, right ui.Line) {
	fault, none := p.find(p.id)
	if none != "" {
		return ui.Line{}.Strong("Fault  " + p.id), nil
	}
	right = ui.Line{}.Dim(f.Moment(fault.At))
	if fault.Inferred != nil {
		right = ui.Line{}.Dim(fault.Began(f.Local(f.Now)))
	}
	if fault.Drill != "" {
		return ui.Line{}.Strong("Drill  " + fault.Run.Drill), right
	}
	if fault.By != "" {
		right = right.Dim(", by " + fault.By)
	}
	return ui.Line{}.Strong("Fault  " + fault.What), right
}

// DrawsPanes implements contract.Paned.
func (*Page) DrawsPanes() {}

// View implements contract.Screen.
func (p *Page) View(f contract.Frame) string {
	if missing := p.missing(f, p); missing != "" {
		return missing
	}
	fault, none := p.find(p.id)
	if none != "" {
		return panes.Notice(f, p, themes.Dim, "There is no fault "+p.id+" at this time.")
	}
	text, _, _ := strings.Cut(fault.Paragraph(), "\n")
	if fault.Drill != "" {
		text = report.Conclusion(fault.Run)
	}
	conclusion := ui.Wrap(look(fault.State), ui.Clean(text), f.Width-ui.Border-2*ui.Indent)
	c := p.selected(fault)
	if fault.Drill == "" {
		d := &panes.Detail{Frame: f}
		d.Text(panes.MainPane(f, p), panes.WidePane, func(sheet *panes.Sheet) { sheet.Indented(conclusion...) })
		addSections(d, fault.Run.Sections)
		if fault.Inferred == nil {
			d.FaultChart(lanesTitle, c)
			d.Course(c)
		}
		return d.Draw(f.Area())
	}
	list := panes.List{Pane: panes.MainPane(f, p), Table: &p.cases, Reserved: f.Height / 2}
	list.Above = conclusion[:min(len(conclusion), f.Height/3)]
	list.Detail = func(d *panes.Detail) {
		d.CaseChart(c.Name, c)
		d.Course(c)
	}
	return list.Draw(f)
}

func addSections(d *panes.Detail, all []play.Section) {
	const onPage = 2 // the lists of partitions and groups are long
	for _, section := range all[:min(len(all), onPage)] {
		d.Text(ui.Titled(section.Title), d.Width, func(sheet *panes.Sheet) {
			for _, line := range section.Lines {
				sheet.Note(themes.Text, ui.Clean(line))
			}
		})
	}
}

func look(s history.State) themes.Role {
	switch s {
	case history.Open:
		return themes.Bad
	case history.Unknown:
		return themes.Warn
	}
	return themes.Text
}

const lanesTitle = "What happened"

// selected returns the case that is drawn.
func (p *Page) selected(f history.Entry) (c play.Case) {
	for _, played := range f.Run.Cases {
		if c.Name == "" || played.Name == p.cases.Selection() {
			c = played
		}
	}
	return c
}

// Selection implements contract.Selector.
func (p *Page) Selection() string { return p.id }

// Copied implements contract.Copier.
func (p *Page) Copied() string {
	if f, none := p.find(p.id); none == "" {
		return f.Paragraph()
	}
	return p.id
}

// Raw implements contract.Rawer.
func (p *Page) Raw() any {
	if f, none := p.find(p.id); none == "" {
		return f.Run
	}
	return nil
}
