package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin/outage"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Joined is the fault of one command, which may have hit several nodes. Its clock has the times at which all of them had reached a step.
type Joined struct {
	Clock
	Nodes []string

	latest time.Time // of the fault of its last node
}

// Includes reports whether a clock is one of the command's.
func (j *Joined) Includes(c *Clock) bool {
	return slices.Contains(j.Nodes, c.Fault.Subject) && !c.Fault.At.Before(j.Fault.At) && !c.Fault.At.After(j.latest)
}

const (
	// nextNodeWithin is the longest time between the effect of an order on one node and the order for the next one.
	nextNodeWithin = 5 * time.Second
	// nextTurnWithin is the longest time between the end of one restart and the next one of the same rolling restart.
	nextTurnWithin = 5 * time.Minute
)

// Join returns one fault for each command, the newest last.
func Join(clocks []Clock) (all []Joined) {
	for len(clocks) > 0 {
		n := 1
		for n < len(clocks) && isSameCommand(&clocks[n-1], &clocks[n]) {
			n++
		}
		all = append(all, join(clocks[:n]))
		clocks = clocks[n:]
	}
	return all
}

// isSameCommand reports whether the second clock continues the order of the first.
func isSameCommand(a, b *Clock) bool {
	switch {
	case a.Group != "", b.Group != "", a.Fault.AllNodes != b.Fault.AllNodes:
		return false
	case b.Fault.Turn > 0:
		isNextTurn := a.Fault.Turn > 0 && b.Fault.Turn > a.Fault.Turn
		return isNextTurn && (a.Open() || b.Fault.At.Sub(a.OverAt) < nextTurnWithin)
	}
	isSameOrder := a.Fault.AllNodes != "" && a.Fault.New == b.Fault.New
	return isSameOrder && a.Fault.Subject != b.Fault.Subject && b.Fault.At.Sub(a.Fault.At) < a.Exited+nextNodeWithin
}

func join(clocks []Clock) Joined {
	first, latest := clocks[0].Fault.At, clocks[len(clocks)-1].Fault.At
	if i := slices.IndexFunc(clocks, func(c Clock) bool { return c.Broker >= 0 }); i > 0 { // a host has the steps of its broker
		clocks = slices.Concat(clocks[i:], clocks[:i])
	}
	j := Joined{Clock: *countFrom(clocks[0], first), Nodes: []string{clocks[0].Fault.Subject}, latest: latest}
	for _, c := range clocks[1:] {
		j.add(countFrom(c, first))
	}
	if len(clocks) > 1 {
		j.Fault.Subject = cmp.Or(selector.NameDomain(j.Fault.AllNodes), Name(j.Nodes)) // the rack or host, if the user has named one
		j.Sooner = 0
	}
	if j.IsReplaced && j.Open() { // the fault lasts on another node
		j.IsReplaced, j.Then = false, ""
	}
	if j.LastCopies > 0 { // the advice for one node would name another one of them
		j.Blocked = ""
	}
	return j
}

// countFrom returns a clock with an earlier beginning. A rolling restart may reach its first broker minutes after its first node.
func countFrom(c Clock, begin time.Time) *Clock {
	steps := []*time.Duration{
		&c.Exited, &c.Started, &c.Resumed, &c.Detected, &c.Gone, &c.Controller, &c.Led, &c.Quorum, &c.Returned, &c.InSync,
	}
	for _, d := range steps {
		if *d > 0 {
			*d += c.Fault.At.Sub(begin)
		}
	}
	c.Fault.At = begin
	return &c
}

// add takes the clock of a further node, with the same beginning.
func (j *Joined) add(c *Clock) {
	last := func(own *time.Duration, other time.Duration) {
		if *own == 0 || other == 0 {
			*own = 0
			return
		}
		*own = max(*own, other)
	}
	last(&j.Exited, c.Exited)
	last(&j.Started, c.Started)
	last(&j.Resumed, c.Resumed)
	last(&j.Returned, c.Returned)
	if c.Broker >= 0 {
		last(&j.Detected, c.Detected)
		last(&j.Gone, c.Gone)
		last(&j.InSync, c.InSync)
		j.Unnoticed = j.Unnoticed && c.Unnoticed
	} else {
		last(&j.InSync, c.Returned)
	}
	j.Controller = max(j.Controller, c.Controller)
	j.Quorum = max(j.Quorum, c.Quorum)
	j.Outage = max(j.Outage, c.Outage)
	j.addProgress(c)
	j.mergeLosses(c.Losses)
	j.IsIdle = j.IsIdle && c.IsIdle
	j.IsReplaced = j.IsReplaced || c.IsReplaced
	j.WasAway = j.WasAway && c.WasAway
	j.Led = max(j.Led, c.Led)
	if j.LedAgain < j.ToLead {
		j.Led = 0
	}
	j.GapUntil = later(j.GapUntil, c.GapUntil)
	j.Unseen = j.Unseen || c.Unseen
	j.Heard = j.Heard || c.Heard
	j.Blocked = cmp.Or(j.Blocked, c.Blocked)
	if c.Open() || !j.Open() && c.OverAt.After(j.OverAt) {
		j.OverAt = c.OverAt
	}
	j.Nodes = append(j.Nodes, c.Fault.Subject)
}

func (j *Joined) addProgress(c *Clock) {
	j.ToLead += c.ToLead
	j.Internal += c.Internal
	j.LedAgain += c.LedAgain
	j.ToSync += c.ToSync
	j.Synced += c.Synced
	j.LastCopies += c.LastCopies
	j.MoveController = j.MoveController || c.MoveController
	j.LedQuorum = j.LedQuorum || c.LedQuorum
}

// Name returns the name of one node, or the number of several.
func Name(nodes []string) string {
	role, _, _ := strings.Cut(nodes[0], "-")
	switch {
	case len(nodes) == 1:
		return nodes[0]
	case slices.ContainsFunc(nodes, func(name string) bool { return !strings.HasPrefix(name, role+"-") }):
		role = "node"
	case role == string(cluster.Coordinator):
		role = "ZooKeeper node"
	}
	return human.Plural(len(nodes), role)
}

// Period returns the fault as a possible cause of outages.
func (j *Joined) Period() outage.Fault {
	f := j.Clock.Period()
	f.Nodes = j.Nodes
	return f
}
