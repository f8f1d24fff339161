package failover

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// This file has the lanes of a trouble that began before kdrill looked. What comes from Kafka's logs is dim, and a time without evidence
// is empty.

// Late makes a chart one of a trouble whose beginning nothing has observed. Its axis has the time of day.
type Late struct {
	Departures []impact.Impact // may be empty
	Looked     time.Time       // since when the cluster is observed
	Zone       *time.Location
}

// WithLate returns the chart with the answers to the departures.
func (c Chart) WithLate(l Late) Chart {
	c.late = &l
	c.Answers = slices.Concat(c.Answers, l.Departures)
	return c
}

func (l *Late) hasObserved(at time.Time) bool {
	return admin.Looks{l.Looked}.KindOf(at) == admin.Observed
}

// brokersLane shows since when the brokers are known to be down.
func (l *Late) brokersLane(begin time.Time) lane {
	first := &l.Departures[0]
	row := lane{name: first.Fault.Main().Node(), usual: nothing}
	if len(l.Departures) > 1 || len(first.Fault.Targets) > 1 {
		row.name = "brokers"
	}

	for i := range l.Departures {
		if since := l.Departures[i].Absence.Began; since.IsExact() {
			row.add(since.At().Sub(begin), since.At().Sub(begin)+1, mark)
		}
	}
	a := first.Absence
	row.addSpans(first.Spans.In(failure.LeadsNothing), begin)
	if a.Began.Kind == admin.Before {
		row.result = plain(themes.Dim, "beginning unknown")
		return row
	}

	row.add(a.Began.Earliest.Sub(begin), a.Began.At().Sub(begin), ui.Span{Role: themes.Faint, Text: down.Text})
	switch {
	case !a.LastFetch.IsZero():
		row.result = plain(themes.Dim, "last fetch "+a.LastFetch.In(l.Zone).Format(time.TimeOnly))
		row.result = append(row.result, plain(themes.Dim, "by its last fetch")...)
	case a.HasBrokerTime:
		row.result = plain(themes.Dim, "by leader epochs")
	default:
		row.result = append(plain(themes.Dim, "by producers' timestamps"), plain(themes.Dim, "by timestamps")...)
	}
	return row
}

// trafficLanes has the writes that the console has counted. A rate by the timestamps of records would hide a dip.
func (l *Late) trafficLanes(counted []traffic.Sample, begin, now time.Time) []lane {
	isWhole := func(s traffic.Sample) bool { // the first readings of a large cluster have only some topics
		return !s.From.Before(l.Looked) && (s.IsCounted || l.hasObserved(s.From))
	}
	counted = slices.DeleteFunc(slices.Clone(counted), func(s traffic.Sample) bool { return !isWhole(s) })
	return trafficLanes(counted, nil, begin, now)
}

// pauseLanes has a lane for each of the groups that paused longest.
func (l *Late) pauseLanes(begin time.Time) (all []lane) {
	const maxLanes = 3
	for i := range l.Departures {
		for _, pause := range l.Departures[i].Groups() {
			took := pause.Length(l.Looked).Likely
			row := lane{name: pause.Name, usual: nothing}
			row.result = append(timed(themes.Dim, "no commit for", took), timed(themes.Dim, "paused", took)...)
			row.addSpans(failure.Spans{pause}, begin)
			all = append(all, row)
		}
	}
	return all[:min(len(all), maxLanes)]
}

// axis returns an axis with the time of day, from before the beginning until now.
func (l *Late) axis(begin time.Time, now time.Duration, width int) axis {
	const minLength = 20 * time.Second
	lead := max(min(now, l.Looked.Sub(begin)), minLength) / 4
	perCell := (max(now, minLength) + lead) / time.Duration(width-1)
	a := axis{now: now, cursor: -1, labels: []byte(ui.Spaces(width))}
	for i := range time.Duration(width) {
		a.cells = append(a.cells, period{i*perCell - lead, (i+1)*perCell - lead})
	}

	step, layout := roundUp((labelCells+1)*perCell), "15:04"
	switch {
	case step < time.Minute || step%time.Minute != 0:
		step, layout = roundUp(max(step, time.Second)), time.TimeOnly
	case now > 24*time.Hour:
		layout = "Mon 15:04"
	}
	for at := begin.Add(-lead).Truncate(step).Add(step); at.Sub(begin) < a.cells[width-1].to; at = at.Add(step) {
		if x, label := a.cellOf(at.Sub(begin)), at.In(l.Zone).Format(layout); x+len(label) <= width {
			copy(a.labels[x:], label)
		}
	}
	return a
}
