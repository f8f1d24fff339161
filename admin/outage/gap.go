package outage

import (
	"slices"
	"time"

	"kdrill/admin"
)

const (
	// backlogTime is how long after a gap an observer may still learn of changes that happened in it.
	backlogTime = 2 * time.Second
	// briefGap is about as long as a takeover by a new supervisor, with the time since the last stored reading.
	briefGap = 4 * time.Second
	maxGaps  = 256
)

// WithGap returns the history with a time in which nothing was observed, unless it has a gap that ends with it.
func (h History) WithGap(gap admin.Gap) History {
	isSame := func(known admin.Gap) bool { return known.To.Sub(gap.To).Abs() < backlogTime }
	if gap.To.IsZero() || slices.ContainsFunc(h.Gaps, isSame) {
		return h
	}

	if len(h.Gaps) == maxGaps {
		h.From = h.Gaps[0].To
		h.Gaps = h.Gaps[1:]
	}
	h.Gaps = append(slices.Clip(h.Gaps), gap)
	return h
}

// Covers reports whether the history is complete since a time.
func (h History) Covers(since time.Time) bool {
	isLater := func(gap admin.Gap) bool { return gap.To.After(since) }
	return !h.From.IsZero() && !h.From.After(since) && !slices.ContainsFunc(h.Gaps, isLater)
}

// doubtGaps marks an answer whose fault touches a gap. An outage that seems to end right after one may have ended much earlier. Any other
// gap may hide a beginning, or a whole outage. Outages that were measured to their end before it stay exact, and so do those
// that lasted through a brief one.
func (h History) doubtGaps(a *Answer, f Cause) {
	var failures []Period
	for _, gap := range h.Gaps {
		if gap.To.Add(backlogTime).Before(f.From) || !f.To.IsZero() && gap.From.After(f.To) {
			continue
		}
		if failures == nil {
			failures = h.OfUsers().Where(func(s *Span) bool { return s.Condition.Fails() }).Periods()
		}

		isBrief := gap.To.Sub(gap.From) <= briefGap
		if len(failures) > 0 && !slices.ContainsFunc(failures, func(p Period) bool { return p.To.IsZero() || p.To.After(gap.From) }) {
			a.HasGap = a.HasGap || !isBrief
			continue
		}

		hidesEnd := slices.ContainsFunc(failures, func(p Period) bool { return p.To.Sub(gap.To).Abs() < backlogTime })
		hidesBeginning := slices.ContainsFunc(failures, func(p Period) bool { return p.From.After(gap.From) })
		a.HasGap = true
		a.IsEndUnseen = a.IsEndUnseen || hidesEnd
		a.IsPartial = a.IsPartial || hidesBeginning || !hidesEnd && (!isBrief || len(failures) == 0)
	}
}
