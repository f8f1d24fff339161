package ui

import (
	"cmp"
	"slices"
	"strings"
)

// Slot is a part of a layout. Its sizes are lines in [Rows], and cells in [Columns].
type Slot struct {
	Least  int // with less room, it is left out
	Wanted int // the size that shows all its content
	Grow   int // its share of the room that no slot wants
	Rank   int // slots with a lower rank get their room first
	Draw   func(Area) string
}

// Share returns the sizes of slots, 0 for those without room. If any slot has room, they add up to total.
func Share(total int, slots ...Slot) []int {
	sizes := make([]int, len(slots))
	order := make([]int, len(slots))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(slots[a].Rank, slots[b].Rank) })
	var shown []int
	for _, i := range order {
		if least := max(slots[i].Least, 1); slots[i].Draw != nil && (least <= total || len(shown) == 0) {
			sizes[i] = min(least, total)
			total -= sizes[i]
			shown = append(shown, i)
		}
	}
	shares := 0
	for _, i := range shown {
		more := max(0, min(slots[i].Wanted-sizes[i], total))
		sizes[i] += more
		total -= more
		shares += slots[i].Grow
	}
	for _, i := range shown {
		if grow := slots[i].Grow; grow > 0 {
			more := total * grow / shares
			sizes[i] += more
			total -= more
			shares -= grow
		}
	}
	if len(shown) > 0 {
		sizes[slices.Max(shown)] += total
	}
	return sizes
}

// Rows draws slots from top to bottom. It ignores those without Draw.
func Rows(a Area, slots ...Slot) string {
	var drawn []string
	for i, height := range Share(a.Height, slots...) {
		if height > 0 {
			drawn = append(drawn, slots[i].draw(a.Sized(a.Width, height)))
		}
	}
	return strings.Join(drawn, "\n")
}

// Columns draws slots from left to right. It ignores those without Draw.
func Columns(a Area, slots ...Slot) string {
	var drawn []string
	size := 0
	for i, width := range Share(a.Width, slots...) {
		if width > 0 {
			drawn = append(drawn, slots[i].draw(a.Sized(width, a.Height)))
			size += len(drawn[len(drawn)-1])
		}
	}
	var b strings.Builder
	b.Grow(size)
	for y := range a.Height {
		if y > 0 {
			b.WriteByte('\n')
		}
		for i := range drawn {
			var line string
			line, drawn[i], _ = strings.Cut(drawn[i], "\n")
			b.WriteString(line)
		}
	}
	return b.String()
}

// Focus finds the slot of the focused pane while a screen is drawn. So any layout can be enlarged without knowing it.
type Focus struct {
	isSeen bool // since the last slot began
	// Draw draws the innermost slot around that pane. It stays nil if there is none.
	Draw func(Area) string
}

func (s Slot) draw(a Area) string {
	if a.Focus == nil || a.Focus.Draw != nil {
		return s.Draw(a)
	}
	a.Focus.isSeen = false
	drawn := s.Draw(a)
	if a.Focus.isSeen && a.Focus.Draw == nil {
		a.Focus.Draw = s.Draw
	}
	return drawn
}
