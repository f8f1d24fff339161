package wording

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestALagThatDoesNotChangeIsNotCalledSteady(t *testing.T) {
	for lag, want := range map[int64]string{5: "keeps up", 5000: "stays behind"} {
		if got := ShortTrend(admin.Trend{Over: time.Minute, Least: lag}, lag, 10).Text; got != want {
			t.Errorf("a lag of %d: %q, want %q", lag, got, want)
		}
	}
}
