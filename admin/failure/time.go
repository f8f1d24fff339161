package failure

import (
	"cmp"
	"math"
	"time"

	"kdrill/internal/human"
)

// Time is a moment, as exactly as it is known. If one limit is zero, only the other one is known. The zero Time means "not yet".
type Time struct {
	Earliest time.Time `json:"earliest,omitzero"`
	Latest   time.Time `json:"latest,omitzero"`
}

// At returns an exact time, such as that of a signal.
func At(t time.Time) Time { return Time{t, t} }

// Between returns the time of a change that a reading has shown, given the reading before it.
func Between(earliest, latest time.Time) Time {
	if earliest.After(latest) {
		return At(latest)
	}
	return Time{earliest, latest}
}

// Before returns the time of something that had already happened.
func Before(t time.Time) Time { return Time{Latest: t} }

// After returns the time of something that had not happened yet.
func After(t time.Time) Time { return Time{Earliest: t} }

// IsZero reports whether the time has not come.
func (t Time) IsZero() bool { return t.Earliest.IsZero() && t.Latest.IsZero() }

// Moment returns Latest, or Earliest if Latest is unknown.
func (t Time) Moment() time.Time { return cmp.Or(t.Latest, t.Earliest) }

// Length is a duration, as exactly as it is known.
type Length struct {
	Min    time.Duration
	Likely time.Duration // from the Moment of the start to the Moment of the end
	Max    time.Duration // Unlimited if an end has no limit
}

// Unlimited is the Max of a length that has only a lower limit.
const Unlimited = time.Duration(math.MaxInt64)

// Exactly returns an exact length.
func Exactly(d time.Duration) Length { return Length{d, d, d} }

// Until returns the length from the time to a later one.
func (t Time) Until(end Time) Length {
	l := Length{Likely: max(end.Moment().Sub(t.Moment()), 0), Max: Unlimited}
	if !t.Latest.IsZero() && !end.Earliest.IsZero() {
		l.Min = max(end.Earliest.Sub(t.Latest), 0)
	}
	if !t.Earliest.IsZero() && !end.Latest.IsZero() {
		l.Max = max(end.Latest.Sub(t.Earliest), 0)
	}
	return l
}

// String words the length: "1.9 s", "about 40 s", "at least 12 s", "at most 1.2 s", or "2.0 s to 40 s".
func (l Length) String() string {
	const negligible = 600 * time.Millisecond // two quick polls
	switch doubt := l.Max - l.Min; {
	case l.Max == Unlimited && l.Min == 0:
		return "an unknown time"
	case l.Max == Unlimited:
		return "at least " + human.Seconds(l.Min)
	case doubt <= max(negligible, l.Likely/10):
		return human.Seconds(l.Likely)
	case 2*max(l.Likely-l.Min, l.Max-l.Likely) <= l.Likely+negligible: // the error is at most about half of Likely
		return "about " + human.Seconds(l.Likely)
	case l.Min < negligible:
		return "at most " + human.Seconds(l.Max)
	}
	return human.Seconds(l.Min) + " to " + human.Seconds(l.Max)
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
