package contract

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/tui/shared/failover"
)

// FillStates sets the rows of the time axis: since the first shown fault, or else since partitions fail beyond a failover.
func (d *Data) FillStates(states *failover.States) {
	begin := d.Facts.Begin()
	if begin.IsZero() {
		begin = d.beginOfTrouble()
	}
	if unseen := d.Facts.Unseen; len(unseen) > 0 && unseen[0].Absence.Began.Kind == admin.Inferred {
		begin = unseen[0].Absence.Began.Earliest
	}
	states.Fill(d.Failure().Spans, begin)
}

// Failure returns the open faults with those that overlap, or else the latest ones, whether they are shown or not.
func (d *Data) Failure() failure.Failure {
	if n := len(d.Failures); n > 0 {
		return d.Failures[n-1]
	}
	return failure.Failure{}
}

// FailuresBetween joins the faults that began in a period. Either time may be zero.
func (d *Data) FailuresBetween(from, to time.Time) failure.Failure {
	return failure.Join(d.Failures, from, to)
}

// ChartBetween returns the chart of the faults that began in a period, or nil. to may be zero.
func (d *Data) ChartBetween(from, to time.Time) *failover.Chart {
	return failover.ChartOf(d.FailuresBetween(from, to), d.Events, cmp.Or(to, d.Now))
}

// beginOfTrouble returns since when partitions are known to fail beyond a failover, or zero.
func (d *Data) beginOfTrouble() (begin time.Time) {
	spans := d.Failure().Spans
	for _, s := range spans.In(failure.Failing...).Open() {
		if !s.IsTransient && (begin.IsZero() || s.Begin().Before(begin)) {
			begin = s.Begin()
		}
	}
	if unwatched := spans.In(failure.NotWatching); !begin.IsZero() && len(unwatched) > 0 && unwatched[0].From.IsZero() {
		return failure.Later(begin, unwatched[0].To.Moment())
	}
	return begin
}

// Chart returns the chart of the shown faults, with their answers.
func (d *Data) Chart(states *failover.States) failover.Chart {
	c := failover.Chart{Names: d.Names, Story: d.Story, States: states, Answers: d.Facts.Faults, Traffic: d.Traffic, Now: d.Now}
	if d.IsLate(states) {
		return c.WithLate(failover.Late{Departures: d.Facts.Unseen, Looked: d.Snapshot.Looks.Last(), Zone: d.Local(d.Now).Location()})
	}
	return c
}

// IsLate reports whether the trouble on the time axis began before the cluster was observed.
func (d *Data) IsLate(states *failover.States) bool {
	if d.Facts.HasFaults() || d.Snapshot == nil || states.Begin().IsZero() {
		return false
	}
	return len(d.Facts.Unseen) > 0 || d.Snapshot.Looks.KindOf(states.Begin()) != admin.Observed
}

// AxisOf returns the time axis of the shown faults for one partition.
func (d *Data) AxisOf(at admin.TopicPartition, width int) failover.Axis {
	return d.Story.AxisOf(at, d.Now, width)
}

// Explain adds their causes to the waits of clients.
func (d *Data) Explain(all []waits.Wait) []waits.Wait {
	var outages []waits.Outage
	for _, f := range d.Failures {
		outages = append(outages, f.Spans.ForWaits()...)
	}
	return waits.Past(slices.Values(d.Events)).With(outages).ExplainAll(all)
}
