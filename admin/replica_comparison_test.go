package admin

import (
	"testing"
	"time"
)

func TestAFollowerMayFallBehindJustBeforeItsStandstill(t *testing.T) {
	start := time.Unix(1000, 0)
	still := Standstill{From: start, To: start.Add(4 * time.Second)}
	for earlier, want := range map[time.Duration]Standstill{time.Second: still, time.Minute: {From: start.Add(-time.Minute)}} {
		c := ReplicaComparison{Standstill: still, Followers: []FollowerEnd{{Broker: 2, BehindSince: start.Add(-earlier)}}}
		if got := c.WaitFor(2); got != want {
			t.Errorf("%s earlier: got %v, want %v", earlier, got, want)
		}
	}
}
