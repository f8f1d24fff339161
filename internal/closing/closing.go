// Package closing ties a listener to a context.
package closing

import (
	"context"
	"io"
	"sync"
)

// AtEnd closes a listener when ctx ends, or when closeNow is called. That call also waits for a close that has begun: Accept
// returns before the port is free.
func AtEnd(ctx context.Context, listener io.Closer) (closeNow func()) {
	closeOnce := sync.OnceFunc(func() { _ = listener.Close() }) // it may be closed already
	stop := context.AfterFunc(ctx, closeOnce)
	return func() {
		stop()
		closeOnce()
	}
}
