package failover

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// Chart draws faults: first their headlines, their clients and the present state, and then on one time axis the nodes, the writes and the
// clients that have waited. The Overview, the reports and the result of a measurement all use it.
type Chart struct {
	Names   *ui.Names // may be nil
	Story   *Story    // nil if partitions fail without a known fault
	States  *States
	Answers []impact.Impact
	Traffic []traffic.Sample
	Now     time.Time

	Selected string // the id of an answer or of the states

	// Warning is about lost records, and always gets a line. Meaning describes the present state.
	Warning, Meaning ui.Line

	late *Late // see [Chart.WithLate]
}

const resultGap = 2

// budget has the lines that are still free.
type budget int

// take reserves up to n lines, and returns their number.
func (b *budget) take(n int) int {
	n = max(min(n, int(*b)), 0)
	*b -= budget(n)
	return n
}

// Lines draws the chart in at most height lines. The most important part takes its lines first.
func (c *Chart) Lines(width, height int) []ui.Line {
	now := max(c.Now.Sub(c.States.begin), 1)
	free, clients := budget(height), c.clientLanes()
	nodes, second := c.nodesLanes(), c.clientsLine()

	answers := free.take(min(len(c.Answers), 1))
	warning := free.take(min(len(c.Warning), 1))
	writes := free.take(1)
	answers += free.take(min(len(c.Answers), 2) - answers)
	meaning := free.take(min(len(c.Meaning), 1))
	nodes = nodes[:free.take(len(nodes))]
	scale := free.take(1)
	secondLine := free.take(min(len(second), 1))
	waiting := free.take(min(len(clients), 1))
	answers += free.take(len(c.Answers) - answers)
	warning += free.take(min(len(c.Warning), len(c.Warning.Wrap(width))-1))
	meaning += free.take(min(len(c.Meaning), len(c.Meaning.Wrap(width))-1))
	waiting += free.take(len(clients) - waiting)
	gap := free.take(min(answers+meaning, 1))

	writesLanes := []lane{c.writesLane(now)}[:writes]
	axis := c.drawLanes(slices.Concat(nodes, writesLanes, clients[:waiting]), now, width)
	return slices.Concat(
		c.answerLines(answers, width), Shorten(c.Names, second, width, secondLine),
		Shorten(c.Names, c.Warning, width, warning), Shorten(c.Names, c.Meaning, width, meaning),
		make([]ui.Line, gap), axis[:len(axis)-1+scale],
	)
}

// Shorten wraps sentences into some lines. It leaves out the last ones that do not fit.
func Shorten(names *ui.Names, text ui.Line, width, lines int) []ui.Line {
	if lines == 0 {
		return nil
	}
	if all := names.Fit(text, width*lines).Wrap(width); len(all) <= lines {
		return all
	}
	if last := len(text) - 1; last >= 0 { // half a sentence is a puzzle
		shorter := slices.Clone(text)
		shorter[last].Text = human.WithoutLastSentence(text[last].Text)
		if shorter[last].Text != "" {
			return Shorten(names, shorter, width, lines)
		}
		if strings.HasSuffix(strings.TrimSpace(text[:last].String()), ".") {
			return Shorten(names, text[:last], width, lines)
		}
	}
	return names.WrapInto(text, width, lines)
}

// shown returns the time of the shown step, or else the present.
func (c *Chart) shown() time.Time {
	if c.Story != nil && c.Story.Cursor != nil {
		return c.Story.Cursor.Settled
	}
	return c.Now
}

// writesLane has the traffic, covered by the times in which partitions failed.
func (c *Chart) writesLane(now time.Duration) lane {
	l := lane{usual: works}
	switch begin := c.States.begin; {
	case c.late != nil:
		l = append(c.late.trafficLanes(c.Traffic, begin, c.Now), lane{usual: nothing})[0]
	case len(c.Traffic) > 0 && !c.Traffic[0].At.After(c.Now): // otherwise the fault is older than the console
		var stills []period
		if c.Story != nil {
			stills = standstills(c.States.stopped, c.Story.Faults[c.Story.Shown()].Partitions, begin)
		}
		l = append(trafficLanes(c.Traffic, stills, begin, c.shown(), standstills(c.States.stopped, 1, begin)...), l)[0]
		if !l.hasDip || c.Story != nil && !c.Story.IsOpen() { // the cards have the rate
			l.result = nil
		}
	}

	l.name, l.isSelected = cmp.Or(l.name, "writes"), c.Selected != "" && c.Selected == c.States.OpenID()
	l.aftermath = returnOfTraffic
	c.States.addTo(&l, now, c.shown())
	if c.Story != nil {
		c.Story.addUnseen(&l)
	}
	return l
}

// nodesLanes has the lane of the faulty nodes, if they are known.
func (c *Chart) nodesLanes() []lane {
	switch {
	case c.Story != nil:
		l := c.Story.nodesLane()
		if label := c.Story.Impacts[c.Story.Shown()].Course(c.Now).Label; label != "" && c.Story.Cursor == nil {
			l.result = append(plain(themes.Warn, label), plain(themes.Warn, strings.TrimPrefix(label, "session "))...)
		}
		return []lane{l}
	case c.late != nil && len(c.late.Departures) > 0:
		return []lane{c.late.brokersLane(c.States.begin)}
	}
	return nil
}

// drawLanes arranges the lanes in three columns: their names, the time axis, and their results. The last line is the scale.
func (c *Chart) drawLanes(lanes []lane, now time.Duration, width int) (lines []ui.Line) {
	const minName, minResult, maxResult = len("written    "), len("cannot read for 10.0 s"), 44
	nameWidth := minName
	for _, l := range lanes {
		nameWidth = max(nameWidth, min(ui.Width(l.name)+resultGap, width/4))
	}
	names := ui.AmongRows(c.Names, lanes, func(l lane) string { return l.name })
	resultWidth := min(max(width/4, minResult), maxResult, width/3)
	a := c.axis(lanes, now, max(width-nameWidth-resultWidth-resultGap, minAxis))

	for _, l := range lanes {
		cells := a.draw(l)
		if l.isOfNodes {
			c.Story.writeMarks(cells, a)
		}

		role := themes.Text
		if l.isSelected {
			role = themes.Flash
		}
		name := ui.Styled(role, ui.Fit(names.Label(l.name, nameWidth-1), nameWidth-1, false)).Gap(1)
		lines = append(lines, slices.Concat(name, cells.Line().Gap(resultGap), ui.FirstFitting(resultWidth, append(l.result, nil)...)))
	}
	return append(lines, ui.Line{}.Gap(nameWidth).Add(themes.Faint, string(a.labels)))
}

func (c *Chart) axis(lanes []lane, now time.Duration, width int) axis {
	if c.late != nil {
		return c.late.axis(c.States.begin, now, width)
	}
	a := newAxis(c.Story, lanes, now, width)
	if c.Story != nil && c.Story.Cursor != nil {
		a.cursor = a.cellOf(c.Story.Cursor.At.Sub(c.States.begin))
	}
	return a
}
