package failure

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
)

const (
	// BetweenReadings is the time that a handover of a leader may take. A shorter outage is not reported, and a shorter break ends none.
	BetweenReadings = 100 * time.Millisecond
	// NotablyUnknown is the longest time for which the state of a partition is unknown in an ordinary failover.
	NotablyUnknown = 2 * time.Second
	// hidesChange is the length from which an unknown state can hide the beginning or the end of an outage. For example, a broker with
	// a full disk fails writes before it exits, and a starting one leads before it answers.
	hidesChange = 400 * time.Millisecond
	// pollDeadline is how long a broker that hangs still counts as answering.
	pollDeadline = time.Second
)

// notableAfter returns the minimum length for which the state of partitions is reported.
func (s *Span) notableAfter() time.Duration {
	if s.State == Unknown && !s.IsSuspect {
		return NotablyUnknown
	}
	return BetweenReadings
}

// IsNotable reports whether the state of some partitions may be more than a step between two readings.
func (s *Span) IsNotable() bool {
	return s.IsOpen() || s.State.Fails() && s.To.Latest.IsZero() || s.Length(time.Time{}).Likely >= s.notableAfter()
}

// Outage is an uninterrupted time in which one partition took no writes with acks=all.
type Outage struct {
	Partition admin.TopicPartition
	From, To  Time // for an open outage, To is its last reading
	IsOpen    bool
	// Reason is the current state of an open outage, or the longest state of an ended one. It is empty for an ordinary failover.
	Reason State

	reasonLasted time.Duration
}

// Length returns how long the outage has lasted.
func (o *Outage) Length() Length { return o.From.Until(o.To) }

// IsNotable reports whether the outage may be more than a step between two readings.
func (o *Outage) IsNotable() bool {
	return o.IsOpen || o.To.Latest.IsZero() || o.Length().Likely >= BetweenReadings
}

// Outages returns the worst outage of each partition: the open one, or else the longest one. They are sorted by partition.
//
// The failing spans of a partition are one outage if they touch, or if only a short unknown state lies between them. After or before a
// longer unknown state, only the minimum length of an outage is known.
func (all Spans) Outages(asOf time.Time) (found []Outage) {
	sorted := all.In(Conditions...).sorted()
	joiners := map[admin.TopicPartition]*joiner{}
	for i := range sorted {
		for _, at := range sorted[i].Partitions {
			j := joiners[at]
			if j == nil {
				j = &joiner{}
				joiners[at] = j
			}
			j.add(&sorted[i], asOf)
		}
	}

	for at, j := range joiners {
		if worst := j.worst(); !worst.From.IsZero() {
			worst.Partition = at
			found = append(found, worst)
		}
	}
	slices.SortFunc(found, func(a, b Outage) int { return a.Partition.Compare(b.Partition) })
	return found
}

// joiner joins the spans of one partition into outages. It takes them in the order of time.
type joiner struct {
	longest, latest Outage
	continuesUntil  time.Time // a failing span that begins by this time continues the latest outage
	hiddenUntil     time.Time // a failing span that begins by this time may have begun during an unknown state
}

func (j *joiner) add(s *Span, asOf time.Time) {
	continues := !s.Begin().After(j.continuesUntil)
	if s.State == Unknown {
		j.addUnknown(s, asOf, continues)
		return
	}

	if !continues {
		j.longest, j.latest = j.worst(), Outage{From: s.From}
		if !s.Begin().After(j.hiddenUntil) {
			j.latest.From = Before(s.Begin())
		}
	}
	o, end, lasted := &j.latest, s.End(asOf), s.Length(asOf).Likely
	j.continuesUntil = end.Add(BetweenReadings)
	// A short time with a cut-off leader after a longer outage only widens the end: that leader may have accepted writes.
	if s.State == StaleLeader && !s.IsOpen() && continues && lasted < o.Length().Likely {
		o.To = Between(o.To.Earliest, end)
		return
	}

	o.To, o.IsOpen = cmp.Or(s.To, At(end)), s.IsOpen()
	if !s.IsTransient && (s.IsOpen() || lasted >= max(o.reasonLasted, BetweenReadings)) {
		o.Reason, o.reasonLasted = s.State, lasted
	}
}

// addUnknown takes an unknown state. A short one bridges two failing spans. A long one, or the silence of a broker, may hide that the
// outage before it went on, and that the outage after it had already begun.
func (j *joiner) addUnknown(s *Span, asOf time.Time, continues bool) {
	end, lasted, outageEnd := s.End(asOf), s.Length(asOf).Likely, j.latest.To.Moment()
	isSilence := !s.IsTransient && lasted >= hidesChange // of a broker that does not answer
	followsSoon := s.Begin().Sub(outageEnd) <= pollDeadline
	hidesEnd := continues && end.Sub(outageEnd) >= s.notableAfter() || isSilence && followsSoon
	if !outageEnd.IsZero() && hidesEnd {
		j.latest.To = After(outageEnd)
	}

	isNotable := lasted >= s.notableAfter()
	if continues && !isNotable {
		j.continuesUntil = end.Add(BetweenReadings)
	}
	if isNotable || isSilence {
		j.hiddenUntil = end.Add(BetweenReadings)
	}
}

func (j *joiner) worst() Outage {
	if j.latest.IsOpen || j.longest.From.IsZero() || j.latest.Length().Likely > j.longest.Length().Likely {
		return j.latest
	}
	return j.longest
}

// Unjudged returns the partitions whose state was unknown for longer than in an ordinary failover.
func (all Spans) Unjudged(asOf time.Time) map[admin.TopicPartition]bool {
	found := map[admin.TopicPartition]bool{}
	for i := range all {
		if s := &all[i]; s.State == Unknown && s.Length(asOf).Likely >= s.notableAfter() {
			for _, at := range s.Partitions {
				found[at] = true
			}
		}
	}
	return found
}
