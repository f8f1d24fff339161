package admin

import (
	"slices"
	"time"
)

// Beginning is when something began, and how well that is known. The moment at which kdrill first looked is only a bound.
type Beginning struct {
	Kind BeginningKind `json:"kind"`
	// Earliest and Latest enclose the true time. They are equal if it was observed, and a bound has no Earliest.
	Earliest time.Time `json:"earliest,omitzero"`
	Latest   time.Time `json:"latest"`
}

// BeginningKind says where the time of a beginning comes from.
type BeginningKind string

// The kinds of beginnings.
const (
	Observed BeginningKind = "observed"
	Inferred BeginningKind = "inferred" // from what Kafka or an earlier reading remembers
	Before   BeginningKind = "before"   // it had already begun
)

// ExactWithin is the widest range that counts as one moment.
const ExactWithin = 5 * time.Second

// InferredBetween returns a beginning in a range.
func InferredBetween(earliest, latest time.Time) Beginning {
	return Beginning{Kind: Inferred, Earliest: earliest, Latest: latest}
}

// BeganBefore returns a bound.
func BeganBefore(latest time.Time) Beginning { return Beginning{Kind: Before, Latest: latest} }

// IsExact reports whether one moment stands for the beginning. Otherwise every duration since [Beginning.At] is a lower limit.
func (b Beginning) IsExact() bool { return b.Kind != Before && b.Latest.Sub(b.Earliest) <= ExactWithin }

// At returns the moment of an exact beginning, or else the time by which it had happened.
func (b Beginning) At() time.Time {
	if b.IsExact() {
		return b.Earliest
	}
	return b.Latest
}

// Looks are the latest times at which an observation began or continued after a gap, the oldest first.
type Looks []time.Time

const (
	maxLooks = 8
	// firstReadingTakes is how long an observer needs to read all parts of a cluster once.
	firstReadingTakes = 15 * time.Second
)

// With returns a copy with further times. It keeps the first one, from which the oldest histories count.
func (l Looks) With(times ...time.Time) Looks {
	all := slices.Concat(l, times)
	slices.SortFunc(all, time.Time.Compare)
	return slices.Delete(all, min(1, len(all)), max(min(1, len(all)), len(all)-maxLooks+1))
}

// Last returns since when the cluster has been observed without a gap, or zero.
func (l Looks) Last() time.Time {
	if len(l) == 0 {
		return time.Time{}
	}
	return l[len(l)-1]
}

// KindOf returns the kind of a beginning that a history has dated.
func (l Looks) KindOf(at time.Time) BeginningKind {
	isFirstSight := func(look time.Time) bool { return !at.Before(look) && at.Sub(look) < firstReadingTakes }
	switch {
	case slices.ContainsFunc(l, isFirstSight):
		return Before
	case at.Before(l.Last()):
		return Inferred
	}
	return Observed
}
