// Package synctest is [testing/synctest], made safe for the race detector.
//
// In Go 1.26, all timers of a bubble share one context of the race detector. If two threads run due timers at the same moment, the
// process crashes: https://go.dev/issue/78156. The detector follows synchronisation, so it also finds races on one thread.
package synctest

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest" //nolint:depguard // this is the replacement

	"kdrill/internal/testkit/races"
)

// Test runs f in a bubble. With the race detector, the process has one thread for Go code until its last bubble ends.
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	if races.Enabled {
		enter()
		defer leave()
	}
	synctest.Test(t, f)
}

// Wait returns when every other goroutine of the bubble is durably blocked.
func Wait() { synctest.Wait() }

var (
	mu      sync.Mutex
	bubbles int
	threads int // GOMAXPROCS before the first bubble
)

func enter() {
	mu.Lock()
	defer mu.Unlock()
	if bubbles++; bubbles == 1 {
		threads = runtime.GOMAXPROCS(1)
	}
}

func leave() {
	mu.Lock()
	defer mu.Unlock()
	if bubbles--; bubbles == 0 {
		runtime.GOMAXPROCS(threads)
	}
}
