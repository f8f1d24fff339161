package failure

import (
	"slices"
	"time"
)

// Failure is one fault, or several that overlap, with their spans. If partitions fail without a known fault, it has only spans.
type Failure struct {
	Faults []Fault `json:"faults,omitempty"` // the oldest first
	Spans  Spans   `json:"spans,omitempty"`
	// AsOf is the time of the latest reading. An open span is measured up to AsOf, and not to the current time.
	AsOf time.Time `json:"as_of,omitzero"`
}

// IsZero reports whether the failure has no faults. It may still have spans.
func (f Failure) IsZero() bool { return len(f.Faults) == 0 }

// IsSame reports whether another failure has the very same faults and spans. It compares no contents, so that it is cheap.
func (f Failure) IsSame(other Failure) bool {
	return isSameSlice(f.Faults, other.Faults) && isSameSlice(f.Spans, other.Spans)
}

func isSameSlice[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

// IsOpen reports whether the cluster has not recovered from one of the faults.
func (f Failure) IsOpen() bool {
	return slices.ContainsFunc(f.Faults, func(one Fault) bool { return one.IsOpen() })
}

// Begin returns the time of the first fault, or zero.
func (f Failure) Begin() time.Time {
	if f.IsZero() {
		return time.Time{}
	}
	return f.Faults[0].Begin()
}

// End returns the latest end of a target, or zero. Other targets may still be open.
func (f Failure) End() (end time.Time) {
	for _, t := range TargetsOf(f.Faults) {
		end = Later(end, t.End.At)
	}
	return end
}

// Shown returns the index of the fault that screens show first: the newest open one, or else the newest one. It is -1 without faults.
func (f Failure) Shown() int {
	for i := range slices.Backward(f.Faults) {
		if f.Faults[i].IsOpen() {
			return i
		}
	}
	return len(f.Faults) - 1
}

// CausedBy returns the spans of one fault.
func (f Failure) CausedBy(one *Fault) Spans {
	return f.Spans.Where(func(s *Span) bool { return one.HasKey(s.Cause) })
}

// Where returns the failure with only some of its faults. It keeps all spans, which show what else has failed meanwhile.
func (f Failure) Where(matches func(*Fault) bool) Failure {
	f.Faults = slices.DeleteFunc(slices.Clone(f.Faults), func(one Fault) bool { return !matches(&one) })
	return f
}

// Alone returns a failure with one fault, the spans that it has caused, and the gaps in the readings.
func (f Failure) Alone(one *Fault) Failure {
	return Failure{Faults: []Fault{*one}, Spans: append(f.CausedBy(one), f.Spans.In(NotWatching)...), AsOf: f.AsOf}
}

// Rewind returns the failure as it was at an earlier time.
func (f Failure) Rewind(at time.Time) Failure {
	if !at.Before(f.AsOf) {
		return f
	}

	then := Failure{Spans: f.Spans.Rewind(at), AsOf: at}
	for _, one := range f.Faults {
		one.Targets = slices.DeleteFunc(slices.Clone(one.Targets), func(t Target) bool { return t.Event.At.After(at) })
		for i := range one.Targets {
			t := &one.Targets[i]
			t.Losses = slices.DeleteFunc(slices.Clone(t.Losses), func(l Loss) bool { return l.At.After(at) })
			if t.End.At.After(at) {
				t.End = End{}
			}
			isHarmed := len(then.CausedBy(one.Only(i)).In(Harmed...).Open()) > 0
			t.IsUndone, t.Hindrance = t.IsUndone && !isHarmed, "" // only the present hindrance is known
		}
		if len(one.Targets) > 0 {
			then.Faults = append(then.Faults, one)
		}
	}
	return then
}

// Join merges sorted failures for one time axis. It keeps the faults that began between from and to. A zero to means no limit.
func Join(all []Failure, from, to time.Time) (joined Failure) {
	for _, f := range all {
		f = f.Where(func(one *Fault) bool { return !one.Begin().Before(from) && (to.IsZero() || !one.Begin().After(to)) })
		if f.IsZero() {
			continue
		}

		isNew := func(s *Span) bool { return s.Cause != "" || joined.IsZero() || s.Begin().After(joined.AsOf) }
		joined = Failure{
			Faults: append(joined.Faults, f.Faults...), AsOf: f.AsOf,
			Spans: append(joined.Spans.CutShort(joined.AsOf), f.Spans.Where(isNew)...),
		}
	}
	return joined
}

// Absence returns the span in which a target could not do its work, or nil if that has not begun. It ends when a paused or impaired
// node is released, or when a dead one has registered again.
func (f Failure) Absence(t *Target) *Span {
	key, own := t.Key(), f.Spans.Of(t.Node())
	harmed := own.In(Harmed...).Where(func(s *Span) bool { return s.Cause == key })
	if len(harmed) == 0 {
		return nil
	}

	absence := harmed[0]
	absence.To = harmed.Last().To
	if len(harmed.Open()) > 0 {
		absence.To = Time{}
	}
	if t.IsLate {
		absence.From = Before(absence.Begin())
	}
	if absence.IsOpen() || t.Group != "" || len(harmed.In(Dead)) == 0 {
		return &absence
	}

	if unregistered := own.In(Unregistered).During(absence.To.Moment(), t.End.At).Last(); unregistered != nil {
		absence.To = unregistered.To
	} else if start := own.In(CatchingUp).During(absence.To.Moment(), t.End.At).Last(); start != nil {
		absence.To = start.To // it has restarted before its session expired, or it never registers
	}
	return &absence
}

// Detection returns when the session of a target expired, or zero. That precedes the fault if the node had already left.
func (f Failure) Detection(t *Target) Time {
	if spans := f.Spans.Of(t.Node()).In(Unregistered).During(t.Event.At, t.End.At); len(spans) > 0 {
		return spans[0].From
	}
	return Time{}
}

// EndOf returns when the cluster had recovered from a target, or zero. Its node must have caught up after its last abnormal state. A
// group recovers without its consumer, once other members read the partitions.
func (all Spans) EndOf(t *Target) (end time.Time) {
	final, mustEnd := CatchingUp, append([]State{Unregistered, CatchingUp}, Harmed...)
	if len(all.In(NoReader).Where(func(s *Span) bool { return s.Cause == t.Key() })) > 0 {
		final, mustEnd = NoReader, []State{NoReader}
	}

	own := all.In(mustEnd...).Where(func(s *Span) bool { return s.Cause == t.Key() })
	if len(own.In(final)) == 0 || len(own.Open()) > 0 {
		return time.Time{}
	}
	for i := range own {
		end = Later(end, own[i].To.Moment())
	}
	return Later(end, t.Event.At)
}
