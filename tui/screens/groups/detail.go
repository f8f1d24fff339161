package groups

import (
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// detail shows the selected group: its findings, the partitions with the greatest lag, its members and its events.
func (s *Screen) detail(d *panes.Detail) {
	g, ok := d.Snapshot.Group(s.table.Selection())
	if !ok || s.none() != "" {
		return
	}
	g = d.Snapshot.WithAllPartitions(g)
	s.addNotes(d, g)
	d.Table("Lag by partition", len(g.Partitions), partitionRows(d, g), partitionColumns...)
	d.Table("Members", len(g.Members), memberRows(g.Members[:min(len(g.Members), d.Height)]), memberColumns...)
	const chartFromHeight = 30
	if period := d.LagPeriod(g.ID); period > 0 && d.Height >= chartFromHeight {
		pane := panes.Named("Total lag", "last "+human.SteadyAge(period))
		d.Plot(pane, panes.WidePane, func(p *panes.Sheet) { p.PlotLag(g.ID) })
	}
	d.Latest(func(e admin.Event) bool { return e.Subject == g.ID })
}

// addNotes adds a pane with the problems of a group, and with the explanations of its figures. Most groups have none.
func (s *Screen) addNotes(d *panes.Detail, g *admin.Group) {
	found := d.FindingsOfGroup(g.ID)
	notes := phrases.ExplainFigures(d.Snapshot, g, d.Local)
	if since := s.inactive.describe(g, &d.Data); since != "" {
		notes = append(notes, phrases.Note{Label: "inactive since", Text: since})
	}
	if g.IdleMembers()+len(g.AwayMembers()) > 0 {
		notes = append(notes, phrases.Note{Label: "members", Text: phrases.DescribeMembers(g)})
	}
	if g.Error == "" && len(found)+len(notes) == 0 {
		return
	}

	d.Text(ui.Titled(wording.GroupName(g.ID)), panes.WidePane, func(p *panes.Sheet) {
		p.Note(themes.Warn, g.Error)
		for _, f := range found {
			kind := wording.FindingKind(f)
			p.Note(kind.Role, kind.Text+": "+f.Summary)
		}
		for _, note := range notes {
			p.Fact(note.Label, note.Text, themes.Text)
		}
	})
}

var partitionColumns = []ui.Column{
	{Title: "partition", Kind: tabular.Name, Min: 12, Fill: true},
	{Title: "lag", Kind: tabular.Figure, Min: 7},
	{Title: "trend", Kind: tabular.Verdict, Min: 14},
	{Title: "read rate", Kind: tabular.Figure, Priority: 1},
}

func partitionRows(d *panes.Detail, g *admin.Group) (rows []ui.Row) {
	for _, l := range g.WorstFirst()[:min(len(g.Partitions), d.Height)] { // the lags of healthy partitions change with each commit
		trend := wording.ShortTrend(predict.OutlookOfPartition(g, l))
		cells := []ui.Cell{
			{Text: l.At().String()},
			{Text: phrases.PartitionBehind(*l)},
			d.ProgressIn(g, []admin.GroupLag{*l}, trend),
			{Text: human.Rate(l.PerSecond), Role: themes.Dim},
		}
		wording.ColourSick(cells[2], &cells[0], &cells[1])
		rows = append(rows, ui.Row{Old: d.StaleGroup(g) > 0, Cells: cells})
	}
	return rows
}

var memberColumns = []ui.Column{
	{Title: "client", Kind: tabular.Name, Min: 12, Max: 24},
	{Title: "host", Kind: tabular.Name, Max: 18},
	{Title: "reads", Kind: tabular.Text, Min: 12, Fill: true},
}

func memberRows(members []admin.Member) (rows []ui.Row) {
	for i := range members {
		m := &members[i]
		rows = append(rows, ui.Row{Cells: []ui.Cell{
			{Text: m.Label()},
			{Text: strings.TrimPrefix(m.Host, "/"), Role: themes.Dim},
			{Text: wording.Reads(m), Role: themes.Dim},
		}})
	}
	return rows
}
