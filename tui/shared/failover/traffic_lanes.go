package failover

import (
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// beforeFault is the time before a fault whose traffic counts as usual.
const beforeFault = 10 * time.Second

// slowRate is the rate below which a quick reading finds too few records for a level chart.
const slowRate = 50

// standstills returns the times since begin in which at least some partitions failed together.
func standstills(steps []failure.Step, partitions int, begin time.Time) (all []period) {
	for i, step := range steps {
		if partitions == 0 || step.Partitions < partitions {
			continue
		}

		p := period{step.At.Sub(begin), forever}
		if i+1 < len(steps) {
			p.to = steps[i+1].At.Sub(begin)
		}
		if n := len(all); n > 0 && all[n-1].to == p.from {
			all[n-1].to = p.to
			continue
		}
		all = append(all, p)
	}
	return all
}

// columnsOf returns the columns of a sample. If its readings lie on both sides of a standstill's edge, they cannot show when its records
// were confirmed. The part within the standstill then stays empty.
func columnsOf(s traffic.Sample, begin time.Time, stills []period) (all []column) {
	const tolerance = 400 * time.Millisecond
	rest := period{s.From.Sub(begin), s.At.Sub(begin)}
	if s.PerSecond < 0 {
		return nil
	}

	for _, still := range stills {
		shared := min(rest.to, still.to) - max(rest.from, still.from)
		isWithin := rest.from-still.from > tolerance && still.to-rest.to > tolerance // evidence against the states
		if s.PerSecond == 0 || shared <= 0 || isWithin && s.IsCounted {
			continue
		}
		if still.from > rest.from {
			all = append(all, column{period{rest.from, still.from}, s.PerSecond})
		}
		rest.from = min(still.to, rest.to)
	}
	if rest.to > rest.from {
		all = append(all, column{rest, s.PerSecond})
	}
	return all
}

// trafficLanes has a lane for the confirmed records, unless there were none. stills are the times in which nothing could be written,
// and outages those in which some partitions failed.
func trafficLanes(all []traffic.Sample, stills []period, begin, shown time.Time, outages ...period) []lane {
	byEnd := func(s traffic.Sample, at time.Time) int { return s.At.Compare(at) }
	first, _ := slices.BinarySearchFunc(all, begin.Add(-beforeFault), byEnd)
	l := lane{}
	for _, s := range all[first:] {
		l.columns = append(l.columns, columnsOf(s, begin, stills)...)
		l.full = max(l.full, s.PerSecond)
	}
	if l.full == 0 {
		return nil
	}

	was := usualRate(all, begin)
	if was > 0 { // the backlog of the clients arrives in a burst, which would flatten the dip
		l.full = was * 3 / 2
	}
	if was > 0 && was < slowRate {
		l.columns = joinShortColumns(l.columns, stills, outages)
	}
	read, _ := slices.BinarySearchFunc(all, shown.Add(1), byEnd)
	switch is := rateAt(all[:read], stills, begin, shown); {
	case is < 0:
		l.result = plain(themes.Dim, "unknown")
	case is > 0 && isUnreadStill(stills, all[read-1].At.Sub(begin), shown.Sub(begin)):
		if was > 0 { // the last reading may include a part of the standstill
			is = was
		}
		l.result = plain(themes.Dim, "was "+human.Rate(is))
	case is < was/2:
		l.hasDip = true
		l.result = []ui.Line{ui.Plain(human.Rate(is)).Dim(", was " + human.Rate(was)), ui.Plain(human.Rate(is))}
	default:
		l.result = plain(themes.Text, human.Rate(is))
	}
	return []lane{l}
}

// joinShortColumns averages adjacent columns over a second. It keeps the edges of standstills and outages.
func joinShortColumns(columns []column, stills, outages []period) (all []column) {
	hasEdge := func(from, to time.Duration) bool {
		return slices.ContainsFunc(outages, func(p period) bool { return from < p.from && p.from < to || from < p.to && p.to < to })
	}
	touchesStill := func(c column) bool {
		return slices.ContainsFunc(stills, func(p period) bool { return p.from < c.to && c.from < p.to })
	}
	for _, c := range columns {
		n := len(all) - 1
		continues := n >= 0 && all[n].to == c.from && all[n].to-all[n].from < time.Second
		if !continues || touchesStill(all[n]) || touchesStill(c) || hasEdge(all[n].from, c.to) {
			all = append(all, c)
			continue
		}
		records := all[n].value*(all[n].to-all[n].from).Seconds() + c.value*(c.to-c.from).Seconds()
		all[n].to = c.to
		all[n].value = records / (c.to - all[n].from).Seconds()
	}
	return all
}

// isUnreadStill reports whether the shown time is in a standstill that began after the last reading.
func isUnreadStill(stills []period, readAt, shown time.Duration) bool {
	return slices.ContainsFunc(stills, func(p period) bool { return readAt <= p.from && p.from <= shown && shown < p.to })
}

// usualRate returns the median rate of the seconds before a fault. A mean would include the backlog of an earlier fault.
func usualRate(all []traffic.Sample, begin time.Time) float64 {
	var rates []float64
	for before := beforeFault; before > time.Second; before -= time.Second {
		if rate := traffic.Mean(all, begin.Add(-before), begin.Add(time.Second-before)); rate >= 0 {
			rates = append(rates, rate)
		}
	}

	slices.Sort(rates)
	if len(rates) == 0 || rates[len(rates)/2] == 0 { // most seconds of a slow writer have no record
		return traffic.Mean(all, begin.Add(-beforeFault), begin.Add(-time.Second))
	}
	return rates[len(rates)/2]
}

// rateAt returns the rate of the last second that was read, or of the last reading if that has confirmed a standstill. One second has
// too few records of a slow writer, so its rate covers up to slowWindow since the last standstill and its backlog.
func rateAt(read []traffic.Sample, stills []period, begin, shown time.Time) float64 {
	const (
		minAge     = 5 * time.Second
		slowWindow = 5 * time.Second
	)
	if len(read) == 0 {
		return traffic.Unknown
	}

	last := read[len(read)-1]
	isStill := slices.ContainsFunc(stills, func(p period) bool { return p.from < last.At.Sub(begin) && last.From.Sub(begin) < p.to })
	switch {
	case shown.Sub(last.At) > max(minAge, 2*last.At.Sub(last.From)):
		return traffic.Unknown
	case isStill && last.PerSecond == 0:
		return 0
	}

	rate := traffic.Mean(read, last.At.Add(-time.Second), last.At)
	if rate >= slowRate {
		return rate
	}
	end := last.At.Sub(begin)
	window := slowWindow
	for _, p := range stills {
		if p.from < end {
			window = min(window, end-min(p.to, end)-time.Second)
		}
	}
	return traffic.Mean(read, last.At.Add(-max(window, time.Second)), last.At)
}
