package history

import (
	"maps"
	"slices"

	"kdrill/admin"
)

func (h *Groups) SeemsToMissRecords() bool {
	for _, g := range h.cluster.Groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			if p := h.cluster.Partition(row.At()); p != nil && row.Committed >= 0 && p.Start > row.Committed+1 {
				return true
			}
		}
	}
	return false
}

// HasUnwatchedMembers reports whether a group rebalances or has static members, and was not watched for some seconds. Two processes
// with one instance id replace each other without a rebalance.
func (h *Groups) HasUnwatchedMembers() bool {
	hasWaited := func(p admin.GroupLag) bool { return p.Waits() && p.Waited() >= admin.SuspectAfter }
	for _, g := range h.cluster.Groups {
		if HasStaticMembers(&g.Group) && !g.resumed && g.At.Sub(g.History.Since) < admin.CommitsWithin {
			return true
		}
		mayBeHeld := len(g.Partitions) == 0 || slices.ContainsFunc(g.Partitions, hasWaited)
		if g.Rebalancing() && mayBeHeld && g.At.Sub(g.History.RebalancingSince) < admin.CommitsWithin {
			return true
		}
	}
	return false
}

// Suspects returns the partitions with old unread records whose group was not seen to commit or to stand still.
func (h *Groups) Suspects(withoutMembers bool) map[admin.TopicPartition]bool {
	all := map[admin.TopicPartition]bool{}
	for _, g := range h.cluster.Groups {
		commits := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
			return p.Rhythm.Fresh && p.Rhythm.Slack <= RecordedLately
		})
		for i := range g.Partitions {
			p := &g.Partitions[i]
			if !hasOldRecords(&g.Group, p) || p.Rhythm.Commits > 0 && p.Rhythm.Slack <= RecordedLately {
				continue
			}
			watched := max(p.Trend.Still, p.Trend.Held)
			if p.Committed < 0 {
				watched = g.At.Sub(g.History.Since)
			}
			written := g.At.Sub(p.Backlog.WrittenAt) < admin.SteadyWithin
			unexplained := p.Member != "" || withoutMembers && !commits && !written && len(g.Members) == 0 && !g.resumed
			if unexplained && watched < admin.CommitsWithin {
				all[p.At()] = true
			}
		}
	}
	return all
}

func hasOldRecords(g *admin.Group, p *admin.GroupLag) bool {
	if p.Committed < 0 {
		recent := g.At.Sub(p.Backlog.WrittenAt) < admin.RewindKept
		return recent && !p.Backlog.Oldest.IsZero() && g.At.Sub(p.Backlog.Oldest) >= admin.StuckAfter
	}
	return p.Waits() && !p.GivenUp && p.Waited() >= admin.StuckAfter && !mayHaveRead(g, p)
}

func HasStaticMembers(g *admin.Group) bool {
	return len(g.Members) > 0 && g.Members[0].InstanceID != ""
}

// RetentionWanted returns the topics that groups read. With unknown, it returns only those whose retention is unknown.
func (h *Groups) RetentionWanted(unknown bool) []string {
	names := map[string]bool{}
	for _, g := range h.cluster.Groups {
		for i := range g.Partitions {
			if name := g.Partitions[i].Topic; i == 0 || name != g.Partitions[i-1].Topic {
				if t, ok := h.cluster.Topics[name]; ok && (!unknown || !t.Retention.Known) {
					names[name] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}
