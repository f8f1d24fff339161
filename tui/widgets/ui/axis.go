package ui

import (
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
	"kdrill/themes"
)

// Axis is the line of times and marks below a [Chart]. A label never covers one that was added before it.
type Axis struct {
	From, To time.Time
	Cells    int

	labels []axisLabel
}

type axisLabel struct {
	column int
	Span
}

// Mark adds the first text that has room. It begins in the column of its time, but a short one moves left at the end of the axis.
// One that ends with a pointer ends in that column. It reports whether a text had room.
func (a *Axis) Mark(at time.Time, role themes.Role, texts ...string) bool {
	const short, minGap = len("15:04"), 3 // closer labels would read as one
	if at.Before(a.From) || at.After(a.To) {
		return false
	}
	for _, text := range texts {
		width := Width(text)
		column := min(CellOf(at, a.From, a.To, a.Cells), a.Cells-1)
		if width <= short {
			column = max(min(column, a.Cells-width), 0)
		} else if strings.HasSuffix(text, themes.Pointer) {
			column -= width - 1
		}
		touches := func(l axisLabel) bool {
			return column < l.column+Width(l.Text)+minGap && l.column < column+width+minGap
		}
		if column >= 0 && column+width <= a.Cells && !slices.ContainsFunc(a.labels, touches) {
			a.labels = append(a.labels, axisLabel{column, Span{Role: role, Text: text}})
			return true
		}
	}
	return false
}

var axisSteps = []time.Duration{
	5 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute,
	30 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
}

// step returns the shortest time between labels that leaves room for each.
func (a *Axis) step(least time.Duration) time.Duration {
	const cellsOfLabel = 12
	for _, step := range axisSteps {
		if step >= least && int(a.To.Sub(a.From)/step)*cellsOfLabel <= a.Cells {
			return step
		}
	}
	return 24 * time.Hour
}

// AddAges adds labels such as "-30s", which stay in place while the chart moves.
func (a *Axis) AddAges(role themes.Role) {
	length := a.To.Sub(a.From)
	a.Mark(a.To, role, "now")
	a.Mark(a.From, role, "-"+human.SteadyAge(length))
	step := a.step(0)
	if length > time.Minute {
		step = a.step(time.Minute)
	}
	for age := step; age < length; age += step {
		a.Mark(a.To.Add(-age), role, "-"+human.SteadyAge(age))
	}
}

// AddTimes adds times of day, in the time zone of From.
func (a *Axis) AddTimes(role themes.Role) {
	a.Mark(a.To, role, "now")
	step := a.step(time.Minute)
	for at := a.From.Truncate(step); at.Before(a.To.Add(-step / 2)); at = at.Add(step) {
		a.Mark(at, role, at.Format("15:04"))
	}
}

// Line joins the labels.
func (a *Axis) Line() (line Line) {
	slices.SortFunc(a.labels, func(x, y axisLabel) int { return x.column - y.column })
	for _, l := range a.labels {
		line = append(line.Gap(l.column-line.Width()), l.Span)
	}
	return line
}
