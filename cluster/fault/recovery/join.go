package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/internal/human"
)

const (
	// nextNodeWithin is the longest time between the effect of an order on one node and the order for the next one.
	nextNodeWithin = 5 * time.Second
	// togetherWithin is the longest time between brokers that leave together, as those of a rack do.
	togetherWithin = 3 * time.Second
	// nextTurnWithin is the longest time between the end of one restart and the next one of the same rolling restart.
	nextTurnWithin = 5 * time.Minute
)

// Join returns a record for each command, the newest last. They have only their clocks.
func Join(clocks []Clock) (all []Record) {
	for len(clocks) > 0 {
		command := Record{Clocks: clocks[:1]}
		for n := 1; n < len(clocks) && command.isContinuedIn(&clocks[n]); n++ {
			command.Clocks = clocks[:n+1]
		}
		all = append(all, join(command.Clocks))
		clocks = clocks[len(command.Clocks):]
	}
	return all
}

// isContinuedIn reports whether a clock is for the next node of the record's command. No command hits a node twice.
func (r *Record) isContinuedIn(b *Clock) bool {
	a := &r.Clocks[len(r.Clocks)-1]
	hasLeft := func(c *Clock) bool { return unordered(c.Fault) && c.Fault.Note == LeftCluster }
	switch {
	case a.Group != "", b.Group != "", a.Fault.AllNodes != b.Fault.AllNodes:
		return false
	case b.Fault.Turn > 0:
		isNextTurn := a.Fault.Turn > 0 && b.Fault.Turn > a.Fault.Turn
		return isNextTurn && (a.Open() || b.Fault.At.Sub(a.OverAt) < nextTurnWithin)
	case a.Fault.Turn > 0, slices.ContainsFunc(r.Clocks, func(c Clock) bool { return c.Fault.Subject == b.Fault.Subject }):
		return false
	case hasLeft(a) && hasLeft(b):
		return b.Fault.At.Sub(a.Fault.At) < min(togetherWithin, cmp.Or(a.Returned, togetherWithin))
	}
	return a.Fault.AllNodes != "" && a.Fault.New == b.Fault.New && b.Fault.At.Sub(a.Fault.At) < a.Exited+nextNodeWithin
}

func join(clocks []Clock) Record {
	first := clocks[0].Fault.At
	j := Record{Clocks: slices.Clone(clocks), Began: admin.Beginning{Kind: admin.Observed, Earliest: first, Latest: first}}
	for i := range clocks {
		j.Nodes = append(j.Nodes, clocks[i].Fault.Subject)
	}
	if clocks[0].Late {
		j.Began = admin.BeganBefore(first)
	}

	if i := slices.IndexFunc(clocks, func(c Clock) bool { return c.Broker >= 0 }); i > 0 { // a host has the steps of its broker
		clocks = slices.Concat(clocks[i:], clocks[:i])
	}
	j.Clock = *countFrom(clocks[0], first)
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
func (r *Record) add(c *Clock) {
	last := func(own *time.Duration, other time.Duration) {
		if *own == 0 || other == 0 {
			*own = 0
			return
		}
		*own = max(*own, other)
	}
	last(&r.Exited, c.Exited)
	last(&r.Started, c.Started)
	last(&r.Resumed, c.Resumed)
	last(&r.Returned, c.Returned)
	if c.Broker >= 0 {
		last(&r.Detected, c.Detected)
		last(&r.Gone, c.Gone)
		last(&r.InSync, c.InSync)
		r.Unnoticed = r.Unnoticed && c.Unnoticed
	} else {
		last(&r.InSync, c.Returned)
	}
	r.Controller = max(r.Controller, c.Controller)
	r.Quorum = max(r.Quorum, c.Quorum)
	r.Outage = max(r.Outage, c.Outage)
	r.addProgress(c)
	r.mergeLosses(c.Losses)
	r.IsIdle = r.IsIdle && c.IsIdle
	r.IsReplaced = r.IsReplaced || c.IsReplaced
	r.WasAway = r.WasAway && c.WasAway
	r.Led = max(r.Led, c.Led)
	if r.LedAgain < r.ToLead {
		r.Led = 0
	}
	r.GapUntil = later(r.GapUntil, c.GapUntil)
	r.Unseen = r.Unseen || c.Unseen
	r.Heard = r.Heard || c.Heard
	r.Blocked = cmp.Or(r.Blocked, c.Blocked)
	if c.Open() || !r.Open() && c.OverAt.After(r.OverAt) {
		r.OverAt = c.OverAt
	}
	r.Abandoned, r.EndedBy = cmp.Or(r.Abandoned, c.Abandoned), cmp.Or(r.EndedBy, c.EndedBy)
	r.isFinal = r.isFinal && c.isFinal
}

func (r *Record) addProgress(c *Clock) {
	r.ToLead += c.ToLead
	r.Internal += c.Internal
	r.LedAgain += c.LedAgain
	r.ToSync += c.ToSync
	r.Synced += c.Synced
	r.LastCopies += c.LastCopies
	r.MoveController = r.MoveController || c.MoveController
	r.LedQuorum = r.LedQuorum || c.LedQuorum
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
