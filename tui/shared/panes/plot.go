package panes

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// MaxChartRows limits the height of every chart. More rows show no more, and take the room of content.
const MaxChartRows = 5

var plotScale = ui.Scale{Width: 8, Numbers: themes.Faint, Rule: themes.Border}

// plotPoints returns the number of values that fill the width of a plot.
func (p *Sheet) plotPoints() int { return 2 * plotScale.Cells(p.Width) }

// plot adds the values of a period, their scale, and the times and faults if there is room.
func (p *Sheet) plot(values []float64, top float64, topLabel string, end time.Time, period time.Duration, observedFrom time.Time) {
	const leastWithAxis = 3
	rows := max(p.Left(), 1)
	if rows >= leastWithAxis {
		rows--
	}
	axis := &ui.Axis{From: end.Add(-period), To: end, Cells: plotScale.Cells(p.Width)}
	p.MarkFaults(axis)
	p.Lines(MarkEarlier(plotScale, axis, observedFrom).Plot(values, top, topLabel, min(rows, MaxChartRows))...)
	axis.AddAges(themes.Faint)
	p.Lines(plotScale.Below(axis))
}

// PlotRates adds a chart of a list of [Data.Rates], the latest at the right.
func (p *Sheet) PlotRates(rates []float64) {
	if rates, times := p.WithTimes(rates); len(rates) > 0 {
		p.plotRates(rates, times, ratePeriod(times[len(times)-1].Sub(times[0])), time.Time{})
	}
}

func (p *Sheet) plotRates(rates []float64, times []time.Time, period time.Duration, observedFrom time.Time) {
	end := times[len(times)-1]
	values := make([]float64, p.plotPoints())
	step := period / time.Duration(len(values))
	for x := range values {
		values[x] = interpolate(rates, times, end.Add(-step*time.Duration(len(values)-1-x)))
	}
	top := RoundUp(slices.Max(values))
	p.plot(values, top, human.Rate(top), end, period, observedFrom)
}

// ratePeriod returns a round time for a history, so that the axis rarely changes.
func ratePeriod(history time.Duration) time.Duration {
	for _, period := range []time.Duration{15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute} {
		if history < period*3/2 {
			return period
		}
	}
	return 10 * time.Minute
}

// interpolate returns the value at a time up to the last one, or -1 where it is unknown.
func interpolate(values []float64, times []time.Time, at time.Time) float64 {
	i, isExact := slices.BinarySearchFunc(times, at, time.Time.Compare)
	switch {
	case isExact:
		return values[i]
	case i == 0, min(values[i-1], values[i]) < 0:
		return -1
	}
	share := float64(at.Sub(times[i-1])) / float64(times[i].Sub(times[i-1]))
	return values[i-1] + (values[i]-values[i-1])*share
}

// RoundUp returns the next of 1, 2, 5, 10, 20 and so on, so that a scale rarely changes.
func RoundUp(value float64) float64 {
	round := 1.0
	for i := 0; round < value; i++ {
		round *= [...]float64{2, 2.5, 2}[i%3]
	}
	return round
}

// UsualLag is the least height of a chart of the lag.
const UsualLag = 20

// PlotLag adds a chart of the peaks of the lag that the console has seen of a group.
func (p *Sheet) PlotLag(group string) {
	n := p.plotPoints()
	points, observedFrom := p.WithEarlierLags(group, p.Lags[group])
	if g, exists := p.Snapshot.Group(group); exists {
		latest := admin.LagPoint{At: g.At, Lag: g.Lag}
		if p.StaleGroup(g) > 0 {
			latest.Lag = -1
		}
		points = append(slices.Clip(points), latest)
	}
	lags := LagsUntil(Peaks(points), p.ShownTime(), p.LagPeriod(group)/time.Duration(n), n)
	top := RoundUp(max(slices.Max(lags), UsualLag))
	label := human.Count(int64(top))
	if len(label) > plotScale.Width {
		label = human.Count(int64(top/1e6)) + "M"
	}
	p.plot(lags, top, label, p.ShownTime(), p.LagPeriod(group), observedFrom)
}

// Peaks gives each point the greatest lag of the seconds before it. The lag itself drops with every commit, which hides its trend.
func Peaks(points []admin.LagPoint) []admin.LagPoint {
	const betweenCommits = 6 * time.Second // Kafka's default is 5 s
	all := make([]admin.LagPoint, 0, len(points))
	for i, point := range points {
		peak := point
		for j := i - 1; j >= 0 && point.Lag >= 0 && point.At.Sub(points[j].At) < betweenCommits; j-- {
			peak.Lag = max(peak.Lag, points[j].Lag)
		}
		all = append(all, peak)
		point.At = point.At.Add(betweenCommits)
		if staysLong := i+1 < len(points) && points[i+1].At.After(point.At); staysLong {
			all = append(all, point)
		}
	}
	return all
}

// LagsUntil returns the lag at n times until a moment, or -1 where it is unknown.
func LagsUntil(points []admin.LagPoint, end time.Time, step time.Duration, n int) []float64 {
	lags := slices.Repeat([]float64{-1}, n)
	for i := n - 1; i >= 0; i-- {
		for len(points) > 0 && points[len(points)-1].At.After(end) {
			points = points[:len(points)-1]
		}
		if len(points) == 0 {
			break
		}
		lags[i] = float64(points[len(points)-1].Lag)
		end = end.Add(-1).Truncate(step)
	}
	return lags
}
