package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// chart arranges lanes in three columns: their names, the time axis, and their results. It gives its lines to the most important parts.
type chart struct {
	parts.Frame
	lanes            []lane
	selected         string // the id of a lane
	warning, meaning ui.Line

	axis                   axis
	nameWidth, resultWidth int
	cursor                 int // a cell, or -1
	free                   int // lines

	hidden        int  // lanes without room
	hasShortNames bool // of faults, so that the title must have them
}

const resultGap = 2

func newChart(f parts.Frame, begin time.Time, lanes []lane) *chart {
	const minName, minResult, maxResult = len("> refuse writes") + 1, 28, 76
	c := &chart{Frame: f, lanes: lanes, nameWidth: minName, cursor: -1, free: f.Height - ui.Border}
	c.Width -= ui.Margin
	for _, l := range lanes {
		if l.rank != faultRank || l.at == 0 { // the name of a later fault is above the axis
			c.nameWidth = max(c.nameWidth, min(ui.Width(l.name)+1, c.Width/4))
		}
	}
	c.resultWidth = min(max(c.Width*2/5, minResult), maxResult)
	c.axis = newAxis(f.Story, lanes, max(f.Now.Sub(begin), 1), max(c.Width-c.nameWidth-c.resultWidth-resultGap, minAxis))
	if f.Story != nil && f.Story.Cursor != nil {
		c.cursor = c.axis.cellOf(f.Story.Cursor.At.Sub(begin))
	}
	return c
}

// take reserves up to n lines, and returns their number.
func (c *chart) take(n int) int {
	n = max(min(n, c.free), 0)
	c.free -= n
	return n
}

// lines draws the chart. The order of the calls to take is that of the importance.
func (c *chart) lines() []ui.Line {
	warning, meaning := c.warning.Wrap(c.Width), c.meaning.Wrap(c.Width)
	warningLines := c.take(min(len(c.warning), 1))
	meaningLines := 0
	if c.free > 2 {
		meaningLines = c.take(min(len(c.meaning), 1))
	}
	c.fitLanes()
	c.take(len(c.lanes))
	c.takeDetailLines(true)
	labels := c.take(1)
	warningLines += c.take(min(len(c.warning), len(warning)-1))
	meaningLines += c.take(min(len(c.meaning), len(meaning)-1))
	c.splitDetails()
	c.takeDetailLines(false)
	gap := c.take(min(warningLines+meaningLines, 1))
	height := c.takeHeight()

	lines := make([]ui.Line, c.take(1))
	for _, l := range c.lanes {
		lines = append(lines, c.draw(l, height)...)
	}
	if labels > 0 {
		lines = append(lines, ui.Line{}.Gap(c.nameWidth).Add(themes.Faint, string(c.axis.labels)))
	}
	return slices.Concat(lines, make([]ui.Line, gap), firstLines(warning, warningLines), firstLines(meaning, meaningLines))
}

func firstLines(lines []ui.Line, n int) []ui.Line {
	if n > 0 && n < len(lines) {
		lines[n-1] = lines[n-1].Dim(" ~")
	}
	return lines[:min(n, len(lines))]
}

// fitLanes draws all faults in one lane if that is necessary, and then leaves out lanes: by their ranks, and the shorter waits first.
func (c *chart) fitLanes() {
	faults := slices.IndexFunc(append(slices.Clip(c.lanes), lane{rank: stateRank}), func(l lane) bool { return l.rank != faultRank })
	if len(c.lanes) > c.free && faults > 1 {
		c.lanes = append([]lane{joinFaults(c.lanes[:faults])}, c.lanes[faults:]...)
		c.hasShortNames = true
	}
	for len(c.lanes) > max(c.free, 0) {
		least := 0
		for i, l := range c.lanes {
			if cmp.Or(cmp.Compare(l.rank, c.lanes[least].rank), cmp.Compare(c.lanes[least].length(), l.length())) >= 0 {
				least = i
			}
		}
		c.lanes = slices.Delete(c.lanes, least, least+1)
		c.hidden++
	}
}

