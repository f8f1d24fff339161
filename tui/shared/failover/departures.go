package failover

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// This file has the lanes of a trouble that began before kdrill looked. What comes from Kafka's logs is dim, and a time without evidence
// has question marks or nothing.

// Late makes a chart one of a trouble whose beginning nothing has observed. Its axis has the time of day.
type Late struct {
	Departures []recovery.Departure // may be empty
	Looked     time.Time            // since when the cluster is observed
	Zone       *time.Location
}

// WithLate returns the chart with the answers to the departures.
func (c Chart) WithLate(l Late) Chart {
	c.late = &l
	for i := range l.Departures {
		c.Answers = append(slices.Clip(c.Answers), l.Departures[i].Fault)
	}
	return c
}

func (l *Late) hasObserved(at time.Time) bool {
	return admin.Looks{l.Looked}.KindOf(at) == admin.Observed
}

// brokersLane shows since when the brokers are known to be down.
func (l *Late) brokersLane(begin time.Time) lane {
	first := &l.Departures[0]
	row := lane{name: admin.NodeName(first.Broker), usual: nothing}
	if len(l.Departures) > 1 || len(first.Brokers) > 1 {
		row.name = "brokers"
	}

	at := first.Since.At().Sub(begin)
	for i := range l.Departures {
		if since := l.Departures[i].Since; since.IsExact() {
			row.add(since.At().Sub(begin), since.At().Sub(begin)+1, mark)
		}
	}
	row.add(at, forever, down)
	row.result = plain(themes.Dim, "beginning unknown")
	switch {
	case first.Since.Kind == admin.Before:
		row.add(-forever, at, unknown)
	case first.Failure.LastFetch.IsZero():
		row.add(first.Since.Earliest.Sub(begin), at, unknown)
		row.result = plain(themes.Dim, "by leader epochs")
	default:
		row.add(first.Since.Earliest.Sub(begin), at, unknown)
		row.result = plain(themes.Dim, "last fetch "+first.Failure.LastFetch.In(l.Zone).Format(time.TimeOnly))
		row.result = append(row.result, plain(themes.Dim, "by its last fetch")...)
	}
	return row
}

// trafficLanes has the writes from the logs, and those that the console has counted since. A sample of the partitions stands alone,
// because the step to all of them would look like a change.
func (l *Late) trafficLanes(counted []traffic.Sample, begin, now time.Time) []lane {
	isWhole := func(s traffic.Sample) bool { // the first readings of a large cluster have only some topics
		return !s.From.Before(l.Looked) && (s.IsCounted || l.hasObserved(s.From))
	}
	counted = slices.DeleteFunc(slices.Clone(counted), func(s traffic.Sample) bool { return !isWhole(s) })

	i := slices.IndexFunc(l.Departures, func(d recovery.Departure) bool { return len(d.Failure.Writes) > 1 })
	if i < 0 {
		return trafficLanes(counted, nil, begin, now)
	}
	f := &l.Departures[i].Failure
	row := inferredWrites(f, begin)
	if !f.HasAllWrites {
		row.name += " (sample)"
		return []lane{row}
	}
	for _, s := range counted {
		if s.From.Sub(begin) >= row.inferred.to {
			row.columns = append(row.columns, columnsOf(s, begin, nil)...)
		}
	}
	return []lane{row}
}

func inferredWrites(f *admin.Failure, begin time.Time) lane {
	row := lane{name: "writes"}
	step := f.Writes[1].At.Sub(f.Writes[0].At)
	for _, point := range f.Writes {
		from := point.At.Sub(begin)
		row.columns = append(row.columns, column{period{from, from + step}, point.PerSecond})
	}
	row.inferred = period{-forever, row.columns[len(row.columns)-1].to}

	if before, after, isKnown := f.Rates(); isKnown {
		row.full = max(before, after, 1) * 3 / 2
		row.result = []ui.Line{ui.Plain(human.Rate(after)).Dim(", " + human.Rate(before) + " before"), ui.Plain(human.Rate(after))}
	}
	return row
}

// pauseLanes has a lane for each of the groups that paused longest.
func (l *Late) pauseLanes(begin time.Time) (all []lane) {
	const maxLanes = 3
	for i := range l.Departures {
		for _, p := range l.Departures[i].Failure.Pauses {
			row := lane{name: p.Group, usual: nothing, result: timed(themes.Dim, "no commit for", p.To.Sub(p.From))}
			row.result = append(row.result, timed(themes.Dim, "paused", p.To.Sub(p.From))...)
			row.add(p.From.Sub(begin), p.To.Sub(begin), ui.Span{Role: themes.Dim, Text: themes.Waits})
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
