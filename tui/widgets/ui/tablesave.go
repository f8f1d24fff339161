package ui

import (
	"slices"
	"strings"
	"unicode"

	"kdrill/internal/document"
)

// SaveList asks for the name of a file, and writes a table to it.
type SaveList struct{ Table *document.Table }

// SaveKey returns the key that saves the rows which pass the filter.
func (t *Table) SaveKey() Key {
	key := Key{Keys: "w", Does: "save the list as CSV, Markdown or JSON", Act: func() []Request {
		return []Request{SaveList{t.asDocument()}}
	}}
	if len(t.shown) == 0 {
		key.Not = "the list has no rows"
	}
	return key
}

// asDocument returns all shown rows with whole names, and without the pictures in their cells.
func (t *Table) asDocument() *document.Table {
	all := document.NewTable(slices.Clone(t.Columns)...)
	for row := range t.ShownRows() {
		cells := make([]any, min(len(row.Cells), len(t.Columns)))
		for i := range cells {
			cells[i] = strings.TrimSpace(strings.Map(withoutBars, row.Cells[i].Text))
		}
		if row.Lead != "" { // a tree shows only the end of a name
			cells[0] = row.ID
		}
		all.Add(cells...)
		saved := &all.Rows[len(all.Rows)-1]
		saved.Values = t.valuesOf(row.Cells[:len(cells)], saved.Cells)
	}

	isWordChar := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return all.Where(func(i int) bool {
		all.Columns[i].Title = strings.TrimSpace(all.Columns[i].Title)
		hasWords := func(r document.Row) bool { return strings.ContainsFunc(r.Cells[i], isWordChar) }
		return all.Columns[i].Title != "" || slices.ContainsFunc(all.Rows, hasWords)
	})
}

// valuesOf returns the [tabular.Column.Value] of each cell.
func (t *Table) valuesOf(cells []Cell, texts []string) []any {
	values := make([]any, len(texts))
	for i, cell := range cells {
		cell.IsUnknown = cell.IsUnknown || t.isUnread(i, &cell)
		values[i] = t.Columns[i].Value(&cell, texts[i])
	}
	return values
}

// withoutBars drops Unicode's block elements, of which sparklines and bars consist.
func withoutBars(r rune) rune {
	if r >= '\u2580' && r <= '\u259f' {
		return -1
	}
	return r
}
