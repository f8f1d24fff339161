package rules

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// noticedByClients is the time within which a group with default settings assigns new partitions. Its clients read the
// metadata every five minutes.
const noticedByClients = 6 * time.Minute

var unassigned = Rule{
	Kind: admin.Unconsumed, group: findUnassigned,
	When: when("A group with the classic protocol is `unread` if it subscribes to a partition that has records, but assigns that "+
		"partition to no member. The problem becomes urgent after %s, unless the group has a custom assignor, which may "+
		"leave partitions out on purpose. If the partition is assigned to a member that does not subscribe to its topic, "+
		"the problem becomes urgent after %s.", noticedByClients, admin.StuckAfter),
	Twin: "the moment between the two rounds of a cooperative rebalance; new partitions are a risk",
}

// orphan is a partition with unread records, which no member reads although the group has asked for it.
type orphan struct {
	admin.Position
	line      string
	misplaced bool // its member does not subscribe to the topic
	wasRead   bool // it is no new partition
	urgent    bool
}

func findUnassigned(out *Report, s *admin.Snapshot, g *admin.Group) {
	if !g.HasOwners() || g.Rebalancing() {
		return
	}
	all := findMisplaced(g)
	for _, name := range subscribedTopics(g) {
		if t, found := s.Topic(name); found && !g.IsOwnState(name) {
			all = append(all, findWithoutMember(g, t)...)
		}
	}
	if len(all) == 0 {
		return
	}
	signal := out.add(describeOrphans(g, all))
	signal.IsWeak = hasJustRebalanced(g)
	switch {
	case all[0].misplaced:
		signal.UrgentAfter = noticedByClients
	case isCooperative(g) && all[0].wasRead:
		signal.UrgentAfter = noticedByClients
		signal.Excuse = "or its former member is still handing it over"
		signal.Advice = "In a cooperative rebalance, a partition gets its next member after the former one has revoked it. " +
			"Restart that member: it may have stopped polling, or hang in its callback for revoked partitions."
	case assignsEverything(g) && all[0].wasRead:
		signal.UrgentAfter = noticedByClients
	case assignsEverything(g):
		signal.UrgentAfter = noticedByClients
		signal.Excuse = "or the group has not noticed new partitions yet"
	case all[0].wasRead:
		signal.Excuse = "or the group's assignor leaves it out on purpose"
	default:
		signal.Excuse = "or the partition is new, or the group's assignor leaves it out on purpose"
	}
}

func describeOrphans(g *admin.Group, all []orphan) admin.Finding {
	first := &all[0]
	f := admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Record: &first.Position, Urgent: first.urgent, Stopped: true,
		Summary: fmt.Sprintf("no member reads %s", first.TopicPartition),
		Advice:  "Restart a member, so that the group assigns its partitions again.",
	}
	if len(all) > 1 {
		f.Summary += " and " + human.More(len(all)-1, "partition")
	}
	if line := describeDifference(g); line != "" {
		f.Evidence = append(f.Evidence, line)
		f.Advice = "Give each application its own group id: some clients assign or watch only the topics of the group's leader."
		if !first.misplaced {
			f.Advice = "Restart a member, which may assign the partitions. " + f.Advice
		}
	}
	for i := range all {
		f.Evidence = append(f.Evidence, all[i].line)
	}
	return f
}

// assignsEverything reports whether a group uses an assignor of the libraries. An application's own may leave partitions out.
func assignsEverything(g *admin.Group) bool {
	return slices.Contains([]string{"range", "roundrobin", "sticky", "cooperative-sticky", "RoundRobinAssigner"}, g.Protocol)
}

func isCooperative(g *admin.Group) bool {
	return g.Protocol == "cooperative-sticky" || g.Protocol == "stream"
}

func hasJustRebalanced(g *admin.Group) bool {
	all := g.History.Rebalances
	return len(all) > 0 && g.At.Sub(all[len(all)-1].At) < admin.TrendOver
}

// subscribedTopics returns the topics to which any member subscribes, by name.
func subscribedTopics(g *admin.Group) []string {
	topics := map[string]bool{}
	for i := range g.Members {
		for _, topic := range g.Members[i].Subscribed {
			topics[topic] = true
		}
	}
	return slices.Sorted(maps.Keys(topics))
}

// findMisplaced returns the partitions whose records wait for a member that does not subscribe to their topic.
func findMisplaced(g *admin.Group) (all []orphan) {
	var members map[string]*admin.Member
	for i := range g.Partitions {
		p := &g.Partitions[i]
		if g.OverdueOf(p) != admin.NotSubscribed {
			continue
		}
		if members == nil {
			members = g.MemberWork().ByID
		}
		all = append(all, orphan{
			Position:  admin.Position{TopicPartition: p.At(), Offset: max(p.Committed, 0)},
			line:      fmt.Sprintf("%s is assigned to %s, which does not subscribe to %s", p.At(), members[p.Member].Label(), p.Topic),
			misplaced: true,
			urgent:    p.Trend.Held >= admin.StuckAfter,
		})
	}
	return all
}

// findWithoutMember returns the partitions of a topic that have unread records, and no member.
func findWithoutMember(g *admin.Group, t *admin.Topic) (all []orphan) {
	rows := g.Of(t.Name)
	for i := range t.Partitions {
		p := &t.Partitions[i]
		for len(rows) > 0 && rows[0].Partition < p.ID {
			rows = rows[1:]
		}
		next := max(p.Start, 0)
		wasRead := len(rows) > 0 && rows[len(rows)-1].Partition >= p.ID // new partitions have the highest numbers
		if len(rows) > 0 && rows[0].Partition == p.ID {
			row := &rows[0]
			if g.OverdueOf(row) != admin.Unassigned {
				continue
			}
			next = max(next, row.Committed)
		}
		if p.End <= next || p.Offline() {
			continue
		}
		at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
		all = append(all, orphan{
			Position: admin.Position{TopicPartition: at, Offset: next},
			line:     fmt.Sprintf("%s is assigned to no member, and has %s unread", at, records(p.End-next)),
			wasRead:  wasRead,
		})
	}
	return all
}

// describeDifference returns a line about two members that subscribe to different topics, or "".
func describeDifference(g *admin.Group) string {
	for i := 1; i < len(g.Members); i++ {
		first := &g.Members[0]
		other := &g.Members[i]
		if len(first.Subscribed) > 0 && len(other.Subscribed) > 0 && !slices.Equal(first.Subscribed, other.Subscribed) {
			return fmt.Sprintf("Its members subscribe to different topics: %s to %s, but %s to %s.",
				first.Label(), some(first.Subscribed), other.Label(), some(other.Subscribed))
		}
	}
	return ""
}
