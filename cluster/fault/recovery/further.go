package recovery

import (
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// continueClock gives a further fault to an open clock, if it needs none of its own, and returns that index or -1. One action undoes all
// faults for applications. A reset is over at once, and only older timelines give it the target of a lasting fault.
func continueClock(clocks []*Clock, e admin.Event) int {
	isOldReset := e.New == string(cluster.Reset) && e.Scope == ""
	i := slices.IndexFunc(clocks, func(c *Clock) bool {
		return c.Open() && c.Fault.HasSameTarget(e) && (c.forApplications() || isOldReset)
	})
	if i < 0 {
		return i
	}

	clocks[i].Fault.Fault = e.Fault
	if !isOldReset {
		clocks[i].Fault.Extent = e.Extent
	}
	return i
}

// noteFault takes a later fault. One with the same target replaces this one, as a kill ends a pause.
func (c *Clock) noteFault(next *Clock) {
	if !c.Open() || next.Fault.Subject != c.Fault.Subject {
		return
	}

	c.hasOtherFault = c.hasOtherFault || next.course() != fault.KeepsMembership
	if next.Fault.Scope == "" && !next.Marked() {
		next.inheritAbsence(c)
	}
	if !c.Fault.HasSameTarget(next.Fault) {
		return
	}

	c.IsReplaced, c.Then, c.successor = true, cluster.Verb(next.Fault.New), next
	c.OverAt = later(c.Fault.At, next.Fault.At).Add(atOnce) // so that they overlap
	next.lostBy = maps.Clone(c.lostBy)
	for at, gap := range c.gaps {
		if gap.To.IsZero() {
			gap.To = c.OverAt
			c.gaps[at] = gap
			next.before.led[at] = true
		}
	}
}

// inheritAbsence starts the clock with the steps that the cluster has already taken because of an earlier fault of the node.
func (c *Clock) inheritAbsence(earlier *Clock) {
	silentFrom := max(earlier.Exited, earlier.halted)
	switch {
	case earlier.Gone > 0 && earlier.Returned == 0:
		c.WasAway, c.Gone, c.Detected = true, atOnce, atOnce
	case earlier.away() && silentFrom > 0:
		if c.Session > 0 { // its timeout is already running
			c.Session = max(c.Session-c.Fault.At.Sub(earlier.Fault.At.Add(silentFrom)), atOnce)
		}
		c.LedQuorum = earlier.LedQuorum && earlier.Quorum == 0
		c.before.comparisons = earlier.before.comparisons // a silent leader is not compared
	}
}

// isCurrent reports whether events may still change the answer. The records that a fault has cost are counted only when the node
// returns from the fault that has replaced it.
func (c *Clock) isCurrent() bool {
	if c.successor == nil {
		return c.Open()
	}
	return c.successor.Open() || (len(c.Losses) > 0 && c.successor.isCurrent())
}
