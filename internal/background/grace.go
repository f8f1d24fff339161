package background

import (
	"context"
	"sync"
	"time"
)

// WithGrace returns a context that ends some time after ctx, so that requests that were sent can still get their responses.
func WithGrace(ctx context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	graceful, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(grace, cancel) })
	return graceful, func() {
		stop()
		cancel()
	}
}

// unfinished has a reader for each step that must not be cut short.
var unfinished sync.RWMutex

// DelayExit makes [AwaitSteps] wait until done is called. It is for a step that leaves damage if the program ends in its middle.
// Such steps must not be nested.
func DelayExit() (done func()) {
	unfinished.RLock()
	return unfinished.RUnlock
}

// AwaitSteps returns when all steps of [DelayExit] are done, and keeps new ones from starting. It calls notify if it has to wait.
func AwaitSteps(notify func()) {
	if !unfinished.TryLock() {
		notify()
		unfinished.Lock()
	}
}
