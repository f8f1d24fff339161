package ui

import (
	"slices"

	"kdrill/internal/tabular"
)

// widest returns the width of the widest cell in each column.
func widest(rows []Row, columns int) []int {
	widths := make([]int, columns)
	for _, r := range rows {
		for i := range widths {
			widths[i] = max(widths[i], Width(r.Cells[i].Text))
		}
		if r.Lead != "" {
			widths[0] = max(widths[0], Width(r.Lead)+Width(r.Cells[0].Text))
		}
	}
	return widths
}

// widen updates the widest cells for some changed rows. It returns false if a widest cell became narrower, so that all rows have to be
// measured.
func (t *Table) widen(rows []Row, changed []int) bool {
	if len(t.widest) != len(t.Columns) {
		return false
	}
	for _, i := range changed {
		if len(t.rows[i].Cells) != len(rows[i].Cells) || rows[i].Lead != "" {
			return false
		}
		for column := range t.widest {
			old, now := t.rows[i].Cells[column].Text, rows[i].Cells[column].Text
			if old == now {
				continue
			}
			width := Width(now)
			if width < t.widest[column] && Width(old) == t.widest[column] {
				return false
			}
			t.widest[column] = max(t.widest[column], width)
		}
	}
	return true
}

// measure computes the width that each column needs. An optional column without values needs none.
func (t *Table) measure() {
	t.widths, t.whole = make([]int, len(t.Columns)), make([]int, len(t.Columns))
	for i, c := range t.Columns {
		if t.widest[i] == 0 && c.Priority > 0 {
			continue
		}
		t.widths[i] = max(t.widest[i], c.Min, Width(t.title(i)))
		t.whole[i] = t.widths[i]
		if c.Max > 0 {
			t.widths[i] = min(t.widths[i], max(c.Max, Width(t.title(i))))
		}
	}
}

// spacing has the widths of the columns, the cells between two of them, and the names in view in each.
type spacing struct {
	widths []int
	gap    int
	names  []*Names
}

// spread moves free room from the filling column into all gaps, so that a name is not far from its values. The column keeps room for
// longer texts, so that they move nothing.
func (t *Table) spread(columns spacing) spacing {
	widths := columns.widths
	const leastKept, keptStep, mostAdded = 40, 20, 8
	fill := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Fill })
	if fill < 0 || t.total(widths[fill+1:]) == 0 {
		return columns
	}
	gaps := -1
	for _, width := range widths {
		gaps += min(width, 1)
	}
	kept := max(leastKept, (t.whole[fill]/keptStep+1)*keptStep)
	limit := widths[fill]
	if c := &t.Columns[fill]; c.Kind == tabular.Verdict && c.Max > 0 { // a few words need no more, and the rest stays free at the right
		kept = max(c.Max, t.whole[fill])
		limit = kept
	}
	added := min(max(widths[fill]-kept, 0)/max(gaps, 1), mostAdded)
	widths[fill] = min(widths[fill]-added*gaps, limit)
	columns.gap += added
	return columns
}
