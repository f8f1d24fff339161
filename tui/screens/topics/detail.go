package topics

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/phrases"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// detail shows the selected topic: its partitions, the groups that read it, its writes and its events.
func (s *Screen) detail(d *panes.Detail) {
	t, ok := d.Snapshot.Topic(s.Selection())
	if !ok {
		s.branchDetail(d)
		return
	}
	addPartitions(d, t)
	addChart := func(width int) {
		pane := panes.Named("Writes", human.Rate(t.PerSecond))
		d.Plot(pane, width, max(4, d.Height/4), func(p *panes.Sheet) { s.addWrites(p, t, d.Hides) })
	}
	// Beside a tall chart, the tables would be nearly empty.
	hasOwnLines := d.Width >= configsFromWidth && s.shown().Lines() < d.Height/3
	if !hasOwnLines {
		addChart(max(chartWidth, d.Width/4))
	}
	if !d.Snapshot.Large() {
		addReaders(d, t)
	}
	addConfigs(d, t)
	if hasOwnLines {
		addChart(panes.WidePane)
	}
	const eventsWidth, eventLines = 76, 4 // on a wide screen, they share their lines with another pane
	d.LatestIn(eventsWidth, eventLines, func(e admin.Event) bool {
		topic, _, _ := strings.Cut(e.Subject, "/")
		return topic == t.Name && e.Kind() != admin.KindGroup
	})
}

func addConfigs(d *panes.Detail, t *admin.Topic) {
	var rows []ui.Row
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		if value := t.Configs[name]; !measure.IsMark(t.Name, name, value) {
			rows = append(rows, ui.Row{Cells: []ui.Cell{{Text: name, Role: themes.Dim}, {Text: phrases.ConfigWords(name, value)}}})
		}
	}
	d.Table("Configs", len(rows), rows, ui.Column{Title: "name", Kind: tabular.Name}, ui.Column{Title: "value", Max: 30, Fill: true})
}

// chartWidth fits beside the partitions in 80 columns.
const chartWidth = 26

// addWrites draws the chart, below the figures that a narrow list leaves out.
func (s *Screen) addWrites(p *panes.Sheet, t *admin.Topic, hides func(column string) bool) {
	if size := t.Totals().Size; size > 0 && hides(columns.Size.Title) {
		p.Note(themes.Text, human.Bytes(size)+" per replica")
	}
	if t.IsCompacted() {
		p.Note(themes.Dim, "records are counted before compaction")
	}
	if s.showsUsage() && t.PerSecond <= 0 && (s.tree != nil || hides(columns.LastWrite.Title)) {
		written := s.usage.of(t, s.data.Now).WriteCell()
		p.Indented(ui.Line{}.Dim("last write ").Add(written.Role, written.Text))
	}
	p.PlotWrites(t)
}

func addReaders(d *panes.Detail, t *admin.Topic) {
	rows := wording.Readers(d.Data, t.Name)
	if len(rows) == 0 {
		d.Sentence("Groups", themes.Dim, wording.NoReaders(d.Snapshot))
		return
	}
	worst := ui.Greatest(rows, d.Height, func(r ui.Row) float64 {
		g, _ := d.Snapshot.Group(r.ID)
		return wording.GroupRank(g, contract.Worst(d.Findings().ByGroup[r.ID]))
	})
	title := "Groups"
	if d.Snapshot.MayHide(admin.HiddenGroups) {
		title = "Visible groups"
	}
	d.Table(title, len(rows), worst, wording.ReaderColumns()...)
}

// maxDots is the number of brokers up to which each has a column.
const maxDots = 9

// addPartitions lists the partitions of a topic, those with problems first.
func addPartitions(d *panes.Detail, t *admin.Topic) {
	titles := []ui.Column{
		{Title: "#", Kind: tabular.Figure, Min: 3},
		{Title: "leader", Min: 8},
		{Title: "in sync", Min: 7},
		{Title: "out", Min: 3},
	}
	hasDots := len(d.Snapshot.Brokers) <= maxDots
	if hasDots {
		titles = titles[:2]
		for _, b := range d.Snapshot.Brokers {
			titles = append(titles, ui.Column{Title: strconv.Itoa(int(b.ID)), Kind: tabular.Figure})
		}
	}

	var rows []ui.Row
	median := wording.MedianWrites(t)
	isHot := func(p *admin.Partition) bool { return wording.HotPartition.StandsOut(p.PerSecond, median) }
	for _, p := range ui.Greatest(ui.Pointers(t.Partitions), d.Height, func(p *admin.Partition) float64 { return trouble(p, isHot(p)) }) {
		cells := []ui.Cell{{Text: strconv.Itoa(int(p.ID))}, {Text: admin.NodeName(p.Leader)}}
		if p.Offline() {
			cells[1].Role = themes.Bad
		}
		records := int64(-1)
		if p.Start >= 0 && p.End >= 0 {
			records = p.End - p.Start
		}
		cells = append(cells, replicaCells(d, t, p, hasDots)...)
		cells = append(cells, ui.Cell{Text: human.AtMostIf(records, t.IsCompacted())}, wording.Rate(p.PerSecond, isHot(p)))
		rows = append(rows, ui.Row{Cells: cells})
	}
	titles = append(
		titles,
		ui.Column{Title: "records", Kind: tabular.Figure, Fill: true},
		ui.Column{Title: "rate", Kind: tabular.Figure, Min: 6},
	)
	title := "Partitions of " + t.Name
	if hasDots {
		title += ", by broker"
	}
	d.Table(title, len(t.Partitions), rows, titles...)
}

// replicaCells returns a dot for each broker, as on the topic's screen, or else the brokers in sync and out of sync.
func replicaCells(d *panes.Detail, t *admin.Topic, p *admin.Partition, hasDots bool) (cells []ui.Cell) {
	if !hasDots {
		return []ui.Cell{{Text: admin.IDs(p.ReportedISR()), Role: themes.Dim}, {Text: admin.IDs(p.Out()), Role: themes.Warn}}
	}
	for i := range d.Snapshot.Brokers {
		dot := d.Replica(t, p, d.Snapshot.Brokers[i].ID).Glyph()
		cells = append(cells, ui.Cell{Text: dot.Text, Role: dot.Role})
	}
	return cells
}

// trouble returns a greater number for a worse problem.
func trouble(p *admin.Partition, isHot bool) float64 {
	switch {
	case p.Offline():
		return 3
	case p.UnderReplicated():
		return 2
	case isHot:
		return 1
	}
	return 0
}
