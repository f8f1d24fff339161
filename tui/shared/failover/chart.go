package failover

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// Chart draws faults: first their answers, and then on one time axis the nodes, the states of the partitions, the traffic and the clients.
// The Overview, the reports and the result of a measurement all use it.
type Chart struct {
	Names   *ui.Names // may be nil
	Story   *Story    // nil if partitions fail without a known fault
	States  *States
	Answers []recovery.Fault
	Traffic []traffic.Sample
	Lags    []admin.LagPoint // of the group whose consumer has failed; they replace the traffic
	Now     time.Time

	Readers  []recovery.Reader
	Selected string // the id of an answer or a state

	// Warning is about lost records, and always gets a line. Meaning describes the present state, if there is room.
	Warning, Meaning ui.Line

	late *Late // see [Chart.WithLate]
}

// NewChart returns the chart of some conclusions, without the traffic.
func NewChart(story *Story, states *States, facts *recovery.Conclusions, now time.Time) Chart {
	return Chart{
		Story: story, States: states, Answers: facts.Faults, Now: now,
		Readers: facts.Readers(),
	}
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

// plan has the number of lines for each part of a chart.
type plan struct {
	answers, rests   int
	warning, meaning int
	nodes, scale     int
	states, traffic  int
	clients          int
	groups, readers  int
	gap              int // between the text and the axis

	stateHeight, trafficHeight int // of one lane
	areStatesFolded            bool
}

// Lines draws the chart in at most height lines.
func (c *Chart) Lines(width, height int) []ui.Line {
	free := budget(height)
	p := c.planEssentials(&free)
	answers := arrangeAnswers(c.Names, c.Answers, p.answers, width, c.Selected)
	c.planDetails(&p, &free, width, answers)

	var lines []ui.Line
	for i, first := range answers.first {
		switch later := countLines(answers.rest[i+1:]); {
		case len(answers.rest[i]) > 0 && later < p.rests: // the latest faults first
			lines = append(lines, first, answers.rest[i])
		default:
			lines = append(lines, first)
		}
	}
	lines = slices.Concat(lines, Shorten(c.Names, c.Warning, width, p.warning), c.groupLines(width)[:p.groups])
	lines = append(lines, Shorten(c.Names, c.Meaning, width, p.meaning)...)
	return slices.Concat(lines, make([]ui.Line, p.gap), c.drawLanes(p, width))
}

// planEssentials reserves lines for the parts that every size has. The most important part takes its lines first.
func (c *Chart) planEssentials(free *budget) (p plan) {
	const usualAnswers = 2
	p.answers = free.take(min(len(c.Answers), 1))
	p.warning = free.take(min(len(c.Warning), 1))
	if f := c.faultOfGroups(); f != nil && f.IsAimedAtGroup {
		p.groups = free.take(1)
	}
	p.states = free.take(len(c.stateLanes(true)))
	p.answers += free.take(min(len(c.Answers), usualAnswers) - p.answers)
	if c.Story != nil || c.late != nil && len(c.late.Departures) > 0 {
		p.nodes = free.take(1)
	}
	p.scale = free.take(1)
	if c.Story != nil {
		p.clients = free.take(min(len(c.Story.Waits), 1))
	}
	if len(c.Answers) > usualAnswers {
		p.answers += free.take(1)
	}
	p.traffic = free.take(len(c.trafficLanes()))
	p.answers += free.take(len(c.Answers) - p.answers)
	return p
}

func (c *Chart) planDetails(p *plan, free *budget, width int, answers answerRows) {
	const tallTraffic, widthForStates = 4, 70 // a narrower chart would cut their names
	p.rests = free.take(answers.countLatestSplit())
	p.meaning = free.take(min(len(c.Meaning), 1))
	p.groups += free.take(len(c.groupLines(width)) - p.groups)
	p.readers = free.take(min(len(c.readerLanes()), 1))
	p.warning += free.take(min(len(c.Warning), len(c.Warning.Wrap(width))-1))
	p.meaning += free.take(min(len(c.Meaning), len(c.Meaning.Wrap(width))-1))
	p.rests += free.take(countLines(answers.rest) - p.rests)
	more := len(c.stateLanes(false)) - p.states
	p.areStatesFolded = more > int(*free) || width < widthForStates
	if !p.areStatesFolded {
		p.states += free.take(more)
	}
	if c.Story != nil {
		p.clients += free.take(len(c.Story.Waits) - p.clients)
	}
	p.readers += free.take(len(c.readerLanes()) - p.readers)
	p.gap = free.take(min(p.answers+p.meaning, 1))
	p.stateHeight, p.trafficHeight = 1, 1+free.take(p.traffic)
	if p.states <= int(*free) {
		p.stateHeight += min(free.take(p.states), 1)
	}
	p.trafficHeight += free.take(p.traffic * (tallTraffic - p.trafficHeight))
}

func countLines(lines []ui.Line) (n int) {
	for _, line := range lines {
		n += min(len(line), 1)
	}
	return n
}

// Shorten wraps sentences into some lines. It leaves out the last ones that do not fit.
func Shorten(names *ui.Names, text ui.Line, width, lines int) []ui.Line {
	if all := names.Fit(text, width*lines).Wrap(width); len(all) <= lines {
		return all
	}
	if last := len(text) - 1; last >= 0 { // half a sentence is a puzzle
		shorter := slices.Clone(text)
		shorter[last].Text = human.WithoutLastSentence(text[last].Text)
		if shorter[last].Text != "" {
			return Shorten(names, shorter, width, lines)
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

// rateTime returns the time of the shown rate. At a step, it is the rate that led up to it.
func (c *Chart) rateTime() time.Time {
	if c.Story != nil && c.Story.Cursor != nil {
		return c.Story.Cursor.At
	}
	return c.Now
}

func (c *Chart) stateLanes(areFolded bool) []lane {
	all := c.States.lanes(c.Now, c.shown(), areFolded)
	if c.Story != nil {
		all = append(all, c.Story.unseenLanes(c.States.outages.From)...)
	}
	return all
}

func (c *Chart) trafficLanes() []lane {
	if c.late != nil {
		return c.late.trafficLanes(c.Traffic, c.States.begin, c.Now)
	}
	if lag := lagLanes(c.Lags, c.States.begin, c.shown(), c.Now); lag != nil {
		return lag
	}
	if len(c.Traffic) == 0 || c.Traffic[0].At.After(c.Now) { // the fault is older than the console
		return nil
	}

	if c.Story == nil {
		return trafficLanes(c.Traffic, nil, c.States.begin, c.rateTime())
	}
	stills := standstills(c.States.stopped.steps, c.Story.Answer.Total, c.States.begin)
	outages := standstills(c.States.stopped.steps, 1, c.States.begin)
	lanes := trafficLanes(c.Traffic, stills, c.States.begin, c.Story.notAfterItsChart(c.rateTime()), outages...)
	for i, l := range lanes { // the cards have the current rate, over a longer time
		if isHarmed := l.hasDip && len(c.States.Open()) > 0; l.mean >= 0 && !isHarmed && c.Story.Cursor == nil {
			lanes[i].result = plain(themes.Dim, "average "+human.Rate(l.mean))
			lanes[i].result = append(lanes[i].result, plain(themes.Dim, "avg "+human.Rate(l.mean))...)
		}
	}
	return lanes
}

// notAfterItsChart limits a time to the end of a finished story's axis, so that later traffic does not look like an effect.
func (s *Story) notAfterItsChart(at time.Time) time.Time {
	const returnOfTraffic = 2 * time.Second
	var end time.Time
	for i := range s.All {
		if s.All[i].Open() {
			return at
		}
		if over := s.All[i].OverAt.Add(returnOfTraffic); over.After(end) {
			end = over
		}
	}
	if end.IsZero() || at.Before(end) {
		return at
	}
	return end
}

// drawLanes arranges the lanes in three columns: their names, the time axis, and their results.
func (c *Chart) drawLanes(p plan, width int) (lines []ui.Line) {
	const minName, minResult, maxResult = len("written    "), len("peak 21 partitions"), 56
	now := max(c.Now.Sub(c.States.begin), 1)
	lanes := c.stateLanes(p.areStatesFolded)[:p.states]
	scaleColumns(lanes, c.Story)
	lanes = slices.Concat(lanes, c.trafficLanes()[:p.traffic])
	if c.Story != nil {
		lanes = append(lanes, c.Story.clientLanes(p.clients, now)...)
	}
	lanes = append(lanes, c.readerLanes()[:p.readers]...)
	nameWidth := minName
	var nodes lane
	if p.nodes > 0 {
		nodes = c.nodesLane(now)
		nameWidth = max(nameWidth, min(ui.Width(nodes.name)+resultGap, width/4))
	}
	for _, l := range lanes {
		nameWidth = max(nameWidth, min(ui.Width(l.name)+resultGap, width/4))
	}
	names := ui.AmongRows(c.Names, lanes, func(l lane) string { return l.name })
	resultWidth := min(max((width-50)*2/5, minResult), maxResult)
	a := c.axis(lanes, now, max(width-nameWidth-resultWidth-resultGap, minAxis))
	if p.nodes > 0 {
		rows := a.draw(nodes, 1)
		if c.Story != nil {
			c.Story.writeMarks(rows[0], a)
			nodes.result = c.Story.legendsOf(rows)
		}
		lines = c.drawLane(names, nodes, rows, nameWidth, resultWidth)
	}
	for i, l := range lanes {
		height := 1
		switch {
		case len(l.ids) > 0:
			height = p.stateHeight
		case i == p.states && p.traffic > 0:
			height = p.trafficHeight
		}
		lines = append(lines, c.drawLane(names, l, a.draw(l, height), nameWidth, resultWidth)...)
	}
	if p.scale > 0 {
		lines = append(lines, ui.Line{}.Gap(nameWidth).Add(themes.Faint, string(a.labels)))
	}
	return lines
}

func (c *Chart) nodesLane(now time.Duration) lane {
	if c.Story == nil {
		return c.late.brokersLane(c.States.begin)
	}
	return c.Story.nodesLane(now)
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

// scaleColumns lets all partitions fill a lane.
func scaleColumns(states []lane, s *Story) {
	for i := range states {
		if s != nil {
			states[i].full = float64(s.Answer.Total)
		}
	}
}

// drawLane puts the name and the result of a lane beside the lowest row of its cells.
func (c *Chart) drawLane(names *ui.Names, l lane, rows []ui.Lane, nameWidth, resultWidth int) (lines []ui.Line) {
	for _, row := range rows[:len(rows)-1] {
		lines = append(lines, append(ui.Line{}.Gap(nameWidth), row.Line()...))
	}
	role := themes.Text
	if c.Selected != "" && slices.Contains(l.ids, c.Selected) {
		role = themes.Flash
	}
	line := append(ui.Styled(role, ui.Fit(names.Label(l.name, nameWidth-1), nameWidth-1, false)).Gap(1), rows[len(rows)-1].Line()...)
	if len(l.result) == 0 {
		return append(lines, line)
	}
	result := slices.Clone(ui.FirstFitting(resultWidth, l.result...))
	if l.key != (ui.Span{}) && result.Width()+len(" ")+ui.Width(l.key.Text) <= resultWidth {
		result = append(ui.Line{l.key}.Gap(1), result...)
	}
	for n := len(l.causes); n > 0; n-- {
		if text := ui.Clean(strings.Join(l.causes[:n], "; ")); result.Width()+resultGap+ui.Width(text) <= resultWidth {
			result = result.Gap(resultGap).Dim(text)
			break
		}
	}
	return append(lines, append(line.Gap(resultGap), result...))
}
