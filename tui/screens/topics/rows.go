package topics

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// made is a row with its topic and usage, which never change.
type made struct {
	topic    *admin.Topic
	use      use
	failure  failure
	cleanup  cleanup
	isHot    bool
	row      ui.Row
	isListed bool      // it is neither internal nor hidden for its health; the filter may still hide it
	leaf     []ui.Cell // its cells in the tree, nil until they are needed
}

func (m made) hasFactsOf(other made) bool {
	return m.topic == other.topic && m.use == other.use && m.failure == other.failure && m.cleanup == other.cleanup &&
		m.isHot == other.isHot
}

// spare keeps the memory of older lists for reuse.
type spare struct {
	made []made
	rows []ui.Row
}

// fill creates new rows only for topics that have changed.
func (s *Screen) fill() {
	if s.data.Snapshot == nil {
		return
	}
	topics := s.data.Snapshot.Topics
	before, old := s.rows, s.table.Rows()
	s.rows = slices.Grow(s.spare.made[:0], len(topics))
	rows := slices.Grow(s.spare.rows[:0], len(topics))
	s.spare = spare{before, old}
	s.hidden = 0
	s.cleanups.isShown = s.showsCleanup()
	failing := failures(&s.data)
	s.hot = wording.FindHotSpots(&s.data).Topics
	used := s.showsUsage()
	if used {
		s.usage.count(s.data.Snapshot)
		s.usage.noteWrites(s.data.Snapshot, s.data.Now)
	}
	for _, t := range topics {
		for len(before) > 0 && before[0].topic.Name < t.Name {
			before = before[1:]
		}
		one := made{topic: t, failure: failing[t.Name], cleanup: s.cleanups.of(t.Name), isHot: s.hot[t.Name]}
		if used {
			one.use = s.usage.of(t, s.data.Now)
		}
		if len(before) > 0 && before[0].hasFactsOf(one) {
			one.row, one.leaf = before[0].row, before[0].leaf
		} else {
			one.row = one.newRow()
		}
		switch {
		case t.Internal && !s.internal && !s.faults:
			s.hidden++
		case !s.faults || one.row.Cells[stateColumn].Order < 0:
			one.isListed = true
			rows = append(rows, one.row)
		}
		s.rows = append(s.rows, one)
	}
	worstFirst := func(a, b ui.Row) int { return cmp.Compare(a.Cells[stateColumn].Order, b.Cells[stateColumn].Order) }
	if !slices.IsSortedFunc(rows, worstFirst) {
		slices.SortStableFunc(rows, worstFirst)
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
	if s.tree != nil {
		s.fillTree()
	}
}

// stateColumn is the index of the state. Its order is negative for a problem.
const stateColumn = 4

func (m *made) newRow() ui.Row {
	t, u, f, c := m.topic, m.use, m.failure, m.cleanup
	written, read := u.cells()
	sum := totalsOf(t)
	name := ui.Cell{Text: t.Name}
	if t.Internal {
		name.Role = themes.Dim
	}
	return ui.Row{ID: t.Name, Cells: []ui.Cell{
		name,
		number(int64(len(t.Partitions))),
		number(int64(sum.Replicas)),
		number(unknown(int64(t.MinISR), t.MinISR == 0)),
		state(sum, f),
		number(sum.Records),
		{Text: human.Bytes(sum.Size), Role: themes.Dim, Order: float64(sum.Size)},
		wording.Rate(t.PerSecond, m.isHot),
		written,
		read,
		u.lagCell(),
		c.retention,
		c.policy,
	}}
}

func totalsOf(t *admin.Topic) admin.Totals {
	sum := t.Totals()
	if sum.Size == 0 && sum.Records > 0 { // sizes are read less often than offsets
		sum.Size = -1
	}
	return sum
}

func number(n int64) ui.Cell {
	c := ui.Cell{Text: human.Count(n), Order: float64(n)}
	if n < 0 {
		c.Role = themes.Faint
	}
	return c
}

func unknown(n int64, is bool) int64 {
	if is {
		return -1
	}
	return n
}

// failure is the worst condition in a topic, and the number of partitions in it.
type failure struct {
	condition  admin.Condition
	partitions int
}

// failures returns the topics with partitions that fail.
func failures(d *contract.Data) map[string]failure {
	all := map[string]failure{}
	for topic, f := range d.Facts.FailingTopics() {
		all[topic] = failure{f.State, f.Partitions}
	}
	return all
}

// state describes the problem of a topic. Worse problems have a lower order.
func state(sum admin.Totals, f failure) ui.Cell {
	if sum.New > 0 && f.partitions == 0 {
		f = failure{admin.Leaderless, sum.New}
	}
	switch {
	case f.partitions > 0:
		text := fmt.Sprintf("%d %s", f.partitions, f.condition.Predicate(f.partitions))
		return ui.Cell{Text: text, Role: failover.ConditionRole(f.condition), Order: float64(f.condition.Rank() - len(admin.Conditions))}
	case sum.UnderReplicated > 0:
		return ui.Cell{Text: fmt.Sprintf("%d under-replicated", sum.UnderReplicated), Role: themes.Warn, Order: -1}
	case sum.Opaque > 0:
		return ui.Cell{Text: "replicas unknown", Role: themes.Dim}
	}
	return ui.Cell{Text: "in sync", Role: themes.Dim}
}
