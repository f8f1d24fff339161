package records

import "slices"

// gridKey has what must stay the same for a grid to keep its widths.
type gridKey struct {
	width, field, order int
	isRaw, hasValue     bool
	hasSizes, hasWaits  bool
}

func withGap(width int) int {
	if width == 0 {
		return 0
	}
	return width + columnGap
}

// room returns the width for the fields, each with the gap after it.
func (g *grid) room() int {
	room := g.of.width - 1 - withGap(g.time) - withGap(g.key) - withGap(g.kind) - withGap(g.transaction)
	room -= withGap(g.topic) + withGap(g.size) + withGap(g.wait) + withGap(g.pending)
	if g.offset > 0 {
		room -= partitionWidth + g.offset + 2*columnGap
	}
	return room
}

// free returns the room that no field has. It is negative if they do not fit.
func (g *grid) free() int {
	free := g.room()
	for _, width := range g.widths {
		free -= width + columnGap
	}
	return free
}

// grown returns the grid with room for the cells of new records. wanted has all fields, and the widths of the columns before them.
//
// Numbers get their room first, if necessary from the last columns. Texts and further fields get what is free. No column is narrowed,
// except a long text at the end of the line: that moves nothing, and it would otherwise keep all room for good.
func (g grid) grown(wanted grid) grid {
	g.widths = slices.Clone(g.widths)
	g.time = max(g.time, wanted.time)
	g.key = max(g.key, wanted.key)
	g.topic = max(g.topic, wanted.topic)
	g.pending = max(g.pending, wanted.pending)
	g.kind = max(g.kind, wanted.kind)
	g.transaction = max(g.transaction, wanted.transaction)
	if g.offset > 0 {
		g.offset = max(g.offset, wanted.offset)
	}

	for i, c := range g.columns {
		g.widths[i] = max(g.widths[i], c.whole+c.fraction)
	}
	for g.free()+g.spareAtEnd() < 0 && len(g.columns) > 1 {
		g.columns = g.columns[:len(g.columns)-1]
		g.widths = g.widths[:len(g.columns)]
	}

	last := len(g.columns) - 1
	for i, c := range g.columns[:last] {
		g.widen(i, c.leastWidth(), g.free()+g.spareAtEnd())
	}
	g.widths[last] -= min(max(-g.free(), 0), g.spareAtEnd())
	for i, c := range g.columns {
		g.widen(i, c.width(), g.free())
	}

	for _, c := range wanted.columns[slices.Index(wanted.columns, g.columns[last])+1:] {
		if c.leastWidth()+columnGap > g.free() {
			break
		}
		g.widths = append(g.widths, min(c.width(), g.free()-columnGap))
		g.columns = append(slices.Clip(g.columns), c)
	}
	g.hidden = len(wanted.columns) - len(g.columns)
	return g
}

func (g *grid) widen(column, wanted, room int) {
	g.widths[column] += max(min(wanted-g.widths[column], room), 0)
}

// spareAtEnd returns the room that the last column has beyond its least width.
func (g *grid) spareAtEnd() int {
	last := len(g.columns) - 1
	return max(g.widths[last]-g.columns[last].leastWidth(), 0)
}
