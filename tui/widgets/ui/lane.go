package ui

import (
	"slices"
	"time"

	"kdrill/themes"
)

// Lane is a row of cells on a time axis. Each has one glyph.
type Lane []Span

// NewLane returns a lane whose cells all have one look.
func NewLane(cells int, usual Span) Lane { return slices.Repeat(Lane{usual}, cells) }

// CellOf returns the position of a time on an axis of even steps. It is between 0 and cells, which is the end of the axis.
func CellOf(at, from, to time.Time, cells int) int {
	whole := max(to.Sub(from), 1)
	return max(0, min(int(float64(at.Sub(from))/float64(whole)*float64(cells)), cells))
}

// Paint changes the cells from one position up to another, but at least the nearest cell: even a short state must be visible.
func (l Lane) Paint(from, to int, look Span) {
	from = min(from, len(l)-1)
	for x := from; x < min(max(to, from+1), len(l)); x++ {
		l[x] = look
	}
}

// Write puts an ASCII text over the cells from a position on.
func (l Lane) Write(from int, role themes.Role, text string) {
	for i := range min(len(text), len(l)-from) {
		l[from+i] = Span{Role: role, Text: text[i : i+1]}
	}
}

// Line joins the cells.
func (l Lane) Line() (line Line) {
	var text []byte
	for i, cell := range l {
		text = append(text, cell.Text...)
		if i == len(l)-1 || l[i+1].Role != cell.Role {
			cell.Text = string(text)
			line = append(line, cell)
			text = text[:0]
		}
	}
	return line
}

// Legend joins the entries whose first span occurs in a lane.
func Legend(lanes []Lane, entries ...Line) (legend Line) {
	for _, entry := range entries {
		if slices.ContainsFunc(lanes, func(l Lane) bool { return slices.Contains(l, entry[0]) }) {
			legend = append(legend.Gap(2*min(len(legend), 1)), entry...)
		}
	}
	return legend
}
