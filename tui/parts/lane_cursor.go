package parts

import (
	"kdrill/themes"
	"kdrill/tui/ui"
)

// cursorGlyph draws the cursor, so that it can also be seen without colours.
const cursorGlyph = "|"

// cursor returns the column of the cursor, -1 without one.
func (l Lanes) cursor(chart int) int {
	if l.At.IsZero() {
		return -1
	}
	return min(l.cell(l.At, chart), chart-1)
}

// title returns the first part of the axis: the title, or the time of the cursor.
func (l Lanes) title(start int) ui.Line {
	if l.At.IsZero() {
		return ui.Line{}.Gap(1).Dim(ui.Fit(l.Title, start-2, false))
	}
	return ui.Line{}.Gap(1).Add(themes.Cursor, cursorGlyph).Strong(" " + ui.Fit(l.Clock(l.At), start-4, false))
}

// drawCursor draws the cursor over a lane. It hides neither a mark nor a state that has only this cell.
func (l Lanes) drawCursor(cells []stroke) {
	x := l.cursor(len(cells))
	if x < 0 {
		return
	}
	c := cells[x]
	isMark := c.dots == c.letter
	if !isMark && (x > 0 && cells[x-1] == c || x+1 < len(cells) && cells[x+1] == c) {
		c.dots, c.letter = cursorGlyph, cursorGlyph
	}
	c.role = themes.Cursor
	cells[x] = c
}
