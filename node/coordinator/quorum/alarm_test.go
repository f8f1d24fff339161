package quorum_test

import (
	"testing"
	"time"

	"kdrill/node/coordinator/quorum/alarm"
)

func TestEachSetReplacesTheTimeOfTheCall(t *testing.T) {
	for name, create := range map[string]func(func()) alarm.Alarm{"system": alarm.System, "runtime": alarm.Runtime} {
		t.Run(name, func(t *testing.T) {
			calls := make(chan time.Time, 1)
			a := create(func() { calls <- time.Now() })
			defer a.Close()
			for _, after := range []time.Duration{0, 5 * time.Millisecond, -time.Second, 20 * time.Millisecond} {
				a.Set(time.Hour)
				began := time.Now()
				a.Set(after)
				select {
				case at := <-calls:
					if at.Sub(began) < after {
						t.Errorf("a call after %v, want %v", at.Sub(began), after)
					}
				case <-time.After(time.Minute):
					t.Fatalf("no call after Set(%v)", after)
				}
			}
		})
	}
}
