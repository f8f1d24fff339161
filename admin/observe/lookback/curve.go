package lookback

import (
	"sort"
	"time"
)

// Curve has the end of a partition over time, the oldest point first. Neither value ever falls. It is empty if the writes are unknown.
type Curve []Point

// Point is the end of a partition at a time.
type Point struct {
	At  time.Time
	End int64
}

// with returns the curve with a later point. Timestamps may be out of order, so it raises values that would fall.
func (c Curve) with(at time.Time, end int64) Curve {
	if n := len(c); n > 0 {
		at = latest(at, c[n-1].At)
		end = max(end, c[n-1].End)
	}
	return append(c, Point{at, end})
}

// Covers reports whether the end at a time is known.
func (c Curve) Covers(at time.Time) bool { return len(c) > 0 && !at.Before(c[0].At) }

// leastSteady is the number of records between two points from which they count as evenly spread.
const leastSteady = 8

// EndAt returns the end at a time that the curve covers. Single records count from their latest possible time, so that none seems to
// have waited.
func (c Curve) EndAt(at time.Time) int64 {
	i := sort.Search(len(c), func(i int) bool { return c[i].At.After(at) })
	if i == 0 {
		return c[0].End
	}
	from := c[i-1]
	if i == len(c) || c[i].End-from.End < leastSteady {
		return from.End
	}
	share := float64(at.Sub(from.At)) / float64(c[i].At.Sub(from.At))
	return from.End + int64(share*float64(c[i].End-from.End))
}

// TimeOf returns when a record was written, or zero if it is not within the curve.
func (c Curve) TimeOf(offset int64) time.Time {
	i := sort.Search(len(c), func(i int) bool { return c[i].End > offset })
	if i == 0 || i == len(c) {
		return time.Time{}
	}
	from := c[i-1]
	if c[i].End-from.End < leastSteady {
		return c[i].At
	}
	share := float64(offset+1-from.End) / float64(c[i].End-from.End)
	return from.At.Add(time.Duration(share * float64(c[i].At.Sub(from.At))))
}

// WaitAt returns how long a record had waited at a time. For a record before the curve, that is a lower bound.
func (c Curve) WaitAt(at time.Time, offset int64) time.Duration {
	if offset >= c.EndAt(at) {
		return 0
	}
	return max(0, at.Sub(latest(c.TimeOf(offset), c[0].At)))
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
