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
	if e.Kind != admin.KindObserver || e.Subject != admin.RecordingInterrupted || readAt.IsZero() || gapUntil(l, e.At) != nil {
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
