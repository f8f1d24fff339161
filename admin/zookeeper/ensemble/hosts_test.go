package ensemble

import (
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// A server that runs and has no quorum takes each connection and ends it at once: it must not be asked thousands of times a second.
func TestAServerThatGivesNoSessionIsNotAskedWithoutAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, begun := &hosts{}, time.Now()
		_ = h.Init([]string{"a"})
		next := func(waits time.Duration) {
			t.Helper()
			h.Next()
			if waited := time.Since(begun); waited != waits {
				t.Errorf("waited %v, want %v", waited, waits)
			}
			begun = time.Now()
		}
		next(0)
		next(pause)
		next(pause)
		h.Connected()
		next(0) // the session's server is gone: another one may be there
		next(pause)
	})
}
