package ui

import (
	"slices"

	"kdrill/internal/tabular"
)

// minVerdictWidth is the width of a verdict of two words.
const minVerdictWidth = len("commits rarely")

// layout returns the width of each column, 0 for a column that has no room.
//
// Each column first gets its claim. While these are too wide, optional columns are left out, and then the others shrink. What remains
// goes to the cells that are cut, and then to the filling column.
func (t *Table) layout(width int) []int {
	widths := make([]int, len(t.Columns))
	for i := range widths {
		widths[i] = t.claim(i, width)
	}
	for t.total(widths) > width {
		if !t.drop(widths) {
			t.shrink(widths, t.total(widths)-width)
			break
		}
	}

	left := t.restore(widths, width-t.total(widths))
	for i, c := range t.Columns {
		if left > 0 && c.Fill && widths[i] > 0 && !t.Still {
			widths[i] += left
			break
		}
	}
	return widths
}

// claim returns the width that a column gets before any optional one is shown.
func (t *Table) claim(column, width int) int {
	c := &t.Columns[column]
	share := t.widths[column]
	switch {
	case c.Whole:
	case c.Kind == tabular.Name && c.Fill:
		share = width / 2
	case c.Kind == tabular.Name:
		share = width / 3
	case c.Kind == tabular.Verdict && !c.Fill: // a long one would cost the other rows their names
		share = max(width/4, minVerdictWidth)
	case c.Kind != tabular.Verdict && c.Fill:
		share = 0
	}
	return max(min(t.widths[column], max(share, t.least(column))), min(t.needed[column], t.whole[column]))
}

// least returns the width below which a column only shrinks if nothing else can.
func (t *Table) least(column int) int { return max(t.Columns[column].Min, Width(t.title(column))) }

// drop removes the least important column that neither orders nor filters the rows.
// Of equally important ones, it removes the one on the right. If the names yield to that column, it narrows them instead.
func (t *Table) drop(widths []int) bool {
	worst := -1
	for i, c := range t.Columns {
		if widths[i] > 0 && c.IsOptional() && i != t.sort && !t.Compares(i) && (worst < 0 || c.Priority >= t.Columns[worst].Priority) {
			worst = i
		}
	}
	if worst < 0 {
		return false
	}
	const readable = 36 // cells for a name that gives way
	name := t.NameColumn
	if floor := max(readable, t.needed[name]); t.Columns[worst].Priority <= t.Columns[name].Yields && widths[name] > floor {
		widths[name] = floor
	} else {
		widths[worst] = 0
	}
	return true
}

// shrink takes cells from the widest columns, in rounds. Names, values and texts go first, and figures last.
func (t *Table) shrink(widths []int, cells int) {
	downTo := func(width int, spared ...tabular.Kind) func(i int) int {
		return func(i int) int {
			if slices.Contains(spared, t.Columns[i].Kind) {
				return widths[i]
			}
			return max(t.least(i), min(t.whole[i], width))
		}
	}
	floors := []func(i int) int{
		downTo(MinNameWidth, tabular.Verdict, tabular.Figure),
		downTo(minVerdictWidth, tabular.Figure),
		downTo(0, tabular.Verdict, tabular.Figure),
		func(int) int { return 1 },
	}
	for _, floor := range floors {
		for ; cells > 0; cells-- {
			widest := -1
			for i, width := range widths {
				if width > floor(i) && (widest < 0 || width > widths[widest]) {
					widest = i
				}
			}
			if widest < 0 {
				break
			}
			widths[widest]--
		}
	}
}

// restore gives free cells to the columns that are cut, and returns the rest. A verdict comes first if it becomes whole, because
// single cells only help a name.
func (t *Table) restore(widths []int, left int) int {
	turns := []func(c *Column, missing int) bool{
		func(c *Column, missing int) bool { return c.Kind == tabular.Verdict && missing <= left },
		func(c *Column, _ int) bool { return c.Kind == tabular.Name && !c.IsOptional() },
		func(c *Column, _ int) bool { return c.Fill },
		func(*Column, int) bool { return true },
	}
	for _, hasTurn := range turns {
		for i := range widths {
			if missing := t.whole[i] - widths[i]; missing > 0 && widths[i] > 0 && hasTurn(&t.Columns[i], missing) {
				widths[i] += min(left, missing)
				left -= min(left, missing)
			}
		}
	}
	return left
}

func (t *Table) total(widths []int) int {
	n := -gap
	for _, w := range widths {
		if w > 0 {
			n += w + gap
		}
	}
	return max(n, 0)
}
