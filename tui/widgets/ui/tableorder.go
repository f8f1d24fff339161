package ui

import (
	"slices"
	"strings"

	"kdrill/themes"
)

// downwards precedes the column of an order with the greatest value first.
const downwards = "-"

// Order returns the column that the rows are sorted by, empty for the original order.
func (t *Table) Order() string {
	switch {
	case t.sort < 0 || t.sort >= len(t.Columns):
		return t.pending
	case t.descending:
		return downwards + t.Columns[t.sort].Title
	}
	return t.Columns[t.sort].Title
}

// SortAs restores an order. A table without columns does this when it gets them. An unknown column has no effect.
func (t *Table) SortAs(order string) {
	if len(t.Columns) == 0 {
		t.pending = order
		return
	}
	title, down := strings.CutPrefix(order, downwards)
	isNamed := func(c Column) bool { return c.Title == title || c.FormerTitle == title }
	if i := slices.IndexFunc(t.Columns, isNamed); i >= 0 && title != "" {
		t.SortBy(i, down)
	}
}

// SetColumns sets the columns of a table that was created without any.
func (t *Table) SetColumns(columns []Column) {
	t.Columns = columns
	order := t.pending
	t.pending = ""
	t.SortAs(order)
}

// ChangeColumns replaces the columns, and keeps the cursor, the marks and the order. [Table.SetRows] must follow.
func (t *Table) ChangeColumns(columns []Column) {
	if slices.Equal(columns, t.Columns) {
		return
	}
	t.pending = t.Order()
	t.sort = -1
	t.rows, t.shown, t.pass, t.changed = nil, nil, nil, nil
	t.SetColumns(columns)
}

// title returns the title of a column, with an arrow if the rows are sorted by it.
func (t *Table) title(column int) string {
	title := t.Columns[column].Title
	switch {
	case column != t.sort:
		return title
	case t.descending:
		return title + " " + themes.Descending
	}
	return title + " " + themes.Ascending
}
