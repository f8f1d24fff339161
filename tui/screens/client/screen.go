package client

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// Screen lists the waits of a client, the newest first. Waits of several partitions with the same cause share a row.
type Screen struct {
	of    string // identity or name of the client
	data  contract.Data
	table ui.Table
	waits []waits.Group
	seen  []apps.Client // the clients with this name
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
	contract.Rawer
} = (*Screen)(nil)

func id(g *waits.Group) string {
	return g.From.Format(time.RFC3339Nano) + " " + g.Does + " " + g.Partition.String()
}

// New returns the screen for a client with this identity, or for all clients with this name.
func New(of string) *Screen {
	return &Screen{of: of, table: ui.NewTable(
		ui.Column{Title: "at", Min: 12},
		ui.Column{Title: "waited", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 7},
		ui.Column{Title: "to", Min: 16, Max: 40},
		ui.Column{Title: "mostly because", Kind: tabular.Text, Min: 24, Fill: true},
		ui.Column{Title: "decided by", Priority: 1},
	)}
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, ok := msg.(contract.Data)
	if !ok {
		return nil
	}
	same := d.Apps.At.Equal(s.data.Apps.At) && len(d.Events) == len(s.data.Events)
	if s.data = d; same && len(s.seen) > 0 {
		return nil
	}
	s.read()
	rows := make([]ui.Row, 0, len(s.waits))
	for i := range s.waits {
		rows = append(rows, row(d, &s.waits[i]))
	}
	s.table.Empty = "This client had no wait of half a second or more."
	s.table.SetRows(rows, d.Now, d.Page)
	return nil
}

// read explains the waits of the client.
func (s *Screen) read() {
	var all []waits.Wait
	s.seen = nil
	for _, c := range s.data.Apps.Clients {
		if c.Identity.String() == s.of || c.Name() == s.of || c.Client == s.of {
			s.seen, all = append(s.seen, c), append(all, c.AllWaits()...)
		}
	}
	s.waits = waits.Fold(s.data.Explain(all))
	slices.SortStableFunc(s.waits, func(a, b waits.Group) int {
		if a.Open != b.Open && a.Open {
			return -1
		} else if a.Open != b.Open {
			return 1
		}
		return b.From.Compare(a.From)
	})
}

func row(d contract.Data, w *waits.Group) ui.Row {
	took := ui.Cell{Text: human.Seconds(w.Took()), Order: w.Seconds, Role: themes.Strong}
	if w.Open {
		took.Role = themes.Bad
	}
	to := w.Does + " " + w.Partition.String()
	if more := len(w.Partitions()) - 1; more > 0 {
		to = to + " and " + human.More(more, "")
	}
	return ui.Row{ID: id(w), Cells: []ui.Cell{
		{Text: d.Moment(w.From), Role: themes.Dim, Order: float64(w.From.UnixNano())},
		took,
		{Text: to},
		{Text: w.Main().Why},
		{Text: w.Avoidable().Settings, Role: themes.Text},
	}}
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch {
	case len(s.seen) == 0 && f.Apps.Address == "":
		return panes.Notice(f, s, themes.Dim, "No proxy runs. The screen Clients starts one.")
	case len(s.seen) == 0:
		return panes.Notice(f, s, themes.Dim, "No client "+s.of+" has used the proxy since it started.")
	}
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height / 3}.Draw(f)
}

// detail shows the parts of the selected wait, its partitions, and the requests of the client meanwhile.
func (s *Screen) detail(d *panes.Detail) {
	i := slices.IndexFunc(s.waits, func(w waits.Group) bool { return id(&w) == s.table.Selection() })
	if i < 0 {
		return
	}
	w := &s.waits[i]
	d.Text(ui.Titled("Why it waited"), panes.WidePane, func(p *panes.Sheet) { addCauses(p, w) })
	d.Steps("Meanwhile", w.Steps)
}

func addCauses(p *panes.Sheet, w *waits.Group) {
	if !w.Open {
		p.Note(themes.Strong, w.Headline())
	} else {
		p.Note(themes.Bad, fmt.Sprintf("cannot %s %s for %s so far", w.Does, w.Partition, human.Seconds(w.Took())))
	}
	for _, part := range w.Parts {
		lines := ui.Line{}.Text(part.Why).Gap(2).Add(themes.Strong, part.Settings).Wrap(max(p.Width-16, 20))
		for i, line := range lines {
			took := ""
			if i == 0 {
				took = human.Seconds(part.Took())
			}
			p.Lines(append(ui.Line{}.Gap(2).Strong(ui.Fit(took, 8, true)).Gap(2), line...))
		}
	}
	if len(w.Partitions()) > 1 {
		p.Gap()
		p.Fact("partitions", human.And(w.Partitions()), themes.Text)
	}
}

// Title implements contract.Screen.
func (s *Screen) Title(contract.Frame) (left, right ui.Line) {
	name := s.of
	if len(s.seen) > 0 {
		name = s.seen[0].Name()
		right = ui.Line{}.Dim(s.seen[0].Software + "   ").Text(s.seen[0].Does())
	}
	return append(ui.Line{}.Dim("Clients > "), s.table.Heading(name)...), right
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key { return s.table.With(nil) }

// Selection implements contract.Selector.
func (s *Screen) Selection() string {
	if len(s.seen) == 0 {
		return ""
	}
	return s.seen[0].Name()
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if i := slices.IndexFunc(s.waits, func(w waits.Group) bool { return id(&w) == s.table.Selection() }); i >= 0 {
		return s.waits[i].Wait
	}
	return nil
}
