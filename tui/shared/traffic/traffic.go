// Package traffic measures the records that a cluster has confirmed between two readings, for charts.
//
// The rates in a snapshot are smoothed, so they lag behind an outage. A [Meter] compares the high watermarks of two snapshots instead,
// from an observer or from a recording. Where the observer reads the topics in turns, only the smoothed rate is known.
// [Averages] level the rates of steady writers.
//
// A Meter and its Averages belong to one goroutine. Intervals and samples are immutable.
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
	// OfAllTopics waits for readings of all ends, if there are any. Otherwise, each refresh ends an interval for the topics on screen.
	OfAllTopics bool

	last    *admin.Snapshot
	readAt  time.Time
	isWhole bool // the last reading has all ends
}

// Next returns the interval that a snapshot ends. ok is false until all leaders have been read again, at least minLength later.
func (m *Meter) Next(s *admin.Snapshot, minLength time.Duration) (i Interval, ok bool) {
	at, isExact := readAt(s)
	isWhole := s.EndsRead.All
	if wholeAt, exists := wholeReadingAt(s); m.OfAllTopics && exists {
		at, isExact, isWhole = wholeAt, true, true
	}
	next := Meter{OfAllTopics: m.OfAllTopics, last: s, readAt: at, isWhole: isWhole}

	if m.last == nil || s.At.Before(m.last.At) {
		*m = next
		return Interval{From: at, To: at, after: s}, true
	}
	if length := at.Sub(m.readAt); length < 0 || length < minLength && (isExact || minLength <= Fine) {
		return Interval{}, false
	}

	i = Interval{From: m.readAt, To: at, before: m.last, after: s, hasAllEnds: m.isWhole && isWhole}
	*m = next
	return i, true
}

// wholeReadingAt returns the time by which every leader that answers had last reported all its ends, unless that is long ago.
func wholeReadingAt(s *admin.Snapshot) (at time.Time, exists bool) {
	const maxAge = 30 * time.Second // two rounds of the quiet pace
	for id, load := range s.Loads() {
		b, isKnown := s.Broker(id)
		isRead := isKnown && load.Leads > 0 && b.Serves() && !b.AllEndsAt.IsZero()
		if isRead && (!exists || b.AllEndsAt.Before(at)) {
			at, exists = b.AllEndsAt, true
		}
	}
	return at, exists && s.At.Sub(at) < maxAge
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
