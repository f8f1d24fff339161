package feed

import (
	"slices"
	"strings"
	"time"

	"kdrill/cluster/fault/recovery"
)

// stopwatch shows how the cluster recovers from faults. The supervisor measures the times.
type stopwatch struct {
	clocks    []recovery.Clock  // the newest last
	symptoms  recovery.Symptoms // only without a supervisor
	dismissed time.Time         // the user has dismissed the results from before
}

// resultTime is how long the result is visible after the last recovery.
const resultTime = 3 * time.Minute

// visible returns the open faults with all that overlap with them, or else the latest results. Those end together, so that no fault gets
// the blame for the effects of another one.
func (w *stopwatch) visible(now time.Time) []recovery.Clock {
	if w.running() {
		return recovery.Overlapping(w.clocks)
	}
	isFresh := func(c recovery.Clock) bool { return now.Sub(c.OverAt) <= resultTime && c.OverAt.After(w.dismissed) }
	if !slices.ContainsFunc(w.clocks, isFresh) {
		return nil
	}
	return w.clocks
}

// observe takes the clocks of a cluster without a supervisor. A recovery is final once its last events have arrived. Otherwise a later
// move to the same broker would continue it.
func (w *stopwatch) observe(clocks []recovery.Clock, now time.Time) {
	const lateEvents = 5 * time.Second
	for _, known := range w.clocks {
		i := slices.IndexFunc(clocks, func(c recovery.Clock) bool { return c.Fault.At.Equal(known.Fault.At) })
		if i >= 0 && !known.Open() && now.Sub(known.OverAt) > lateEvents {
			clocks[i] = known
		}
	}

	for _, c := range w.symptoms {
		clocks = append(clocks, *c)
	}
	slices.SortStableFunc(clocks, func(a, b recovery.Clock) int { return a.Fault.At.Compare(b.Fault.At) })
	w.clocks = clocks
}

// dismiss hides the results and reports whether there were any.
func (w *stopwatch) dismiss(now time.Time) bool {
	hasResults := !w.running() && len(w.visible(now)) > 0
	w.dismissed = now
	return hasResults
}

// running reports whether a fault is open.
func (w *stopwatch) running() bool {
	return slices.ContainsFunc(w.clocks, func(c recovery.Clock) bool { return c.Open() })
}

// counting reports whether a time on the screen changes every tenth of a second.
func (w *stopwatch) counting(now time.Time) bool {
	return slices.ContainsFunc(w.clocks, func(c recovery.Clock) bool {
		return c.Open() && now.Sub(c.Fault.At) < time.Minute && (c.Left(now) > 0 || !c.Waits())
	})
}

// what names the open faults: broker-2 killed, broker-3 paused.
func (w *stopwatch) what() string {
	var all []string
	for _, c := range recovery.Join(w.clocks) {
		if c.Open() {
			all = append(all, c.What())
		}
	}
	return strings.Join(all, ", ")
}
