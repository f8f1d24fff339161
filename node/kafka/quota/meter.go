package quota

import (
	"time"
)

// Windows are the samples that a rate is computed over: quota.window.num and quota.window.size.seconds.
type Windows struct {
	Count int // at least 1; the last one is still being filled
	Size  time.Duration
}

// span returns the time covered by the full windows.
func (w Windows) span() time.Duration { return time.Duration(max(w.Count-1, 1)) * w.Size }

// meter measures a rate over the last windows.
type meter struct {
	samples []sample // oldest first
	used    time.Time
}

type sample struct {
	start time.Time
	sum   float64
}

// take records an amount and returns the pause that brings the rate back within the limit.
func (m *meter) take(w Windows, now time.Time, amount, limit float64) time.Duration {
	m.note(w, now, amount)
	span := m.elapsed(w, now)
	rate := m.total() / span.Seconds()
	if rate <= limit {
		return 0
	}
	if limit <= 0 {
		return w.span()
	}
	return time.Duration((rate - limit) / limit * float64(span))
}

// note adds an amount to the current window.
func (m *meter) note(w Windows, now time.Time, amount float64) {
	m.used = now
	m.forget(w, now)
	if n := len(m.samples); n == 0 || now.Sub(m.samples[n-1].start) >= w.Size {
		m.samples = append(m.samples, sample{start: now})
	}
	m.samples[len(m.samples)-1].sum += amount
}

// forget drops samples that are older than all windows.
func (m *meter) forget(w Windows, now time.Time) {
	drop := 0
	for drop < len(m.samples) && now.Sub(m.samples[drop].start) >= time.Duration(w.Count)*w.Size {
		drop++
	}
	m.samples = append(m.samples[:0], m.samples[drop:]...)
}

func (m *meter) total() (sum float64) {
	for _, s := range m.samples {
		sum += s.sum
	}
	return sum
}

// elapsed returns the time that the samples cover, but at least all windows except one.
func (m *meter) elapsed(w Windows, now time.Time) time.Duration {
	covered := now.Sub(m.samples[0].start)
	if missing := w.Count - 1 - int(covered/w.Size); missing > 0 {
		covered += time.Duration(missing) * w.Size
	}
	return max(covered, w.Size)
}
