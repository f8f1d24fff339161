package table

import (
	"slices"

	"kdrill/tui/screens/records/entry"
)

// grid has the widths of the list's columns in one frame, 0 for those without room.
type grid struct {
	of                gridKey
	offset, time, key int
	topic, size, wait int // wait is the time since the previous match
	kind, transaction int // the type of the value, and the word for an uncommitted or lost record
	pending           int // the groups that have not reached a match
	columns           []*Column
	widths            []int
	hidden            int  // fields without room
	hasValue          bool // the whole value follows the fields
}

const (
	columnGap      = entry.ColumnGap
	partitionWidth = 3
)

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

// neededWidth returns the width that a column takes before the next one gets any. A message may take most of the room.
func (c *Column) neededWidth(room int) int {
	if c.hasMessages && !c.isMinor {
		return min(c.width(), max(room*3/4, mostColumn))
	}
	return c.leastWidth()
}

func leastWidth(columns []*Column) (width int) {
	for _, c := range columns {
		width += c.leastWidth() + columnGap
	}
	return width
}

// fit keeps the columns that have room, including the selected one. Long texts get the remaining room before minor columns do.
func (g *grid) fit(room, selected int) {
	first := 0
	for first < selected-1 && leastWidth(g.columns[first:selected]) > room {
		first++
	}
	end := max(min(first+1, len(g.columns)), selected)
	needed := 0
	whole := 0
	for i := first; i < len(g.columns); i++ {
		c := g.columns[i]
		if c.isMinor {
			needed = whole
		}
		if i >= end && needed+c.leastWidth()+columnGap > room {
			break
		}
		end = max(end, i+1)
		needed += c.neededWidth(room) + columnGap
		whole += c.leastWidth() + columnGap
		if !c.isMinor {
			whole += c.width() - c.leastWidth()
		}
	}
	g.hidden = len(g.columns) - (end - first)
	g.columns = g.columns[first:end]
	g.share(room - leastWidth(g.columns))
}

// share sets the widths. The spare room goes to messages first, then to other long texts.
func (g *grid) share(spare int) {
	if g.hasValue {
		spare /= 2
	}
	g.widths = make([]int, len(g.columns))
	for _, forMessages := range []bool{true, false} {
		for i, c := range g.columns {
			if c.hasMessages == forMessages {
				extra := max(0, min(c.width()-c.leastWidth(), spare))
				spare -= extra
				g.widths[i] = c.leastWidth() + extra
			}
		}
	}
}
