package quota

import (
	"sync"
	"time"
)

// Rate measures the frequency of an event, for limits that do not belong to a client.
type Rate struct {
	windows Windows

	mu sync.Mutex
	m  meter
}

// NewRate returns a rate of 0.
func NewRate(w Windows) *Rate { return &Rate{windows: w} }

// Take records an event and returns the pause that brings the rate back within a limit, but at most one window.
func (r *Rate) Take(limit float64, now time.Time) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return min(r.m.take(r.windows, now, 1, limit), r.windows.Size)
}

// Undo removes the last recorded event, because it did not happen in the end.
func (r *Rate) Undo(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.m.note(r.windows, now, -1)
}

// PerSecond returns the current rate.
func (r *Rate) PerSecond(now time.Time) float64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.m.forget(r.windows, now)
	if len(r.m.samples) == 0 {
		return 0
	}
	return r.m.total() / r.m.elapsed(r.windows, now).Seconds()
}
