package ui

import (
	"slices"

	"kdrill/internal/human"
	"kdrill/internal/query"
)

// matchRow applies the filter.
func (t *Table) matchRow(row *Row) query.Result {
	cells := row.Cells
	for column := range min(len(cells), len(t.Columns)) {
		if t.isUnread(column, &cells[column]) && t.Compares(column) {
			cells = slices.Clone(cells)
			cells[column].IsUnknown = true
		}
	}
	if t.Related == nil {
		return t.query.Match(cells, nil)
	}
	return t.query.Match(cells, func(word string) bool { return t.Related(row.ID, word) })
}

// isUnread reports whether the screen has not filled a column yet, because it reads the values only on demand.
func (t *Table) isUnread(column int, cell *Cell) bool {
	return cell.Text == "" && cell.Order == 0 && t.widest[column] == 0
}

// applyFilter lists the rows that match, and counts those that lack a value for it.
func (t *Table) applyFilter() {
	if t.matches == nil { // the filter, the columns or the rows are new
		t.query, t.problem = query.Search(t.filter, t.Columns, t.NameColumn)
	}
	if t.matches == nil && !t.query.IsEmpty() {
		t.matches = make([]query.Result, len(t.rows))
		for i := range t.rows {
			t.matches[i] = t.matchRow(&t.rows[i])
		}
	}

	t.shown, t.unknown = t.shown[:0], 0
	for i := range t.rows {
		switch {
		case t.query.IsEmpty() || t.matches[i] == query.True:
			t.shown = append(t.shown, i)
		case t.matches[i] == query.Unknown:
			t.unknown++
		}
	}
}

// Compares reports whether the filter compares a column, so that a screen can read values that it only shows on demand.
func (t *Table) Compares(column int) bool { return t.query.Compares(column) }

// explainNoMatch returns the sentence for a filter that hides all rows.
func (t *Table) explainNoMatch() string {
	why := "No row matches " + t.filter + ". "
	switch {
	case t.problem != nil:
		why += human.Sentence(t.problem.Error()) + " "
	case t.unknown > 0:
		why += "The value is unknown in " + human.Counted(t.unknown, "row") + ". "
	}
	return why + "Press esc to see all " + human.Count(int64(len(t.rows))) + "."
}
