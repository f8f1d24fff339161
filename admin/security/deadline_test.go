package security

import (
	"context"
	"errors"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func TestADeadlineDoesNotCountLogins(t *testing.T) {
	for name, c := range map[string]struct {
		logins [][2]time.Duration // the beginning and duration of each, in seconds
		want   time.Duration
	}{
		"no login":           {nil, 10},
		"successive logins":  {[][2]time.Duration{{1, 8}, {10, 8}}, 26},
		"overlapping logins": {[][2]time.Duration{{1, 8}, {3, 8}}, 20},
		"a login too late":   {[][2]time.Duration{{11, 8}}, 10},
		"an endless login":   {[][2]time.Duration{{1, 1000}}, 70},
	} {
		synctest.Test(t, func(t *testing.T) {
			var clock loginClock
			for _, login := range c.logins {
				time.AfterFunc(login[0]*time.Second, func() { time.AfterFunc(login[1]*time.Second, clock.begin()) })
			}
			began := time.Now()
			ctx, cancel := clock.withTimeout(t.Context(), 10*time.Second)
			defer cancel()
			derived, stop := context.WithCancel(ctx)
			defer stop()
			<-derived.Done()
			if took := time.Since(began); took != c.want*time.Second || !errors.Is(derived.Err(), context.DeadlineExceeded) {
				t.Errorf("%s: %v after %s, want %d s", name, derived.Err(), took, c.want)
			}
		})
	}
}
