package topics

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/health"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// treeFields are the columns of the tree. Their functions are for its leaves.
var treeFields = tabular.Fields[columns.Topic]{
	columns.TopicName,
	tabular.NewField(tabular.Figure.Titled("topics").Optional(2), func(*columns.Topic) ui.Cell { return ui.Cell{Order: 1} }),
	columns.Partitions, inTree(stateField, 0), inTree(columns.Size, 4), inTree(rateField, 1), inTree(columns.TopicLag, 1),
}

func inTree(f *tabular.Field[columns.Topic], priority int) *tabular.Field[columns.Topic] {
	column := f.Optional(priority)
	column.Watch = false
	return tabular.NewField(column, f.Cell)
}

// leafCells returns the cells of a topic in a branch with some prefix.
func (m *made) leafCells(prefix string) []ui.Cell {
	if label := cmp.Or(m.topic.Name[len(prefix):], m.topic.Name); m.leaf == nil || m.leaf[0].Text != label {
		m.leaf = showSickness(treeFields, treeFields.Cells(&m.topic), m.reader)
		m.leaf[0].Text = label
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
		return ui.Cell{Text: format(s.known) + "+", Role: role, Order: s.known, IsLowerLimit: true}
	}
	return ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}
}

// branchCells returns the worst state and the sums of some topics. The lag of a topic is that of one group, so no record counts twice.
func branchCells(label string, topics []*made) []ui.Cell {
	var (
		all        admin.Totals
		worst      health.Count
		size, rate sum
		readers    = columns.Use{IsShown: topics[0].topic.Use.IsShown, IsWhole: topics[0].topic.Use.IsWhole}
		partitions int
		isHot      bool
		reader     wording.SickReader
	)
	for _, one := range topics {
		own := one.topic.Totals()
		partitions += len(one.topic.Partitions)
		all.New += own.New
		all.UnderReplicated += own.UnderReplicated
		all.Opaque += own.Opaque
		worst = worse(worst, one.topic.Failure)
		size.add(float64(one.topic.Size()))
		rate.add(one.topic.PerSecond)

		addLag(&readers.TopicLag, one.topic.Use.TopicLag)
		isHot = isHot || one.topic.IsHot
		reader = reader.Worse(one.reader)
	}

	writes := rate.cell(human.Rate, themes.Text)
	if isHot {
		writes = wording.MarkOutlier(writes)
	}
	return showSickness(treeFields, []ui.Cell{
		{Text: label, Role: themes.Strong},
		columns.Number(int64(len(topics))),
		columns.Number(int64(partitions)),
		stateOf(all, worst),
		size.cell(func(bytes float64) string { return human.Bytes(int64(bytes)) }, themes.Dim),
		writes,
		readers.LagCell(),
	}, reader)
}

// addLag sums the lags of topics. Those without a running group only count while no topic has one.
func addLag(u *admin.TopicLag, topic admin.TopicLag) {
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

// worse returns the worse of two failures, or the sum of equal ones.
func worse(f, other health.Count) health.Count {
	switch {
	case other.Partitions == 0:
		return f
	case f.Partitions == 0, other.State.Rank() < f.State.Rank():
		return other
	case other.State == f.State:
		f.Partitions += other.Partitions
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
		busiest = append(busiest, ui.Row{Cells: []ui.Cell{columns.TopicName.Cell(&one.topic), rateField.Cell(&one.topic)}})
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
		_, isBelow := slices.BinarySearchFunc(topics, p.Topic, func(m *made, name string) int { return cmp.Compare(m.topic.Name, name) })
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
