package rules

import (
	"testing"
	"time"

	"kdrill/admin"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func TestADelayDoesNotGrowFasterThanTime(t *testing.T) {
	for delay, want := range map[time.Duration]bool{8 * time.Minute: true, 7 * 24 * time.Hour: false} {
		g := &admin.Group{ID: "billing", At: noon, Lag: 9000, Members: []admin.Member{{ID: "m"}}}
		g.Partitions = []admin.GroupLag{{Topic: "orders", Member: "m", Lag: 9000}}
		g.History.Progress = []admin.Progress{{At: noon.Add(-10 * time.Minute)}, {At: noon, Delay: delay, Lag: 9000}}
		if got := delayGrows(g); got != want {
			t.Errorf("a delay of %s after ten minutes: behind is %v, want %v", delay, got, want)
		}
	}
}
