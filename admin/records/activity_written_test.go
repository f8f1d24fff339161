package records

import (
	"testing"
	"time"
)

func TestEmptyPeriodsAtBothEndsAreNoTimeOfWriting(t *testing.T) {
	for want, counts := range map[time.Duration][]int64{
		0:               {0, 0},
		time.Second:     {30000, 0, 0, 0},
		3 * time.Second: {0, 1, 0, 2, 0},
	} {
		if got := (&Activity{Period: time.Second, Counts: counts}).Written(); got != want {
			t.Errorf("%v: got %s, want %s", counts, got, want)
		}
	}
}
