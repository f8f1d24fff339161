package recovery

import (
	"cmp"
	"time"
)

// Phase is the step that the node of a fault has reached. It follows from the times of its clock, so clocks in old recordings have one,
// too.
type Phase string

// The phases, in their usual order.
const (
	Unnoticed Phase = "unnoticed" // the node has the fault, and the cluster still counts on it
	Away      Phase = "away"      // the cluster has noticed the fault
	Resumed   Phase = "resumed"   // the fault has ended, but the node has not been seen as a member yet
	Rejoined  Phase = "rejoined"  // the node is a member again, and catches up
	Recovered Phase = "recovered"
)

// atOnce is the time of a step that is part of the fault itself, because 0 means "not yet".
const atOnce = time.Nanosecond

// Phase returns the step that the recovery has reached.
func (c *Clock) Phase() Phase {
	switch {
	case c.Took() > 0:
		return Recovered
	case c.Returned > 0:
		return Rejoined
	case c.Resumed > 0:
		return Resumed
	case c.Detected > 0:
		return Away
	}
	return Unnoticed
}

// Took returns the length of the recovery, 0 while it lasts.
func (c *Clock) Took() time.Duration {
	took := c.InSync
	switch {
	case c.Unnoticed:
		return c.Resumed
	case c.needsNoRecovery():
		return cmp.Or(c.Resumed, c.Exited)
	case c.Broker < 0:
		took = c.Returned
	}

	switch {
	case c.Fault.Scope == "", took == 0:
		return took
	case c.Resumed == 0: // the fault lasts, although the cluster looks well
		return 0
	}
	return max(took, c.Resumed)
}

// away reports whether the node is missing, as far as is known.
func (c *Clock) away() bool { return c.Phase() == Unnoticed || c.Phase() == Away }
