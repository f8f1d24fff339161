package records

import (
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

func TestAShortSearchKeepsTheArrivals(t *testing.T) {
	start := time.Unix(1000, 0)
	for took, want := range map[time.Duration]int{cellTime: 1, time.Minute: 0} {
		a := arrivals{reached: records.Place{0: 1}}
		a.add(&records.Batch{Progress: records.Progress{To: records.Place{0: 5}}, At: start}, true)
		a.leftAt = start
		a.add(&records.Batch{Progress: records.Progress{To: records.Place{0: 5}}, At: start.Add(took)}, false)
		if len(a.cells) != want {
			t.Errorf("after %s: %d cells, want %d", took, len(a.cells), want)
		}
	}
}
