package topics

import (
	"cmp"
	"slices"

	"kdrill/admin/columns"
	"kdrill/internal/tabular"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// fields are the columns of the list.
var fields = tabular.Fields[columns.Topic]{
	columns.TopicName, columns.Partitions, columns.RF, columns.MinISR, stateField, columns.Records, columns.Size, rateField,
	columns.LastWrite, columns.ReadBy, columns.TopicLag, columns.Retention, columns.Policy,
}

// stateColumn is the index of the state. Its order is negative for a problem.
var stateColumn = slices.Index(fields, stateField)

// compares reports whether the filter compares a column.
func (s *Screen) compares(f *tabular.Field[columns.Topic]) bool {
	return s.table.Compares(slices.Index(fields, f))
}

// made is a row with its facts, which never change.
type made struct {
	topic    columns.Topic
	reader   wording.SickReader
	row      ui.Row
	isListed bool      // it is neither internal nor hidden for its health; the filter may still hide it
	leaf     []ui.Cell // its cells in the tree, nil until they are needed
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
	failing := s.data.Facts.FailingTopics()
	s.hot = wording.FindHotSpots(&s.data).Topics
	s.sick = wording.FindSickReaders(&s.data)
	used := s.showsUsage()
	if used {
		s.usage.count(s.data.Snapshot)
		s.usage.noteWrites(s.data.Snapshot, s.data.Now)
	}
	for _, t := range topics {
		for len(before) > 0 && before[0].topic.Name < t.Name {
			before = before[1:]
		}
		s.rows = append(s.rows, made{})
		one := &s.rows[len(s.rows)-1]
		one.topic = columns.Topic{Topic: t, Failure: failing[t.Name], Cleanup: s.cleanups.of(t.Name), IsHot: s.hot[t.Name]}
		if used {
			one.topic.Use = s.usage.of(t, s.data.Now)
		}
		one.reader = s.sick.OfTopic(t.Name)
		if len(before) > 0 && before[0].topic == one.topic && before[0].reader == one.reader {
			one.row, one.leaf = before[0].row, before[0].leaf
		} else {
			one.row = ui.Row{ID: t.Name, Cells: showSickness(fields, fields.Cells(&one.topic), one.reader)}
		}
		switch {
		case t.Internal && !s.internal && !s.faults:
			s.hidden++
		case !s.faults || one.row.Cells[stateColumn].Order < 0:
			one.isListed = true
			rows = append(rows, one.row)
		}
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
