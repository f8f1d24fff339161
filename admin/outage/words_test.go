package outage

import (
	"testing"
	"time"
)

func TestALowerLimitHoldsForEveryPartitionThatItNames(t *testing.T) {
	differing := Share{Partitions: 2, Shortest: 31 * time.Second, Longest: 34 * time.Second}
	unsure := differing
	unsure.IsAtLeast = true
	for name, a := range map[string]Answer{
		"partly observed":  {Total: 4, Worst: differing, IsPartial: true},
		"unknown for long": {Total: 4, Worst: unsure},
	} {
		const want = "writes stopped for at least 31.0 s on 2 of 4 partitions"
		if got := a.Statements(time.Time{}, false).Main.Long(); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
