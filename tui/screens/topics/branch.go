package topics

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

func treeColumns() []ui.Column {
	return []ui.Column{
		{Title: "topic", Kind: tabular.Name, Min: 18, Fill: true},
		{Title: "topics", Kind: tabular.Figure, Priority: 2},
		{Title: "partitions", Kind: tabular.Figure, Priority: 3},
		{Title: "state", Kind: tabular.Verdict, Ranked: true, Min: 12},
		{Title: "replica size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 4, Min: 7},
		{Title: "rate", Kind: tabular.Figure, Priority: 1, Min: 7},
		{Title: "lag", Kind: tabular.Figure, Priority: 1, Min: 5},
	}
}

// The columns of the list that the tree repeats.
const (
	partitionsColumn = 1
	sizeColumn       = 6
	rateColumn       = 7
	lagColumn        = 10
)

const retentionColumn = 11

// leafCells returns the cells of a topic in a branch with some prefix.
func (m *made) leafCells(prefix string) []ui.Cell {
	c := m.row.Cells
	label := ui.Cell{Text: cmp.Or(m.topic.Name[len(prefix):], m.topic.Name), Role: c[0].Role}
	if m.leaf == nil || m.leaf[0] != label {
		m.leaf = []ui.Cell{label, {Order: 1}, c[partitionsColumn], c[stateColumn], c[sizeColumn], c[rateColumn], c[lagColumn]}
	}
	return m.leaf
}

// sum adds values that may be unknown, which are negative.
type sum struct {
	known      float64
	hasUnknown bool
}

func (s *sum) add(value float64) {
	s.known += max(value, 0)
	s.hasUnknown = s.hasUnknown || value < 0
}

// cell ends in a plus if the sum is a lower limit.
func (s sum) cell(format func(float64) string, role themes.Role) ui.Cell {
	switch {
	case !s.hasUnknown:
		return ui.Cell{Text: format(s.known), Role: role, Order: s.known}
	case s.known > 0:
		return ui.Cell{Text: format(s.known) + "+", Role: role, Order: s.known}
	}
	return ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}
}

// branchCells returns the worst state and the sums of some topics. The lag of a topic is that of one group, so no record counts twice.
func branchCells(label string, topics []*made) []ui.Cell {
	var (
		all        admin.Totals
		worst      failure
		size, rate sum
		readers    = use{shown: topics[0].use.shown, whole: topics[0].use.whole}
		partitions int
		isHot      bool
	)
	for _, one := range topics {
		own := totalsOf(one.topic)
		partitions += len(one.topic.Partitions)
		all.New += own.New
		all.UnderReplicated += own.UnderReplicated
		all.Opaque += own.Opaque
		worst = worst.with(one.failure)
		size.add(float64(own.Size))
		rate.add(one.topic.PerSecond)

		readers.add(one.use.TopicLag)
		isHot = isHot || one.isHot
	}

	writes := rate.cell(human.Rate, themes.Text)
	if isHot {
		writes = wording.MarkOutlier(writes)
	}
	return []ui.Cell{
		{Text: label, Role: themes.Strong},
		number(int64(len(topics))),
		number(int64(partitions)),
		state(all, worst),
		size.cell(func(bytes float64) string { return human.Bytes(int64(bytes)) }, themes.Dim),
		writes,
		readers.lagCell(),
	}
}

// add sums the lags of topics. Those without a running group only count while no topic has one.
func (u *use) add(topic admin.TopicLag) {
	u.Groups += topic.Groups
	u.Unknown += topic.Unknown
	if topic.Running > 0 && u.Running == 0 {
		u.Lag, u.IsPartial = 0, false
	}
	if u.Running += topic.Running; topic.Running > 0 || u.Running == 0 {
		u.Lag += topic.Lag
		u.IsPartial = u.IsPartial || topic.IsPartial
	}
}

// with returns the worse of two failures, or the sum of equal ones.
func (f failure) with(other failure) failure {
	switch {
	case other.partitions == 0:
		return f
	case f.partitions == 0, other.condition.Rank() < f.condition.Rank():
		return other
	case other.condition == f.condition:
		f.partitions += other.partitions
	}
	return f
}

// branchDetail shows the busiest topics of the selected branch, and the groups that read it.
func (s *Screen) branchDetail(d *panes.Detail) {
	if s.tree == nil || !isBranch(s.Selection()) {
		return
	}
	topics := s.tree.below(s.Selection())

	var busiest []ui.Row
	written := slices.DeleteFunc(slices.Clone(topics), func(one *made) bool { return one.topic.PerSecond <= 0 })
	slices.SortStableFunc(written, func(a, b *made) int { return cmp.Compare(b.topic.PerSecond, a.topic.PerSecond) })
	for _, one := range written[:min(len(written), d.Height)] {
		busiest = append(busiest, ui.Row{Cells: []ui.Cell{one.row.Cells[0], one.row.Cells[rateColumn]}})
	}
	d.Table("Busiest topics", len(written), busiest,
		ui.Column{Title: "topic", Kind: tabular.Name, Max: 44, Fill: true}, ui.Column{Title: "rate", Kind: tabular.Figure, Min: 7})

	if !d.Snapshot.Large() {
		addBranchReaders(d, topics)
	}
}

// addBranchReaders lists each group once, with its lag in all topics of a branch.
func addBranchReaders(d *panes.Detail, topics []*made) {
	isOutside := func(p admin.GroupLag) bool {
		_, isBelow := slices.BinarySearchFunc(topics, p.Topic, func(one *made, name string) int { return admin.ByName(one.topic, name) })
		return !isBelow
	}

	var rows []ui.Row
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		partitions := slices.DeleteFunc(slices.Clone(g.Partitions), isOutside)
		if len(partitions) == 0 {
			continue
		}
		lag, isWhole := admin.LagOf(partitions)
		cells := []ui.Cell{{Text: g.ID}, {Text: wording.Lag(lag, isWhole), Order: float64(lag)}}
		rows = append(rows, ui.Row{Old: d.StaleGroup(g) > 0, Cells: cells})
	}

	slices.SortStableFunc(rows, func(a, b ui.Row) int { return cmp.Compare(b.Cells[1].Order, a.Cells[1].Order) })
	d.Table("Groups", len(rows), rows[:min(len(rows), d.Height)],
		ui.Column{Title: "read by", Kind: tabular.Name, Max: 44, Fill: true}, ui.Column{Title: "lag", Kind: tabular.Figure, Min: 7})
}
