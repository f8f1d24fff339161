package replica

import (
	"context"
	"slices"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func TestAPauseOfTheProcessIsNotTakenForWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		takes := []time.Duration{0, time.Second, 25 * time.Second, 0}
		var rests []time.Duration
		ended := time.Now()
		new(Replicas).every(ctx, time.Second, func(time.Time) {
			rests = append(rests, time.Since(ended))
			time.Sleep(takes[len(rests)-1])
			ended = time.Now()
			if len(rests) == len(takes) {
				stop()
			}
		})
		if want := []time.Duration{time.Second, time.Second, 4 * time.Second, 5 * time.Second}; !slices.Equal(rests, want) {
			t.Errorf("it rests for %v, want %v", rests, want)
		}
	})
}
