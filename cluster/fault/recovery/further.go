package recovery

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// continueClock gives a further fault for applications to the open one, because one action undoes them all.
func continueClock(clocks []*Clock, e admin.Event) bool {
	i := slices.IndexFunc(clocks, func(c *Clock) bool { return c.Open() && c.Fault.HasSameTarget(e) && c.forApplications() })
	if i >= 0 {
		clocks[i].Earlier = clocks[i].IDs()
		clocks[i].Fault.Fault, clocks[i].Fault.Extent = e.Fault, e.Extent
	}
	return i >= 0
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
	c.EndedBy = next.Fault.Fault
	c.OverAt = later(c.Fault.At, next.Fault.At).Add(atOnce) // so that they overlap
	next.lostBy = maps.Clone(c.lostBy)
	for at, gap := range c.gaps {
		if gap.To.IsZero() {
			gap.From, gap.To = cmp.Or(gap.From, c.OverAt), c.OverAt
			c.gaps[at] = gap
			next.noteLeader(at)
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
