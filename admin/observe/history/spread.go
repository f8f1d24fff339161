package history

import (
	"slices"
	"time"

	"kdrill/admin"
)

// writePeriod counts the records of each partition of a topic in the current period.
type writePeriod struct {
	since   time.Time
	records []int64
}

func (h *Partitions) BeginPeriod(topic string, at time.Time) {
	h.periods[topic] = &writePeriod{since: at}
}

// CountWrites adds records that a partition has got since a time.
func (h *Partitions) CountWrites(t *admin.Topic, partition int32, records int64, from time.Time) {
	if h.periods[t.Name] == nil {
		h.BeginPeriod(t.Name, from)
	}
	period := h.periods[t.Name]
	if missing := len(t.Partitions) - len(period.records); missing > 0 {
		period.records = append(period.records, make([]int64, missing)...)
	}
	period.records[partition] += records
}

// ClosePeriods sets the [admin.Spread] of the topics whose period is over.
func (h *Partitions) ClosePeriods() {
	for name, period := range h.periods {
		t := h.cluster.Topics[name]
		times := h.cluster.EndsAt[name]
		if t == nil || len(times) < len(t.Partitions) {
			continue
		}
		read := slices.MinFunc(times, time.Time.Compare)
		if read.Sub(period.since) < admin.SpreadOver {
			continue
		}
		spread, written := period.spread(t.Spread, read)
		if spread != t.Spread {
			h.cluster.Topic(name).Spread = spread
		}
		clear(period.records)
		period.since = read
		if !written {
			delete(h.periods, name)
		}
	}
}

// ClosePeriodsSince takes the time between a recorded moment and a single reading as one period.
func (h *Partitions) ClosePeriodsSince(r *admin.Snapshot) {
	for _, was := range r.Topics {
		t := h.cluster.Topics[was.Name]
		isSame := t != nil && t.ID == was.ID && len(t.Partitions) == len(was.Partitions)
		if !isSame || t.Internal || len(t.Partitions) < 2 {
			continue
		}
		if was.End() < 0 || t.End() <= was.End() {
			continue
		}
		period := writePeriod{since: r.At}
		for i := range t.Partitions {
			period.records = append(period.records, max(0, t.Partitions[i].End-was.Partitions[i].End))
		}
		if spread, _ := period.spread(was.Spread, h.cluster.TopicsAt); spread != t.Spread {
			h.cluster.Topic(t.Name).Spread = spread
		}
	}
}

// spread evaluates a period that ends at a time. written is false if it had no records.
func (p *writePeriod) spread(before admin.Spread, end time.Time) (s admin.Spread, written bool) {
	var second int64
	for i, n := range p.records {
		s.Others += n
		second = max(second, min(n, s.Records))
		if n > s.Records {
			s.Partition = int32(i)
			s.Records = n
		}
	}
	const least, ahead = 30, 3
	if s.Records < least || s.Records < ahead*second {
		return admin.Spread{}, s.Records > 0
	}
	s.Others -= s.Records
	s.Over = end.Sub(p.since)
	s.Since = p.since
	if before.Periods > 0 && before.Partition == s.Partition {
		s.Periods = before.Periods
		s.Since = before.Since
		s.Total = before.Total
		s.Shared = before.Shared
	}
	s.Periods++
	s.Total += s.Records
	s.Shared++
	if s.Others == 0 {
		s.Shared = 0
	}
	return s, true
}
