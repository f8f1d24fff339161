package history

import (
	"cmp"
	"slices"
	"time"
)

// arrivals remembers when the records of a partition appeared, from the readings of its end. So lag in time needs no
// request, and does not depend on the clocks of producers. Older records are known less precisely.
type arrivals struct {
	base  int64 // the first end that was read
	begun int64 // when, in Unix milliseconds
	spans []arrival
}

// arrival says that the offsets before end, after those of the span before, appeared between two times.
type arrival struct{ from, to, end int64 }

const mostArrivals = 24

// add notes an end that was read at a time. The reading before was at from.
func (a *arrivals) add(from, at time.Time, end int64) {
	now := at.UnixMilli()
	last := a.end()
	switch {
	case a.begun == 0 || end < last: // the log was cut, or is another one
		*a = arrivals{base: end, begun: now}
		return
	case end == last:
		return
	case len(a.spans) == mostArrivals: // join the neighbours that lose the least precision for their age
		best, least := 0, 2.0
		for i := range len(a.spans) - 1 {
			if lost := float64(a.spans[i+1].to-a.spans[i].from) / float64(now-a.spans[i].from+1); lost < least {
				best, least = i, lost
			}
		}
		a.spans[best+1].from = a.spans[best].from
		a.spans = slices.Delete(a.spans, best, best+1)
	}
	a.spans = append(a.spans, arrival{from.UnixMilli(), now, end})
}

// end returns the last end that was read.
func (a *arrivals) end() int64 {
	if n := len(a.spans); n > 0 {
		return a.spans[n-1].end
	}
	return a.base
}

// of returns when an offset appeared: at the earliest, probably, and at the latest. Unknown times are zero.
func (a *arrivals) of(offset int64) (from, likely, to time.Time) {
	if a == nil || a.begun == 0 {
		return
	}
	if offset < a.base {
		return from, likely, time.UnixMilli(a.begun)
	}
	i, _ := slices.BinarySearchFunc(a.spans, offset+1, func(s arrival, end int64) int { return cmp.Compare(s.end, end) })
	if i == len(a.spans) {
		return
	}
	s, first := a.spans[i], a.base
	if i > 0 {
		first = a.spans[i-1].end
	}
	share := (float64(offset-first) + 0.5) / float64(s.end-first)
	return time.UnixMilli(s.from), time.UnixMilli(s.from + int64(share*float64(s.to-s.from))), time.UnixMilli(s.to)
}

// precise reports whether two times are close enough, for their age, to do without the record's timestamp.
func precise(from, to, now time.Time) bool {
	return !from.IsZero() && to.Sub(from) <= max(QuarterMinute, now.Sub(to)/3)
}