// takeDetailLines gives lanes a line for their details, unless those fit beside the result. It serves either the lanes with a
// detailRank, or the others.
func (c *chart) takeDetailLines(areRanked bool) {
	lanes := ui.Pointers(c.lanes)
	slices.SortStableFunc(lanes, func(a, b *lane) int { return b.detailRank - a.detailRank })
	for _, l := range lanes {
		switch {
		case len(l.details) == 0, areRanked != (l.detailRank > 0):
		case len(l.details) == 1 && l.result[0].Width()+resultGap+ui.Width(l.details[0]) <= c.resultWidth:
			l.cause = l.details[0]
		case c.take(1) > 0:
			l.below = []string{strings.Join(l.details, "; ")}
		}
	}
}

// splitDetails gives each detail a line of its own where there is room.
func (c *chart) splitDetails() {
	for i := range c.lanes {
		if l := &c.lanes[i]; len(l.below) > 0 && len(l.details)-1 <= c.free {
			c.take(len(l.details) - 1)
			l.below = l.details
		}
	}
}

// takeHeight returns the number of lines that all partitions fill.
func (c *chart) takeHeight() int {
	for height := min(c.Height/5, 3); height > 1; height-- {
		more := 0
		for _, l := range c.lanes {
			more += max(linesFor(l.peak(), c.Counted.PartitionCount(), height)-1, 0)
		}
		if more <= c.free {
			c.take(more)
			return height
		}
	}
	return 1
}

// linesFor returns the lines that a column needs, if a full one has some height.
func linesFor(value, full, height int) int {
	return (value*height + max(full, value, 1) - 1) / max(full, value, 1)
}

// draw returns the lines of a lane. Its name and its result are in the lowest row of its cells.
func (c *chart) draw(l lane, height int) (lines []ui.Line) {
	rows := c.axis.draw(l, height, c.Counted.PartitionCount(), c.cursor)
	for _, row := range rows[:len(rows)-1] {
		lines = append(lines, append(ui.Line{}.Gap(c.nameWidth), row.Line()...))
	}
	line := c.addName(l, rows[len(rows)-1]).Gap(resultGap)
	if len(l.result) > 0 {
		line = append(line, ui.FirstFitting(c.resultWidth, l.result...)...)
	}
	if l.cause != "" && line.Width()+resultGap+ui.Width(l.cause) <= c.Width {
		line = line.Gap(resultGap).Dim(ui.Clean(l.cause))
	}
	lines = append(lines, line)
	for _, text := range l.below {
		indent := max(min(c.Width-c.resultWidth, c.Width-ui.Width(text)), 0)
		lines = append(lines, ui.Line{}.Gap(indent).Dim(ui.Clean(text)))
	}
	return lines
}

// addName returns the name of a lane with its cells. That of a fault ends at its mark.
func (c *chart) addName(l lane, cells ui.Lane) ui.Line {
	switch {
	case l.rank == faultRank:
		mark := c.axis.cellOf(l.at)
		if c.cursor >= 0 {
			mark = min(mark, c.cursor)
		}
		if ui.Width(l.name) >= c.nameWidth+mark {
			l.name = cmp.Or(l.brief, l.name)
			c.hasShortNames = true
		}
		name := ui.Fit(ui.Cut(l.name, c.nameWidth+mark-1, true), c.nameWidth+mark-1, true)
		return append(ui.Styled(themes.Strong, name+" "), cells[mark:].Line()...)
	case l.id != "" && l.id == c.selected:
		return append(ui.Styled(themes.Flash, ui.Fit("> "+l.name, c.nameWidth-1, false)).Gap(1), cells.Line()...)
	}
	return append(ui.Plain(ui.Fit(l.name, c.nameWidth-1, false)+" "), cells.Line()...)
}
