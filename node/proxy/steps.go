package proxy

import (
	"time"

	"kdrill/admin/apps/waits"
)

// note adds a step. The caller holds the mutex.
func (c *client) note(s waits.Step) {
	if len(c.steps) == mostStalls {
		c.steps = c.steps[1:]
	}
	c.steps = append(c.steps, s)
}

// refused records an error for a partition. The caller holds the mutex.
func (c *client) refused(does string, at waits.Partition, code int16, now time.Time) {
	c.failed(code)
	c.note(waits.Step{At: now, What: waits.Refused, Error: nameOf(code), Does: does, Partition: &at})
}

// between returns the steps of a period.
func (c *client) between(from, to time.Time) []waits.Step {
	return waits.StepsBetween(c.steps, from, to)
}
