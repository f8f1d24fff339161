package kclient

import (
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/identity"
)

// A quota limits how long the requests of a client may keep a broker busy. The broker answers a client that exceeds it, but
// ignores the next request on the same connection for a while. That is no sign of a broker that hangs.

// noticed is the shortest delay that users should know of.
const noticed = 200 * time.Millisecond

// throttle is the latest delay by a quota.
type throttle struct{ delay, at atomic.Int64 }

// apply records the delay that a response announces. The broker does not count as silent during this time.
func (t *throttle) apply(resp kmsg.Response, on *activity) {
	limited, ok := resp.(kmsg.ThrottleResponse)
	if !ok {
		return
	}
	ms, later := limited.Throttle()
	delay := time.Duration(ms) * time.Millisecond
	if later {
		on.excuse(delay)
	}
	t.record(delay)
}

// noteThrottle records a delay that the broker announces while a connection is set up.
func (p *activity) noteThrottle(delay time.Duration) {
	const longestByDefault = time.Second // quota.window.size.seconds
	switch {
	case p == nil:
	case delay == identity.UnknownDelay:
		p.excuse(longestByDefault)
	default:
		p.excuse(delay)
		p.throttle.record(delay)
	}
}

func (t *throttle) record(delay time.Duration) {
	if t != nil && delay >= noticed {
		t.delay.Store(int64(delay))
		t.at.Store(time.Now().UnixNano())
	}
}

// Throttled returns how long brokers delay the requests of this client because of a quota. It is 0 if they have not done so in the
// last seconds.
func (c *Client) Throttled() time.Duration {
	if time.Since(time.Unix(0, c.throttle.at.Load())) > 15*time.Second {
		return 0
	}
	return time.Duration(c.throttle.delay.Load())
}
