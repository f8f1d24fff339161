package recording

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Gap is a time in which nothing was recorded. It begins with the last moment before it.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// lateness is how much later than planned a moment may follow before the time between counts as a gap.
const lateness = 20 * time.Second

// nextDue returns the latest time at which a writer that runs stores the moment after m.
func (m moment) nextDue() time.Time {
	return m.at.Add(max(calm, pauseAfter(m.file.blocks[m.index].size, mostBytes)) + lateness)
}

// findGaps returns the gaps between moments: long ones, as after a stop or a sleep of the computer, and those that an event reports.
func (r *Recording) findGaps(events []admin.Event) []Gap {
	var restarts []time.Time
	for _, e := range events {
		if e.Kind() == admin.KindObserver && e.Subject == admin.RecordingInterrupted {
			restarts = append(restarts, e.At.Truncate(time.Millisecond)) // like the times of moments
		}
	}
	var gaps []Gap
	for i := 1; i < len(r.moments); i++ {
		before := r.moments[i-1]
		gap := Gap{From: before.at, To: r.moments[i].at}
		isWithin := func(at time.Time) bool { return at.After(gap.From) && !at.After(gap.To) }
		if slices.ContainsFunc(restarts, isWithin) || gap.To.After(before.nextDue()) {
			gaps = append(gaps, gap)
		}
	}
	return gaps
}
