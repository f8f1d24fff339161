package quorum

import (
	"sync"
	"time"

	"kdrill/node/coordinator/quorum/alarm"
)

// clock is the source of ticks. It delivers several at once if the node allows that, because waking up costs an idle node more than its
// work. A timer that fires late delivers only one stride, so a pause of the process does not count. It is safe for concurrent use.
type clock struct {
	tick    time.Duration
	deliver func() // reports that there are ticks to take

	mu        sync.Mutex
	stride    int         // ticks between two deliveries
	due       int         // ticks that were delivered, and are not taken yet
	timer     alarm.Alarm // nil unless the clock runs
	counted   time.Time   // the end of the last tick that was delivered or taken
	deliverAt time.Time
}

func (c *clock) start(newAlarm func(ring func()) alarm.Alarm) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counted = time.Now()
	c.timer = newAlarm(c.expire)
	c.schedule(c.tick)
}

func (c *clock) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timer.Close()
	c.timer = nil
}

// setStride sets the number of ticks between two deliveries.
func (c *clock) setStride(ticks int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ticks == c.stride {
		return
	}
	c.stride = ticks
	switch {
	case c.timer == nil:
	case ticks == 1:
		c.counted = time.Now().Add(-c.tick / 2) // the average remainder of a tick
		c.schedule(c.untilDelivery())
	default:
		c.schedule(c.untilDelivery())
	}
}

// take returns the ticks that have passed, and postpones the next delivery. A node that is awake anyway saves a wake-up with it.
func (c *clock) take() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer != nil {
		c.count(int(time.Since(c.counted).Round(c.tick) / c.tick))
	}
	ticks := min(c.due, c.stride)
	c.due = 0
	return ticks
}

// count adds ticks that have passed, and begins a stride. The caller holds mu, as for the following methods.
func (c *clock) count(ticks int) {
	if ticks <= 0 {
		return
	}
	c.due += ticks
	c.counted = c.counted.Add(time.Duration(ticks) * c.tick)
	if time.Since(c.counted) > c.tick/2 {
		c.counted = time.Now()
	}
	c.schedule(c.untilDelivery())
}

func (c *clock) untilDelivery() time.Duration {
	return time.Duration(c.stride)*c.tick - time.Since(c.counted)
}

func (c *clock) schedule(after time.Duration) {
	c.deliverAt = time.Now().Add(after)
	c.timer.Set(after)
}

// expire delivers a stride, unless the clock was stopped or postponed meanwhile. It takes mu itself.
func (c *clock) expire() {
	c.mu.Lock()
	isDue := c.timer != nil && !time.Now().Before(c.deliverAt)
	if isDue {
		c.count(c.stride)
	}
	c.mu.Unlock()
	if isDue {
		c.deliver()
	}
}
