package records

import (
	"maps"
	"time"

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
	since   time.Time // when the tail began to read new records
	latest  time.Time // of the last batch
	leftAt  time.Time // when a search has interrupted a tail that followed
}

type arrivalCell struct {
	from   time.Time
	counts map[int32]int64
}

// add counts a batch. Existing records begin the count again, because their arrival was not observed.
// A short search is no such gap.
func (a *arrivals) add(b *records.Batch, areNew bool) {
	before := a.reached
	a.reached = maps.Clone(b.To)
	a.latest = b.At
	const shortSearch = 3 * time.Second
	if !areNew && b.At.Sub(a.leftAt) > shortSearch {
		a.cells = nil
		a.since = b.At
	}
	if !areNew {
		return
	}

	from := b.At.Truncate(cellTime)
	for p, offset := range b.To {
		if was, isKnown := before[p]; isKnown && offset > was {
			a.cell(from).counts[p] += offset - was
		}
	}
}

func (a *arrivals) cell(from time.Time) arrivalCell {
	if n := len(a.cells); n == 0 || a.cells[n-1].from.Before(from) {
		a.cells = append(a.cells[max(n-maxCells, 0):], arrivalCell{from, map[int32]int64{}})
	}
	return a.cells[len(a.cells)-1]
}

// sums returns the arrivals of some partitions in n cells. Cells before the count began are negative.
func (a *arrivals) sums(partitions []int32, from time.Time, n int) []float64 {
	sums := make([]float64, n)
	for x := 0; x < n && (a.since.IsZero() || from.Add(time.Duration(x+1)*cellTime).Before(a.since)); x++ {
		sums[x] = -1
	}
	for _, c := range a.cells {
		x := int(c.from.Sub(from) / cellTime)
		if x < 0 || x >= n {
			continue
		}
		for _, p := range partitions {
			sums[x] += float64(c.counts[p])
		}
	}
	return sums
}

// isSilent reports whether the last seconds had at most one arrival, such as a record that the user has typed.
func (a *arrivals) isSilent(now time.Time) bool {
	const recent = 5 * time.Second
	n := len(a.cells)
	return n < 2 || now.Sub(a.cells[n-2].from) > recent
}
