package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
)

// sameGapWithin is how far apart an event and a snapshot may date the end of one gap.
const sameGapWithin = 2 * time.Second

// addInterruption takes the event with which a supervisor continues after a gap. readAt is the time of the latest reading, or zero.
func addInterruption(l *list, e *admin.Event, readAt time.Time) {
	if e.Kind() != admin.KindObserver || e.Subject != admin.RecordingInterrupted || readAt.IsZero() || gapUntil(l, e.At) != nil {
		return
	}
	from := slices.MinFunc([]time.Time{readAt, e.At}, time.Time.Compare)
	l.add(failure.Span{State: failure.NotWatching, From: failure.At(from), To: failure.At(e.At)})
}

// addGap notes the time before a reading in which there was none.
func addGap(l *list, r reading, readAt time.Time) {
	gap := r.seen.Gap
	switch {
	case readAt.IsZero():
		l.add(failure.Span{State: failure.NotWatching, To: failure.At(r.seen.At)})
	case gap.To.After(readAt) && gapUntil(l, gap.To) == nil:
		l.add(failure.Span{State: failure.NotWatching, From: failure.At(failure.Later(gap.From, readAt)), To: failure.At(gap.To)})
	}
}

// gapUntil returns the gap that has ended at about a time, or nil.
func gapUntil(l *list, end time.Time) *failure.Span {
	return l.spans.In(failure.NotWatching).Where(func(s *failure.Span) bool { return s.To.Moment().Sub(end).Abs() < sameGapWithin }).Last()
}

// catchUp is how long after a gap the readings and events may still report what happened during it.
const catchUp = time.Second

// followsGap reports whether a time is the end of a gap, or one of the first readings after it.
func followsGap(at time.Time, gap *failure.Span) bool {
	since := at.Sub(gap.To.Moment())
	return !gap.From.IsZero() && since > -catchUp/2 && since < catchUp
}

// FollowsGap reports whether an event at a time may have happened earlier, while kdrill was not watching.
func (a *All) FollowsGap(at time.Time) bool {
	return slices.ContainsFunc(a.list.spans.In(failure.NotWatching), func(gap failure.Span) bool { return followsGap(at, &gap) })
}

// blur removes the limits that a gap has made false: a change that was seen at its end may have happened at any time during it.
func blur(partitions, gaps failure.Spans) {
	for _, gap := range gaps {
		for i := range partitions {
			switch s := &partitions[i]; {
			case followsGap(s.Begin(), &gap):
				s.From = failure.Before(s.Begin())
			case s.IsOpen() || !s.Begin().Before(gap.Begin()):
			case followsGap(s.To.Moment(), &gap), s.To.Moment().Equal(gap.Begin()): // the latter was restored from a file
				s.To = failure.After(gap.Begin())
			}
		}
	}
}
