package ui

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/internal/tabular"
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
	isNamed := func(c Column) bool { return c.Title == title }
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
	t.rows, t.shown, t.matches, t.changed, t.needed = nil, nil, nil, nil, nil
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

// sortSiblings sorts the indices of rows. In a tree, each row takes its descendants along.
func (t *Table) sortSiblings(indices []int) {
	isDeeper := func(i int) bool { return t.rows[i].Depth > t.rows[indices[0]].Depth }
	if !slices.ContainsFunc(indices, isDeeper) {
		slices.SortStableFunc(indices, t.compareRows)
		Steady(indices, t.places, t.descending, t.sortedFigure)
		return
	}

	var families [][]int
	for _, i := range indices {
		if isDeeper(i) {
			families[len(families)-1] = append(families[len(families)-1], i)
		} else {
			families = append(families, []int{i})
		}
	}
	for _, family := range families {
		t.sortSiblings(family[1:])
	}
	slices.SortStableFunc(families, func(a, b []int) int { return t.compareRows(a[0], b[0]) })
	Steady(families, t.places, t.descending, func(family []int) (string, float64) { return t.sortedFigure(family[0]) })
	copy(indices, slices.Concat(families...))
}

// steadyPlaces returns nil unless the rows are sorted by a figure that wavers. Every change of a watched one is news.
func (t *Table) steadyPlaces() Places {
	if t.sort < 0 {
		return nil
	}
	if c := t.Columns[t.sort]; c.Kind != tabular.Figure || c.Watch || c.Unit == tabular.Rank {
		return nil
	}
	return PlacesOf(t.ShownRows(), t.sort)
}

func (t *Table) sortedFigure(row int) (id string, figure float64) {
	figure = t.rows[row].Cells[t.sort].Order
	if t.Columns[t.sort].Unit == tabular.Share {
		figure *= 100
	}
	return t.rows[row].ID, figure
}

func (t *Table) compareRows(a, b int) int {
	by := t.Columns[t.sort].Compare(&t.rows[a].Cells[t.sort], &t.rows[b].Cells[t.sort], themes.Gravity)
	if t.descending {
		by = -by
	}
	return cmp.Or(by, strings.Compare(t.rows[a].ID, t.rows[b].ID))
}
