package overview

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/ui"
)

// axis has the time since a fault that each cell stands for. It leaves out a long calm before a further fault or a recovery.
type axis struct {
	cells  []period // the cells of the gap are empty
	labels []byte
	now    time.Duration
}

type period struct{ from, to time.Duration }

const (
	cellsBefore = 2 // show the time before the fault
	gapCells    = 3
	labelCells  = 9
)

// roundTimes are the lengths of an axis, and the distances of its labels.
var roundTimes = func() (all []time.Duration) {
	for _, seconds := range []float64{0.5, 1, 2, 3, 5, 10, 15, 20, 30, 60, 120, 300, 600, 1800, 3600} {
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

// scene is a part of the axis without a gap.
type scene struct {
	period
	share int // of the width
}

// newAxis returns an axis that is long enough for the trouble in lanes, except for the absence of the nodes themselves.
func newAxis(s *failover.Story, lanes []lane, now time.Duration, width int) axis {
	a := axis{now: now, labels: []byte(ui.Spaces(width))}
	for range cellsBefore {
		a.cells = append(a.cells, period{-time.Hour - 1, -time.Hour})
	}
	scenes := joinScenes(scenesOf(s, lanes, now), max((width-cellsBefore)/(labelCells+gapCells), 1))
	const leastCells = labelCells - 2
	spare := width - cellsBefore - (len(scenes)-1)*gapCells - len(scenes)*leastCells
	shares := 0
	for _, one := range scenes {
		shares += one.share
	}
	for i, one := range scenes {
		if i > 0 {
			a.cells = append(a.cells, make([]period, gapCells)...)
		}
		more := spare * one.share / shares
		spare -= more
		shares -= one.share
		a.add(one.from, one.length(), leastCells+more)
	}
	return a
}

func (s scene) length() time.Duration { return roundUp((s.to - s.from) * 11 / 10) }

// scenesOf returns the times that the axis must show: each fault, each return and each trouble.
func scenesOf(s *failover.Story, lanes []lane, now time.Duration) (all []scene) {
	const ofFault, ofReturn, usualFailover = 6, 1, 2 * time.Second
	add := func(from, to time.Duration, share int) {
		all = append(all, scene{period{max(from, 0).Truncate(time.Second), to}, share})
	}
	for _, j := range s.Together {
		at := j.Fault.At.Sub(s.Begin)
		add(at, at+usualFailover, ofFault)
		if back := cmp.Or(j.Started, j.Resumed, j.Returned); back > 0 {
			add(at+back, at+max(back, cmp.Or(j.Took(), now-at)), ofReturn)
		}
	}
	for _, l := range lanes {
		for _, part := range l.parts {
			if l.rank != nodeRank {
				add(part.from, part.to, ofReturn)
			}
		}
	}
	return all
}

// joinScenes joins scenes that are close to each other, until at most some remain.
func joinScenes(all []scene, most int) []scene {
	slices.SortFunc(all, func(a, b scene) int { return cmp.Compare(a.from, b.from) })
	joined := all[:1]
	for _, next := range all[1:] {
		last := &joined[len(joined)-1]
		if next.from > last.from+2*last.length() && len(joined) < most {
			joined = append(joined, next)
			continue
		}
		last.to = max(last.to, next.to)
		last.share = max(last.share, next.share)
	}
	return joined
}

// add appends cells for a time, with their labels.
func (a *axis) add(from, length time.Duration, cells int) {
	first := len(a.cells)
	perCell := length / time.Duration(cells)
	for i := range time.Duration(cells) {
		a.cells = append(a.cells, period{from + i*perCell, from + (i+1)*perCell})
	}
	for at := time.Duration(0); at < length; at += roundUp(labelCells * perCell) {
		label := strconv.FormatFloat((from+at).Seconds(), 'f', -1, 64) + " s"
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

// draw draws a lane, whose earlier parts cover later ones. cursor is a cell, or -1.
func (a axis) draw(l lane, cursor int) ui.Line {
	cells := ui.NewLane(len(a.cells), works)
	if l.rank == outageRank { // other partitions may fail in another way
		cells = ui.NewLane(len(a.cells), ui.Span{Text: " "})
	}
	for _, part := range slices.Backward(l.parts) {
		a.paint(cells, part.period, part.look)
	}
	for i, cell := range a.cells {
		if isGap := cell == (period{}); isGap || cell.from > a.now {
			cells[i] = ui.Span{Text: " "}
		}
	}
	if cursor >= 0 {
		cells[cursor] = ui.Span{Role: themes.Flash, Text: themes.Upright}
	}
	return cells.Line()
}
