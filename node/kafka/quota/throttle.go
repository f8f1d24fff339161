package quota

import (
	"sync"
	"sync/atomic"
	"time"
)

// Throttle limits the replication traffic in bytes per second. While the rate over the windows exceeds the limit,
// leaders return less to followers, or followers request less (KIP-73). A single request may exceed the limit, because
// the rate is checked before it.
type Throttle struct {
	windows Windows
	limit   atomic.Int64

	mu    sync.Mutex
	meter meter
}

// NewThrottle returns a throttle without a limit.
func NewThrottle(w Windows) *Throttle {
	t := &Throttle{windows: w}
	t.limit.Store(-1)
	return t
}

// SetLimit sets the limit in bytes per second; negative means no limit. The measured traffic stays.
func (t *Throttle) SetLimit(rate int64) { t.limit.Store(rate) }

// Note records copied bytes.
func (t *Throttle) Note(bytes int, now time.Time) {
	if bytes == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.meter.note(t.windows, now, float64(bytes))
}

// Rate returns the recent rate in bytes per second.
func (t *Throttle) Rate(now time.Time) float64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	total, span := t.measured(now)
	return total / span.Seconds()
}

// Rest returns how long copying must pause, or 0 while the rate is within the limit.
func (t *Throttle) Rest(now time.Time) time.Duration {
	limit := t.limit.Load()
	if limit < 0 {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	total, span := t.measured(now)
	if total/span.Seconds() <= float64(limit) {
		return 0
	}
	forgotten := time.Duration(t.windows.Count)*t.windows.Size - span // after this time at the latest, the samples have expired
	even := total/float64(limit) - span.Seconds()
	return max(min(forgotten, time.Duration(min(even, forgotten.Seconds())*float64(time.Second))), time.Millisecond)
}

// measured returns the bytes in the windows and the time since the oldest began, but at least one window. The caller
// holds mu.
func (t *Throttle) measured(now time.Time) (total float64, span time.Duration) {
	t.meter.forget(t.windows, now)
	if len(t.meter.samples) == 0 {
		return 0, t.windows.Size
	}
	return t.meter.total(), max(now.Sub(t.meter.samples[0].start), t.windows.Size)
}
