package parts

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
