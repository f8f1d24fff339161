package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
)

// A consumer that is killed or paused does not leave its group. Its partitions wait until the coordinator of the group ends its session
// and gives them to other members.

// Consumer is the part of a clock for a member of a consumer group.
type Consumer struct {
	Group      string `json:"group,omitempty"`
	Partitions int    `json:"partitions,omitempty"` // the partitions that it read before the fault
	Empty      bool   `json:"empty,omitempty"`      // the group has no members

	ids      []string // of the member before the fault
	isListed bool     // a snapshot has shown the group. The first ones of an observer may lack the groups of some brokers.
}

// checkGroup looks whether the group still counts on the member, and whether others read its partitions.
func (c *Clock) checkGroup(s *admin.Snapshot, node cluster.NodeStatus, since time.Duration) {
	g, exists := s.Group(c.Group)
	c.isListed = c.isListed || exists
	switch {
	case s.GroupsAt.Before(c.Fault.At), !c.isListed && node.Name != "":
		return
	case !exists: // its clients were removed
		c.Returned = since
		return
	case g.Error != "" || g.At.Before(c.Fault.At):
		return
	case c.Detected > 0:
	case len(c.ids) == 0, c.Partitions == 0 && c.Started == 0: // no snapshot showed it, or its assignment, before the fault
		c.ids = nil
		c.findMember(s)
	}
	if !slices.ContainsFunc(g.Members, func(m admin.Member) bool { return slices.Contains(c.ids, m.ID) }) {
		first(&c.Detected, since)
	}
	c.Empty = len(g.Members) == 0
	unread := slices.ContainsFunc(c.Unread, func(s Stall) bool { return s.Of == c.Group })
	if (c.Detected > 0 || c.Resumed > 0) && g.State == "Stable" && !c.Empty && !unread {
		first(&c.Returned, since)
	}
}

// unreadEvent returns the wait of the consumer's partitions, unless a client has reported it. A paused client cannot measure its own.
func (c *Clock) unreadEvent() (e admin.Event, isMissing bool) {
	wait := c.Returned
	if c.Detected == 0 { // it has kept its partitions
		wait = c.Resumed
	}
	if c.Group == "" || c.Partitions == 0 || c.ReadStall > wait-time.Second {
		return e, false
	}

	e = admin.Event{At: c.Fault.At.Add(wait), Kind: admin.KindReadStall, Subject: c.Group, By: c.Group}
	e.New = wait.Round(time.Millisecond).String()
	e.Wait = waits.Wait{From: c.Fault.At, Seconds: wait.Seconds(), Cause: waits.SessionTimeout}.Details()
	return e, true
}

// findMember finds the consumer in its group.
func (c *Clock) findMember(s *admin.Snapshot) {
	g, exists := s.Group(c.Group)
	if !exists {
		return
	}
	assigned := 0
	for _, m := range g.Members {
		if m.ClientID != c.Fault.Subject {
			continue
		}
		c.ids = append(c.ids, m.ID)
		for _, partitions := range m.Assigned {
			assigned += len(partitions)
		}
	}
	c.Partitions = max(c.Partitions, assigned) // a former supervisor may have counted them
}

// HasRebalanced reports whether the group has recovered without the consumer, which may still be dead.
func (c *Clock) HasRebalanced() bool {
	return c.Group != "" && c.Returned > 0 && (c.Detected > 0 || c.Resumed == 0)
}
