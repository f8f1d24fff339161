// Package traffic measures the records that a cluster has confirmed between two readings, for charts.
//
// The rates in a snapshot are smoothed, so they lag behind an outage. A [Meter] compares the high watermarks of two snapshots instead,
// from an observer or from a recording. Where the observer does not read a topic in each refresh, only the smoothed rate is known.
//
// A Meter belongs to one goroutine. Intervals and samples are immutable.
package traffic

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Unknown is the rate of an interval in which nothing could be read.
const Unknown = -1

// Sample is the rate at which records were confirmed between two times.
type Sample struct {
	From, At  time.Time
	PerSecond float64
	IsCounted bool // from two readings of every end; otherwise the rate may be smoothed
}

// Fine is the least length of an interval for the chart of a fault. In a shorter one, a steady writer may have written nothing.
const Fine = 180 * time.Millisecond

// Append adds a sample, and keeps about the latest ones. Screens hold shorter slices of the same array, which this does not overwrite.
func Append(all []Sample, next Sample, kept int) []Sample {
	if len(all) >= kept {
		all = slices.Clone(all[kept/4:])
	}
	return append(all, next)
}

// Mean returns the rate between two times, or [Unknown] if no sample covers a part of them.
func Mean(all []Sample, from, to time.Time) float64 {
	first, _ := slices.BinarySearchFunc(all, from, func(s Sample, at time.Time) int { return s.At.Compare(at) })
	var records, seconds float64
	for _, s := range all[first:] {
		if !s.From.Before(to) {
			break
		}
		if shared := min(s.At.Sub(s.From), s.At.Sub(from), to.Sub(s.From), to.Sub(from)); shared > 0 && s.PerSecond >= 0 {
			records += s.PerSecond * shared.Seconds()
			seconds += shared.Seconds()
		}
	}

	if seconds == 0 {
		return Unknown
	}
	return records / seconds
}

// Meter divides snapshots into intervals. Its zero value has seen none.
type Meter struct {
	last   *admin.Snapshot
	readAt time.Time
}

// Next returns the interval that a snapshot ends. ok is false until all leaders have been read again, at least minLength later.
func (m *Meter) Next(s *admin.Snapshot, minLength time.Duration) (i Interval, ok bool) {
	at, isExact := readAt(s)
	if m.last == nil || s.At.Before(m.last.At) {
		*m = Meter{last: s, readAt: at}
		return Interval{From: at, To: at, after: s}, true
	}
	if length := at.Sub(m.readAt); length < 0 || length < minLength && (isExact || minLength <= Fine) {
		return Interval{}, false
	}

	i = Interval{From: m.readAt, To: at, before: m.last, after: s}
	*m = Meter{last: s, readAt: at}
	return i, true
}

// readAt returns the time by which every leader that answers had reported its ends, or else the time of the snapshot.
func readAt(s *admin.Snapshot) (at time.Time, isExact bool) {
	for _, id := range readLeaders(s) {
		if b, isKnown := s.Broker(id); isKnown && b.Serves() && !b.EndsAt.IsZero() && (!isExact || b.EndsAt.Before(at)) {
			at, isExact = b.EndsAt, true
		}
	}

	if !isExact {
		return s.At, false
	}
	return at, true
}

// readLeaders returns the brokers whose ends each refresh reads.
func readLeaders(s *admin.Snapshot) (ids []int32) {
	if s.EndsRead.All {
		for id, load := range s.Loads() {
			if load.Leads > 0 {
				ids = append(ids, id)
			}
		}
		return ids
	}

	for _, name := range s.EndsRead.Topics {
		t, exists := s.Topic(name)
		for i := 0; exists && i < len(t.Partitions); i++ {
			if leader := t.Partitions[i].Leader; !slices.Contains(ids, leader) {
				ids = append(ids, leader)
			}
		}
	}
	return ids
}
