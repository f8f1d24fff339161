package contract

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/shared/failover"
)

// A chart draws times, and not statements. These methods give it those, so that no screen handles the evidence.

// FillStates sets the rows of the time axis: since the first shown fault, or else since partitions fail beyond a failover.
func (d *Data) FillStates(states *failover.States) {
	begin := d.Facts.Begin()
	if begin.IsZero() {
		begin = d.beginOfFailure()
	}
	if unseen := d.Facts.Unseen; len(unseen) > 0 && unseen[0].Absence.Began.Kind == admin.Inferred {
		begin = unseen[0].Absence.Began.Earliest
	}
	states.Fill(d.shownOutages(), begin)
}

// shownOutages returns the states that the shown records have. The console's own readings only show trouble without a fault.
func (d *Data) shownOutages() outage.History {
	if d.Story != nil {
		return d.Story.Outages
	}
	return d.Outages
}

// ChartBetween returns the chart of the faults that began in a period, or nil. to may be zero.
func (d *Data) ChartBetween(from, to time.Time) *failover.Chart {
	return failover.ChartOf(recovery.Between(d.Stories, from, to), d.Events, cmp.Or(to, d.Now))
}

func (d *Data) beginOfFailure() (begin time.Time) {
	for _, span := range d.Outages.Spans {
		isLasting := span.IsOpen() && span.Condition.Fails() && !span.IsPassing
		if isLasting && (begin.IsZero() || span.From.Before(begin)) {
			begin = span.From
		}
	}
	if !begin.IsZero() && begin.Before(d.Outages.From) {
		return d.Outages.From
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

// Stop is a time in which a partition took no writes, or in which only a producer waited for it.
type Stop struct {
	Partition int32
	From, To  time.Time       // To is zero while it lasts
	State     admin.Condition // Works for the wait of a producer
}

// StopsIn returns the stops in a topic that had not ended at a time, the worst last.
func (d *Data) StopsIn(topic string, since time.Time) (all []Stop) {
	for _, w := range cmp.Or(d.Story, &failover.Story{}).AllWaits {
		stop := Stop{Partition: w.Number, From: w.From, State: admin.Works}
		if !w.Open {
			stop.To = w.End()
		}
		if w.Does == waits.Write && w.Topic == topic && (w.Open || stop.To.After(since)) {
			all = append(all, stop)
		}
	}

	for _, span := range d.shownOutages().Since(since).WithoutHandovers().Spans {
		for _, at := range span.Partitions {
			if at.Topic == topic && span.Condition.Fails() {
				all = append(all, Stop{at.Partition, span.From, span.To, span.Condition})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Stop) int { return b.State.Rank() - a.State.Rank() })
	return all
}

// Explain adds their causes to the waits of clients.
func (d *Data) Explain(all []waits.Wait) []waits.Wait {
	return waits.Past(slices.Values(d.Events)).With(d.Outages).ExplainAll(all)
}

// ClocksOf returns the faults of some nodes, from all stories that the console has seen.
func (d *Data) ClocksOf(nodes []string) []recovery.Clock {
	hasHit := func(r *recovery.Record) bool { return slices.Contains(nodes, r.Fault.Subject) }
	return recovery.Between(d.Stories, time.Time{}, time.Time{}).Where(hasHit).Clocks()
}
