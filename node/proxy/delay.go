package proxy

import (
	"time"
)

// A delay counts from the arrival of each request, as on a long link. So the proxy continues to read, and keeps the requests that are not due.

const (
	mostDelayed  = 32 << 20 // bytes of one connection; further requests wait in the client
	leastDelayed = 4 << 10  // what a small request counts, for its goroutine
)

// delaying reports whether earlier requests have not reached the broker yet.
func (e *exchange) delaying() bool {
	if e.delivered == nil {
		return false
	}
	select {
	case <-e.delivered:
		return false
	default:
		return true
	}
}

// enqueue sends a frame to the broker after its delay, and after all earlier ones.
func (e *exchange) enqueue(a *asked, frame []byte) error {
	weight := int64(min(max(len(frame), leastDelayed), mostDelayed))
	if err := e.room.Acquire(e.ctx, weight); err != nil {
		return err
	}
	earlier, done := e.delivered, make(chan struct{})
	e.delivered = done
	go func() {
		defer close(done)
		defer e.room.Release(weight)
		if earlier != nil {
			<-earlier
		}
		if f := a.delay; f != nil {
			select {
			case <-time.After(time.Until(a.at.Add(time.Duration(f.Delay) * time.Millisecond))):
			case <-f.ctx.Done():
			case <-e.ctx.Done():
			}
		}
		_, _ = e.broker.Write(frame) // the reader of responses notices the end of the connection
	}()
	return nil
}
