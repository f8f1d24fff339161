package panes

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestPeaksHideCommitsButNotARecoveryOrAnUnknownLag(t *testing.T) {
	at := func(second, lag int64) admin.LagPoint { return admin.LagPoint{At: time.Unix(second, 0), Lag: lag} }
	points := []admin.LagPoint{at(4, 90), at(5, 10), at(9, 95), at(10, 0), at(24, 7), at(25, -1)}
	got := LagsUntil(Peaks(points), time.Unix(25, 0), 5*time.Second, 6)
	if want := []float64{-1, 90, 95, 95, 0, -1}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestRatesAreDrawnAtTheirTimes(t *testing.T) {
	times := []time.Time{time.Unix(10, 0), time.Unix(11, 0), time.Unix(21, 0), time.Unix(23, 0), time.Unix(25, 0)}
	rates := []float64{5, 0, 100, -1, 8}
	for second, want := range map[int64]float64{9: -1, 10: 5, 16: 50, 22: -1, 24: -1, 25: 8} {
		if got := interpolate(rates, times, time.Unix(second, 0)); got != want {
			t.Errorf("second %d: %g, want %g", second, got, want)
		}
	}
}
