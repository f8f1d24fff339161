package security

import (
	"context"
	"errors"
	"sync"
	"time"

	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// longestExtension limits how long logins can delay a deadline, because a broker may hang in every login.
const longestExtension = time.Minute

// loginClock measures the time during which at least one login is under way.
type loginClock struct {
	mu      sync.Mutex
	running int
	since   time.Time     // when running rose above 0
	total   time.Duration // the time before since
}

// brokerLogins measures all logins of the process. A Kafka client shares its connections among requests, so a login
// cannot be assigned to the requests that wait for it.
var brokerLogins loginClock

// BeginLogin stops the clocks of [WithTimeout] until end is called.
func BeginLogin() (end func()) { return brokerLogins.begin() }

// WithTimeout is like [context.WithTimeout], but does not count the time of logins to brokers, which have their own limits.
// It is for work that may need new connections.
func WithTimeout(parent context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return brokerLogins.withTimeout(parent, limit)
}

func (c *loginClock) begin() (end func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == 0 {
		c.since = time.Now()
	}
	c.running++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.running--
		if c.running == 0 {
			c.total += time.Since(c.since)
		}
	}
}

func (c *loginClock) elapsed() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running > 0 {
		return c.total + time.Since(c.since)
	}
	return c.total
}

func (c *loginClock) withTimeout(parent context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	const shortestWait = 10 * time.Millisecond // the rest of the limit does not shrink during a login
	ctx, cancel := context.WithCancelCause(parent)
	began := time.Now()
	before := c.elapsed()
	background.Go(func() {
		for left := limit; left > 0; {
			if sleep.For(ctx, max(left, shortestWait)) != nil {
				return
			}
			left = limit + min(c.elapsed()-before, longestExtension) - time.Since(began)
		}
		cancel(context.DeadlineExceeded)
	})
	return timeoutContext{ctx, parent}, func() { cancel(nil) }
}

// timeoutContext reports a cancellation with the cause [context.DeadlineExceeded] as that error.
type timeoutContext struct {
	context.Context
	parent context.Context
}

// Err implements [context.Context].
func (c timeoutContext) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// Value implements [context.Context]. It hides the embedded context, so that derived contexts get their error from Err.
func (c timeoutContext) Value(key any) any { return c.parent.Value(key) }
