package records

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin/records"
)

func TestASearchFromTheEndIncludesTheRecordsOnTheScreen(t *testing.T) {
	s := &Screen{start: records.Start{Kind: records.StartEnd}}
	if got := s.chosenStart(); got.Kind != records.StartLast {
		t.Errorf("the search starts at %+v", got)
	}
}

func TestASearchKeepsTheArrivalsAndLeavesAGapIfItTakesLongerThanACell(t *testing.T) {
	start := time.Unix(1000, 0)
	batch := func(end int64, after time.Duration) *records.Batch {
		return &records.Batch{Progress: records.Progress{To: records.Place{0: end}}, At: start.Add(after)}
	}
	for took, want := range map[time.Duration][]float64{cellTime: {4, 0, 0}, 2 * time.Second: {4, -1, -1}, 20 * time.Second: {4, -1, -1}} {
		var a arrivals
		a.add(batch(1, -time.Second), false)
		a.add(batch(5, 0), true)
		a.leftAt = start
		a.add(batch(5, took), false)
		if got := a.sums([]int32{0}, start, 3); !slices.Equal(got, want) {
			t.Errorf("after %s: %v, want %v", took, got, want)
		}
	}
}
