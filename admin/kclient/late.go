package kclient

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Late is not down. If a response is overdue, the client pings the broker over another connection. The request may take until its
// deadline while those pings are answered, and a broker that hangs is still noticed after [Config.Deadline].

// pingsPerLimit is the number of pings within the time for which a broker may be silent.
const pingsPerLimit = 3

// pingWhileLate excuses the silence on a connection for as long as the broker answers pings, until ctx ends.
func (c *Client) pingWhileLate(ctx context.Context, q *brokerRequest, on *activity, limit time.Duration) {
	begun := time.Now()
	pause := limit / pingsPerLimit
	timer := time.NewTimer(pause)
	defer timer.Stop()
	for time.Since(begun) < q.deadline {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		wait := pause - on.silent(begun)
		if wait > 0 {
			timer.Reset(wait)
			continue
		}
		isWorthAPing := on.hasAnswered.Load() // a broker that ignores a new connection would ignore another one
		if isWorthAPing && c.pingBeside(ctx, q.addr, on, limit-pause) {
			q.pings.Add(1)
		}
		timer.Reset(pause)
	}
	q.isLate.Store(true)
}

// pingBeside reports whether a broker answers a ping. The other connection does not count as silent meanwhile.
func (c *Client) pingBeside(ctx context.Context, addr string, other *activity, limit time.Duration) bool {
	ping := &brokerRequest{connKey: connKey{addr, pings}, req: APIVersions()}
	if !other.ping.CompareAndSwap(nil, ping) { // one ping excuses all requests of a connection
		return false
	}
	defer other.ping.Store(nil)
	// A cancelled ping would close its connection, and the next one would need a login.
	if _, err := c.sendOnce(context.WithoutCancel(ctx), ping, limit); err != nil {
		return false
	}
	other.excuse(0)
	return true
}

// Late reports whether a request reached its deadline although the broker answered pings.
func Late(err error) bool {
	e, ok := errors.AsType[*unansweredError](err)
	return ok && e.isLate
}

// SilentOnConnection reports whether a broker has accepted a connection, but missed the deadline of a request. Its address works then.
func SilentOnConnection(err error) bool {
	e, ok := errors.AsType[*unansweredError](err)
	return ok && (e.isLate || e.isConnected && TimedOut(e.err))
}

func (c *Client) isConnected(q *brokerRequest) bool {
	activity := q.activity.Load()
	return activity != nil && activity.isConnected.Load() && c.cfg.Route.Tunnel() == ""
}

// lateDisk is a request for the sizes of logs that reached its deadline. It may keep a thread for as long as a disk hangs.
type lateDisk struct {
	err   error
	until time.Time
}

// askDisks sends DescribeLogDirs. It repeats a late request once after a minute, and then daily or after the broker's restart.
func (c *Client) askDisks(ctx context.Context, q *brokerRequest) (kmsg.Response, error) {
	c.mu.Lock()
	last, wasLate := c.lateDisks[q.addr]
	c.mu.Unlock()
	if time.Now().Before(last.until) {
		return nil, last.err
	}
	resp, err := c.ask(ctx, q)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err == nil:
		delete(c.lateDisks, q.addr)
	case Late(err) && wasLate:
		c.lateDisks[q.addr] = lateDisk{err, time.Now().Add(longestOutage)}
	case Late(err):
		c.lateDisks[q.addr] = lateDisk{err, time.Now().Add(time.Minute)}
	}
	return resp, err
}
