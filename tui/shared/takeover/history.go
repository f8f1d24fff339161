// Package takeover follows which member of a consumer group reads which partition, and who takes over when one leaves.
//
// [History.With] collects the readings of a group, and [History.Departures] draws the conclusions. It needs no request of its own.
// All values are immutable.
//
// Kafka does not report why a consumer left, so a crash is inferred from missing commits, exact to one refresh. Beyond 100 groups or 200
// partitions, that history begins when the user opens the group.
package takeover

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// History has the phases of a group, the oldest first.
type History []Phase

// Phase is a run of readings with the same members and assignments.
type Phase struct {
	From, To      time.Time // of its first and its last reading
	Members       []admin.Member
	IsRebalancing bool
	FollowsGap    bool // the group was not read for a while before it

	commits map[string]commits // by member, at the last reading
	closed  map[string]bool    // the former members whose partitions had a new commit at its first reading
}

// commits is the only sign of life that a broker reports for a member.
type commits struct {
	last         time.Time
	longestPause time.Duration // 0 until a commit was seen
	hasLag       bool
}

const maxPhases = 64

// With returns the history after a reading. Readings that are further apart than maxGap say nothing about the time between them.
func (h History) With(g *admin.Group, maxGap time.Duration) History {
	var last Phase
	if len(h) > 0 {
		last = h[len(h)-1]
	}
	if g.Error != "" || g.Type == admin.Share || !g.At.After(last.To) {
		return h
	}

	next := Phase{From: g.At, To: g.At, Members: g.Members, IsRebalancing: g.Rebalancing(), FollowsGap: g.At.Sub(last.To) > maxGap}
	if next.FollowsGap {
		last.commits = nil
	}
	next.commits = nextCommits(last.commits, g)

	isSame := next.IsRebalancing == last.IsRebalancing && slices.EqualFunc(last.Members, g.Members, haveSamePartitions)
	if isSame && !next.FollowsGap {
		next.From, next.FollowsGap, next.closed = last.From, last.FollowsGap, last.closed
		h = h[:len(h)-1]
	} else {
		next.closed = last.committersIn(g)
	}
	return append(slices.Clip(h[max(len(h)-maxPhases+1, 0):]), next)
}

// committersIn returns the members whose partitions have a commit after the phase.
func (p *Phase) committersIn(g *admin.Group) map[string]bool {
	ids := map[string]bool{}
	owners := p.Owners()
	for i := range g.Partitions {
		if m := owners[g.Partitions[i].At()]; m != nil && g.Partitions[i].Since.After(p.To) {
			ids[m.ID] = true
		}
	}
	return ids
}

// haveStopped reports whether a member that has left had fallen silent: records waited, and its pause was clearly longer than usual.
// Slow readings can double the usual pause of a client with the default interval.
func (c commits) haveStopped(at time.Time) bool {
	const margin = 1500 * time.Millisecond
	usual := cmp.Or(c.longestPause, admin.CommitsWithin)
	if usual < 2*admin.CommitsWithin {
		usual = min(usual, admin.CommitsWithin)
	}
	return c.hasLag && at.Sub(c.last) > usual+margin
}

func haveSamePartitions(a, b admin.Member) bool {
	return a.ID == b.ID && maps.EqualFunc(a.Assigned, b.Assigned, slices.Equal)
}

func nextCommits(before map[string]commits, g *admin.Group) map[string]commits {
	now := make(map[string]commits, len(g.Members))
	for i := range g.Partitions {
		p := &g.Partitions[i]
		c := now[p.Member]
		if p.Committed >= 0 && p.Since.After(c.last) {
			c.last = p.Since
		}
		c.hasLag = c.hasLag || p.Lag > 0
		now[p.Member] = c
	}

	for i := range g.Members {
		id := g.Members[i].ID
		c, was := now[id], before[id]
		if c.last.IsZero() { // a classic group reports no assignment during a rebalance
			c = was
		} else if !was.last.IsZero() {
			c.longestPause = max(was.longestPause, c.last.Sub(was.last))
		}
		now[id] = c
	}
	return now
}

// Owners returns the member of each assigned partition.
func (p *Phase) Owners() map[admin.TopicPartition]*admin.Member {
	owners := map[admin.TopicPartition]*admin.Member{}
	for i := range p.Members {
		for _, at := range p.Members[i].Partitions() {
			owners[at] = &p.Members[i]
		}
	}
	return owners
}

// hasDropped reports whether the members have settled without a topic. Only those of a classic group report their subscriptions.
func (p *Phase) hasDropped(topic string) bool {
	wantsTopic := func(m admin.Member) bool { return len(m.Assigned[topic]) > 0 || slices.Contains(m.Subscribed, topic) }
	isKnown := func(m admin.Member) bool { return len(m.Subscribed) > 0 || len(m.Partitions()) > 0 }
	return !p.IsRebalancing && slices.ContainsFunc(p.Members, isKnown) && !slices.ContainsFunc(p.Members, wantsTopic)
}

// Names returns a name for each member id: its instance or client id. If two members of one phase share that, the id's end follows.
func (h History) Names() map[string]string {
	isShared := map[string]bool{}
	for _, p := range h {
		counts := map[string]int{}
		for i := range p.Members {
			label := p.Members[i].Label()
			counts[label]++
			isShared[label] = isShared[label] || counts[label] > 1
		}
	}

	names := map[string]string{}
	for _, p := range h {
		for i := range p.Members {
			m := &p.Members[i]
			names[m.ID] = m.Label()
			if id := []rune(m.ID); isShared[m.Label()] {
				names[m.ID] += "#" + string(id[max(len(id)-4, 0):])
			}
		}
	}
	return names
}
