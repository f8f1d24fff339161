package synctest

import (
	"runtime"
	"sync"
	"testing"
	"time"
)

// With the race detector, the standard package crashes here.
func TestTimersThatAreDueTogetherFireInOverlappingBubbles(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	t.Cleanup(func() {
		if after := runtime.GOMAXPROCS(0); after != before {
			t.Errorf("GOMAXPROCS is %d after the bubbles, want %d", after, before)
		}
	})
	for name, timers := range map[string]int{"short": 2_000, "long": 20_000} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			Test(t, func(*testing.T) { awaitDueTimers(timers) })
		})
	}
}

func awaitDueTimers(each int) {
	var running sync.WaitGroup
	for range 8 {
		running.Go(func() {
			for range each {
				<-time.After(0)
			}
		})
	}
	running.Wait()
}
