package table

import (
	"slices"
	"strings"

	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// arrange returns the grid for some rows. While the list follows, that is the last grid with more room for wider cells.
func (t *Table) arrange(f contract.Frame, v View) grid {
	for _, r := range v.Rows {
		t.widenFor(r.Record)
	}

	g := grid{key: t.keyRoom(f), kind: t.shape.typeWidth(), columns: t.Columns()}
	g.hasValue = len(t.Chosen) > 0 || !slices.ContainsFunc(g.columns, func(c *Column) bool { return c.Path != CausePath })
	g.of = gridKey{width: f.Width, field: t.Field, order: t.shape.order, isRaw: t.IsRaw, hasValue: g.hasValue}
	t.addOptionalColumns(&g, f, v)
	g.offset = max(t.offsetWidth, len("offset"))
	for _, r := range v.Rows {
		if r.State != "" {
			g.transaction = max(g.transaction, len(r.State), len(stateTitle))
		}
		if !f.Narrow() {
			g.time = max(g.time, len("15:04:05.000"), len(f.Moment(r.At())))
		}
	}

	if v.Follows && t.grid.of == g.of && len(t.grid.columns) > 0 {
		g = t.grid.grown(g)
	} else {
		position := partitionWidth + g.offset + 2*columnGap
		if room := g.room(); t.wantedWidth(f, room+position) > room || (g.topic > 0 && !f.Wide()) {
			g.offset = 0
		}
		g.fit(g.room(), min(t.Field, len(g.columns)))
	}
	if !g.hasValue {
		g.key += min(max(t.keyWidth-g.key, 0), max(g.free(), 0))
	}
	t.grid = g
	return g
}

// addOptionalColumns adds the topics of several, the waits and the groups of their matches, and the sizes if the user looks at them.
func (t *Table) addOptionalColumns(g *grid, f contract.Frame, v View) {
	if v.wantsPending(f) {
		for _, r := range v.Rows {
			t.pendingWidth = max(t.pendingWidth, ui.Width(r.Pending.Group+r.Pending.Others))
		}
		g.pending = max(min(t.pendingWidth, f.Width/5), len(pendingTitle))
	}
	if v.HasTopics {
		g.topic = max(min(t.topicWidth, f.Width/4), len("topic"))
	}
	if g.of.hasWaits = v.HasTopics && v.Searched != "" && f.Wide(); g.of.hasWaits {
		g.wait = len("+999 ms")
	}
	if g.of.hasSizes = t.ShowsSizes || strings.Contains(v.Searched, filter.SizeVariable); g.of.hasSizes {
		g.size = len("999.9 kB")
	}
}

// narrowRoom returns the room for the columns in a terminal of 80 cells.
func (t *Table) narrowRoom() int {
	narrow := contract.Frame{Width: 80 - ui.Border}
	return narrow.Width - 1 - t.keyRoom(narrow) - columnGap - len("15:04:05.000") - columnGap
}

// keyRoom returns the width that the keys get before the fields. A number gets all that it needs.
func (t *Table) keyRoom(f contract.Frame) int {
	return max(min(t.keyWidth, mostKey(f)), t.numericKeyWidth, len(t.shape.ownTitle("key", "record")))
}

// wantedWidth returns the width that is more useful than partitions and offsets.
func (t *Table) wantedWidth(f contract.Frame, room int) int {
	columns := t.Columns()
	if len(columns) == 0 && !t.IsRaw && !f.Wide() {
		return t.lineWidth
	}
	width := 0
	for _, c := range columns {
		if !c.isMinor {
			width += c.neededWidth(room) + columnGap
		}
	}
	return width
}

// A column of more than mostColumn cells may be cut to cutColumn.
const mostColumn, cutColumn = 24, 20

// mostKey returns the greatest width of the keys.
func mostKey(f contract.Frame) int {
	if f.Wide() {
		return 24
	}
	return 14
}
