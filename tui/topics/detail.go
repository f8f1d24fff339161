package topics

import (
	"maps"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// detail shows the selected topic next to the list: the groups that read it, and its partitions.
func (s *Screen) detail(p *parts.Sheet) {
	t, ok := p.Snapshot.Topic(s.table.Selection())
	if !ok {
		return
	}
	sum := t.Totals()
	p.Lines(ui.Line{}.Gap(2).Strong(ui.Cut(t.Name, p.Width-4, true)))
	p.Lines(ui.Line{}.Gap(2).Text(t.Holds()).Gap(2).Text(human.Bytes(sum.Size)+"  "+human.Rate(t.PerSecond)).Gap(1).Add(themes.Accent, ui.Sparkline(p.History(t), 20)))
	if s.showsUsage() {
		written, _ := s.usage.of(t, s.data.Now).cells()
		p.Fact("last write", written.Text, written.Role)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		p.Fact(name, admin.ConfigWords(name, t.Configs[name]), themes.Text)
	}
	if !p.Snapshot.Large() {
		p.Readers(max(p.Left()/2, 3), parts.Readers(p.Data, t.Name))
	}
	p.Table(p.Left(), partitions(t, p.Left()), partitionColumns...)
}

var partitionColumns = []ui.Column{
	{Title: "#", Right: true, Min: 3},
	{Title: "leader", Min: 8},
	{Title: "in sync", Min: 7},
	{Title: "out", Min: 3},
	{Title: "records", Right: true, Fill: true},
	{Title: "rate", Right: true, Min: 6},
}

// partitions returns n partitions of a topic, those with problems first.
func partitions(t *admin.Topic, n int) (rows []ui.Row) {
	for _, p := range ui.Greatest(ui.Pointers(t.Partitions), n, trouble) {
		leader, isr := ui.Cell{Text: admin.NodeName(p.Leader)}, ui.Cell{Text: admin.IDs(p.ISR), Role: themes.Dim}
		if p.Offline() {
			leader.Role = themes.Bad
		}
		records := int64(-1)
		if p.Start >= 0 && p.End >= 0 {
			records = p.End - p.Start
		}
		rows = append(rows, ui.Row{Cells: []ui.Cell{
			{Text: strconv.Itoa(int(p.ID))}, leader, isr, {Text: admin.IDs(p.Out()), Role: themes.Warn}, {Text: human.Count(records)}, {Text: human.Rate(p.PerSecond), Role: themes.Dim},
		}})
	}
	return rows
}

// trouble returns a greater number for a worse problem.
func trouble(p *admin.Partition) float64 {
	switch {
	case p.Offline():
		return 2
	case p.UnderReplicated():
		return 1
	}
	return 0
}
