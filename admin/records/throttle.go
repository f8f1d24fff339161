package records

import (
	"context"
	"sync/atomic"
	"time"
)

// noticedDelay is the shortest delay by a quota that a tail reports.
const noticedDelay = 200 * time.Millisecond

// throttle is what a tail knows about a quota. A broker answers a client that exceeds one with no records and a delay (KIP-219), so
// the topic would only seem to be quiet.
type throttle struct {
	isDescribed atomic.Bool // the goroutines of all fetches share it

	text  string
	until time.Time
}

// current returns the sentence about the quota while it delays the tail, and otherwise "".
func (t *throttle) current() string {
	if t.text == "" || time.Now().After(t.until) {
		return ""
	}
	return t.text
}

// describeThrottle returns a sentence for the first noticeable delay, and otherwise "". It runs in the goroutine of a fetch.
func (r *reading) describeThrottle(ctx context.Context, delay time.Duration) string {
	if delay < noticedDelay || r.spec.DescribeThrottle == nil || r.spec.isSample() || r.throttle.isDescribed.Swap(true) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	return r.spec.DescribeThrottle(ctx, delay)
}

// noteThrottle reports a quota at once, because the next records may take minutes.
func (r *reading) noteThrottle(a *answer) {
	const linger = 5 * time.Second // delayed and prompt answers alternate
	if until := a.at.Add(a.delay + linger); a.delay >= noticedDelay && until.After(r.throttle.until) {
		r.throttle.until = until
	}
	if a.quota != "" {
		r.throttle.text = a.quota
		r.tell(a.quota)
	}
}
