package group

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// periods are the times that the chart can show.
var periods = []time.Duration{30 * time.Minute, 3 * time.Hour}

// leastPeriod is the shortest time on the chart. A shorter history than the period gets the whole width.
const leastPeriod = 2 * time.Minute

// chart is the lag of a group over time.
type chart struct {
	period   int              // index of periods
	recorded []admin.LagPoint // until the screen was opened
	until    time.Time        // of the last recorded lag
	asked    bool             // the recording was asked since the screen was opened
}

// readLags returns the request for the recorded lag.
func (s *Screen) readLags() ui.Request {
	if s.chart.asked = !s.data.Now.IsZero(); !s.chart.asked { // the console has only just started
		return nil
	}
	return contract.ReadLags{Group: s.id, From: s.data.Now.Add(-periods[s.chart.period]), To: s.data.Now}
}

// points returns the recorded lags, and then the console's own.
func (s *Screen) points() []admin.LagPoint {
	all := slices.Clone(s.chart.recorded)
	if !s.data.IsPast {
		own := s.data.Lags[s.id]
		for _, p := range own {
			if n := len(s.chart.recorded); n == 0 || p.At.After(s.chart.recorded[n-1].At) {
				all = append(all, p)
			}
		}
	}
	all = slices.DeleteFunc(all, func(p admin.LagPoint) bool { return p.At.After(s.data.Now) })
	return append(all, admin.LagPoint{At: s.data.Now, Lag: s.group.Lag})
}

var scale = ui.Scale{Width: 9, Numbers: themes.Dim, Rule: themes.Faint}

// calmLag returns the lowest top of a chart. The lag between the commits of a healthy group stays well below it.
func (s *Screen) calmLag() float64 {
	const seconds = 10
	if len(s.findings) > 0 { // a stuck partition may be a small part of the traffic
		return panes.UsualLag
	}
	return panes.RoundUp(max(panes.UsualLag, seconds*s.group.PerSecond))
}

// drawChart adds the chart in rows lines, and a line for the times and the marks.
func (s *Screen) drawChart(p *panes.Sheet, rows int) {
	points, observedFrom := s.data.WithEarlierLags(s.id, s.points())
	points = panes.Peaks(points)
	now := s.data.Now
	from := now.Add(-periods[s.chart.period])
	if i := slices.IndexFunc(points, func(p admin.LagPoint) bool { return p.Lag >= 0 }); i >= 0 && points[i].At.After(from) {
		from = points[i].At
	}
	length := max(now.Sub(from).Truncate(time.Minute)+time.Minute, leastPeriod)
	length = min(length, periods[s.chart.period])
	from = now.Add(-length)
	width := scale.Cells(p.Width)
	values, top := s.columns(points, from, length, 2*width), s.calmLag()
	for _, v := range values {
		top = max(top, v)
	}
	label := human.Count(int64(top))
	axis := s.axis(from, width)
	p.Lines(panes.MarkEarlier(scale, axis, observedFrom).Plot(values, top, label, rows)...)
	axis.AddTimes(themes.Dim)
	p.Lines(scale.Below(axis))
}

// columns returns n values for a time: the greatest lag in each part, or the last one before it. Times without a recording are negative.
func (s *Screen) columns(points []admin.LagPoint, from time.Time, length time.Duration, n int) []float64 {
	const recordedEvery = 5 * time.Minute // at least, while the cluster runs
	values := make([]float64, n)
	last := admin.LagPoint{Lag: -1}
	for i := range values {
		end := from.Add(length * time.Duration(i+1) / time.Duration(n))
		most := int64(-1)
		for ; len(points) > 0 && !points[0].At.After(end); points = points[1:] {
			if last = points[0]; !last.At.Before(from) {
				most = max(most, last.Lag)
			}
		}
		if most < 0 && (end.Sub(last.At) < recordedEvery || end.After(s.chart.until)) {
			most = last.Lag
		}
		values[i] = float64(most)
	}
	return values
}

// axis returns the faults, and the beginnings of the group's findings.
func (s *Screen) axis(from time.Time, width int) *ui.Axis {
	axis := &ui.Axis{From: s.data.Local(from), To: s.data.Now, Cells: width}
	for _, f := range s.findings {
		axis.Mark(f.Since, themes.Warn, themes.Pointer+string(f.Kind), themes.Pointer)
	}
	s.data.MarkFaults(axis)
	return axis
}
