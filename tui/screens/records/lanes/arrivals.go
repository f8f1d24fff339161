package lanes

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
)

// The time of one cell in a lane, and the number of cells that are kept.
const (
	cellTime = 500 * time.Millisecond
	maxCells = 120
)

// arrivals counts the offsets that the tail passes, by partition and time. So the counts depend on no filter, and cost nothing per record.
type arrivals struct {
	cells   []arrivalCell // the oldest first; those without arrivals are missing
	reached records.Place
	since   time.Time   // when the tail began to read new records
	latest  time.Time   // of the last batch
	leftAt  time.Time   // when the tail last stopped reading new records
	gaps    []admin.Gap // in which the tail read existing records instead, or none
}

type arrivalCell struct {
	from   time.Time
	counts map[int32]int64
}

// add counts a batch. Existing records leave a gap, because their offsets do not show when they arrived. An interruption within one cell
// leaves none: the offsets beyond the former end have arrived during it.
func (a *arrivals) add(b *records.Batch, areNew bool) {
	before := a.reached
	a.reached = maps.Clone(b.To)
	a.latest = b.At
	switch {
	case areNew:
	case a.since.IsZero() || a.leftAt.IsZero():
		a.since = b.At
		return
	case b.At.Sub(a.leftAt) <= cellTime:
		a.reached = furthest(before, b.To)
	default:
		isOutdated := func(g admin.Gap) bool { return g.From.Equal(a.leftAt) || b.At.Sub(g.To) > maxCells*cellTime }
		a.gaps = append(slices.DeleteFunc(a.gaps, isOutdated), admin.Gap{From: a.leftAt, To: b.At})
		return
	}

	from := b.At.Truncate(cellTime)
	for p, offset := range b.To {
		if was, isKnown := before[p]; isKnown && offset > was {
			a.cell(from).counts[p] += offset - was
		}
	}
}

func furthest(a, b records.Place) records.Place {
	all := records.Place{}
	maps.Copy(all, a)
	for p, offset := range b {
		all[p] = max(all[p], offset)
	}
	return all
}

func (a *arrivals) cell(from time.Time) arrivalCell {
	if n := len(a.cells); n == 0 || a.cells[n-1].from.Before(from) {
		a.cells = append(a.cells[max(n-maxCells, 0):], arrivalCell{from, map[int32]int64{}})
	}
	return a.cells[len(a.cells)-1]
}

// sums returns the arrivals of some partitions in n cells. A cell without arrivals is negative unless all of it was observed.
func (a *arrivals) sums(partitions []int32, from time.Time, n int) []float64 {
	sums := make([]float64, n)
	for _, c := range a.cells {
		x := int(c.from.Sub(from) / cellTime)
		if x < 0 || x >= n {
			continue
		}
		for _, p := range partitions {
			sums[x] += float64(c.counts[p])
		}
	}
	for x := range sums {
		begin := from.Add(time.Duration(x) * cellTime)
		end := begin.Add(cellTime)
		overlaps := func(g admin.Gap) bool { return g.From.Before(end) && begin.Before(g.To) }
		if sums[x] == 0 && (a.since.IsZero() || end.Before(a.since) || slices.ContainsFunc(a.gaps, overlaps)) {
			sums[x] = -1
		}
	}
	return sums
}

// hadStarted reports whether the tail had read new records by a time.
func (a *arrivals) hadStarted(at time.Time) bool { return !a.since.IsZero() && !at.Before(a.since) }

// isSilent reports whether the last seconds had at most one arrival, such as a record that the user has typed.
func (a *arrivals) isSilent(now time.Time) bool {
	const recent = 5 * time.Second
	n := len(a.cells)
	return n < 2 || now.Sub(a.cells[n-2].from) > recent
}
