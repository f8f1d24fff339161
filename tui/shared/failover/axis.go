package failover

import (
	"cmp"
	"math"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// axis has the time since a fault that each cell stands for. It leaves out a long calm before a further fault or a recovery.
type axis struct {
	cells  []period // the cells of the gap are empty
	labels []byte
	now    time.Duration
	cursor int // a cell, or -1
}

type period struct{ from, to time.Duration }

const (
	cellsBefore = 4 // show the time before the fault
	gapCells    = 3
	labelCells  = 9
	minAxis     = cellsBefore + labelCells
)

// roundTimes are the lengths of an axis, and the distances of its labels.
var roundTimes = func() (all []time.Duration) {
	for _, seconds := range []float64{0.5, 1, 2, 3, 5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 240, 300, 600, 900, 1200, 1800, 3600} {
		all = append(all, time.Duration(seconds*float64(time.Second)))
	}
	return all
}()

func roundUp(d time.Duration) time.Duration {
	for _, round := range roundTimes {
		if round >= d {
			return round
		}
	}
	return d.Truncate(time.Hour) + time.Hour
}

// newAxis returns an axis that is long enough for the trouble in lanes, except for the absence of the nodes themselves.
func newAxis(s *Story, lanes []lane, now time.Duration, width int) axis {
	a := axis{now: now, cursor: -1, labels: []byte(ui.Spaces(width))}
	scenes := joinScenes(scenesOf(s, lanes, now), max((width-cellsBefore)/(labelCells+gapCells), 1))
	const leastCells = labelCells - 2
	var all time.Duration
	for _, one := range scenes {
		all += one.roundLength()
	}
	perCell := all / time.Duration(width-cellsBefore-(len(scenes)-1)*(gapCells+leastCells)) // one scale, so that widths can be compared
	for i := range time.Duration(cellsBefore) {
		a.cells = append(a.cells, period{(i - cellsBefore) * perCell, (i + 1 - cellsBefore) * perCell})
	}
	for i, one := range scenes {
		cells := max(int(one.roundLength()/perCell), leastCells)
		if i > 0 {
			a.cells = append(a.cells, make([]period, gapCells)...)
		}
		if left := width - len(a.cells) - (len(scenes)-1-i)*(gapCells+leastCells); i == len(scenes)-1 || cells > left {
			cells = left
		}
		a.add(one.from, perCell, cells)
	}
	return a
}

func (p period) roundLength() time.Duration { return roundUp((p.to - p.from) * 11 / 10) }

// scenesOf returns the times that the axis must show without a gap: each fault, each return and each trouble.
func scenesOf(s *Story, lanes []lane, now time.Duration) (all []period) {
	const usualFailover, catchUp = 2 * time.Second, 8 * time.Second
	add := func(from, to time.Duration) {
		all = append(all, period{max(from, 0).Truncate(time.Second), max(to, 1)})
	}
	add(0, usualFailover)
	for i := 0; s != nil && i < len(s.Faults); i++ {
		for n := range s.Faults[i].Targets {
			t := &s.Faults[i].Targets[n]
			at, end := s.since(t.Event.At), now
			if !t.IsOpen() {
				end = s.since(t.End.At)
			}

			add(at, at+usualFailover)
			if start := s.Spans.Of(t.Node()).In(failure.CatchingUp).During(t.Event.At, time.Time{}); len(start) > 0 && t.End.Next == nil {
				add(s.since(start[0].Begin()), max(s.since(start[0].Begin()), end))
			}
			if t.Group != "" { // with the time in which the lag shrinks
				add(at, min(now, end+catchUp))
			}
		}
	}
	for i := range lanes {
		lanes[i].eachTrouble(now, add)
	}
	return all
}

// eachTrouble visits the times of a lane that the axis must show.
func (l *lane) eachTrouble(now time.Duration, visit func(from, to time.Duration)) {
	for _, part := range l.parts {
		if end := min(part.to, max(now, part.from)); part.look != nothing && !l.isOfNodes {
			visit(part.from, min(end+l.aftermath, max(end, now)))
		}
	}
}

// joinScenes joins scenes that are close to each other, until at most some remain.
func joinScenes(all []period, most int) []period {
	slices.SortStableFunc(all, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	const withoutGap = 40 * time.Second // a failover is still a few cells wide
	joined := all[:1]
	for _, next := range all[1:] {
		last := &joined[len(joined)-1]
		isFar := next.from > last.from+2*last.roundLength() && next.from > withoutGap
		if isFar && len(joined) < most {
			joined = append(joined, next)
			continue
		}
		last.to = max(last.to, next.to)
	}
	return joined
}

// add appends cells for a time, with their labels.
func (a *axis) add(from, perCell time.Duration, cells int) {
	first := len(a.cells)
	length := perCell * time.Duration(cells)
	for i := range time.Duration(cells) {
		a.cells = append(a.cells, period{from + i*perCell, from + (i+1)*perCell})
	}
	for at := time.Duration(0); at < length; at += roundUp(labelCells * perCell) {
		label := human.ExactSeconds(from + at)
		if from+at >= 5*time.Minute {
			label = human.Age(from + at)
		}
		if cell := int(at / perCell); cell+len(label) <= cells {
			copy(a.labels[first+cell:], label)
		}
	}
}

// cellOf returns the cell of a time, or the nearest one.
func (a axis) cellOf(at time.Duration) int {
	for i, cell := range a.cells {
		if at < cell.to {
			return i
		}
	}
	return len(a.cells) - 1
}

// paint changes the cells that a period touches.
func (a axis) paint(cells ui.Lane, p period, look ui.Span) {
	for i, cell := range a.cells {
		if p.from < cell.to && p.to > cell.from {
			cells[i] = look
		}
	}
}

// draw returns the cells of a lane.
func (a axis) draw(l lane) ui.Lane {
	cells := ui.NewLane(len(a.cells), l.usual)
	if l.usual == (ui.Span{}) {
		cells = a.drawColumns(l)
	}
	for _, part := range slices.Backward(l.parts) { // earlier parts cover later ones
		a.paint(cells, part.period, part.look)
	}

	for i, cell := range a.cells {
		if isGap := cell == (period{}); isGap || cell.from > a.now {
			cells[i] = nothing
		}
	}
	if a.cursor >= 0 {
		cells[a.cursor] = ui.Span{Role: themes.Flash, Text: themes.Upright}
	}
	return cells
}

// drawColumns gives each cell the value of its time. Every value above zero has two steps, because one looks like zero.
func (a axis) drawColumns(l lane) ui.Lane {
	levels := []rune(themes.Levels)
	values := a.means(l.columns)
	full := cmp.Or(l.full, max(slices.Max(values), 1))
	cells := ui.NewLane(len(a.cells), nothing)
	for x, value := range values {
		if steps := max(int(math.Ceil(value/full*float64(len(levels)))), 2); value > 0 {
			cells[x] = ui.Span{Role: themes.Dim, Text: string(levels[min(steps, len(levels))-1])}
		} else if value == 0 {
			cells[x] = zero
		}
	}
	return cells
}

// means returns the mean of the columns in each cell, or -1 if they cover less than a third of it.
func (a axis) means(columns []column) []float64 {
	values := slices.Repeat([]float64{-1}, len(a.cells))
	for x, cell := range a.cells {
		if cell == (period{}) {
			continue
		}
		for len(columns) > 0 && columns[0].to <= cell.from {
			columns = columns[1:]
		}

		var sum, covered float64
		for i := 0; i < len(columns) && columns[i].from < cell.to; i++ {
			shared := float64(min(columns[i].to, cell.to) - max(columns[i].from, cell.from))
			sum += columns[i].value * shared
			covered += shared
		}
		if 3*covered >= float64(cell.to-cell.from) {
			values[x] = sum / covered
		}
	}
	return values
}
