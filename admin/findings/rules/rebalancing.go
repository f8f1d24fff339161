package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// rebalancesWithin is longer than the delay of a group's first rebalance, and than the interval of its heartbeats.
const rebalancesWithin = 5 * time.Second

var rebalancing = Rule{
	Kind: admin.Rebalancing, group: findRebalancing,
	When: when("A group is reported as `rebalancing` if a rebalance has lasted %s, and records have waited for %s. The problem "+
		"becomes urgent after %s without a commit.", rebalancesWithin, admin.StuckAfter, admin.SilentMember),
	Twin: "a deployment; a job that starts with a backlog",
}

func findRebalancing(out *Report, s *admin.Snapshot, g *admin.Group) {
	since := g.History.RebalancingSince
	lasts := g.At.Sub(since)
	if !g.Rebalancing() || since.IsZero() || lasts < rebalancesWithin {
		return
	}
	p := longestStandstill(g)
	waits := "It has no committed offsets."
	switch {
	case p != nil && p.Waited() >= admin.StuckAfter:
		waits = fmt.Sprintf("The next record of %s has waited for %s.", p.At(), human.Age(p.Waited()))
	case len(g.Partitions) > 0 || lasts < admin.TrendOver && !s.Observed.IsZero():
		return
	}
	signal := out.add(admin.Finding{
		Kind: admin.Rebalancing, Subject: g.ID, Since: since, Stopped: true,
		Urgent:  p != nil && min(lasts, p.Trend.Held) >= admin.SilentMember,
		Summary: "a rebalance does not end, probably because a member is blocked",
		Evidence: []string{
			fmt.Sprintf("It has been rebalancing for at least %s, with %s: %s.",
				human.Age(lasts), human.Plural(len(g.Members), "member"), g.State),
			waits,
		},
		Advice: "The group waits up to max.poll.interval.ms for each member. Restart the one that no longer polls. " +
			"If batches take that long, lower max.poll.records." + observeLonger(s),
	})
	for i := range g.Members {
		if m := &g.Members[i]; m.Target != nil && !m.IsAway() && hasPartitionBeyondTarget(m) {
			signal.Evidence = append(signal.Evidence, m.Label()+" has not handed over its partitions: "+phrases.MemberReads(m))
		}
	}
}

func hasPartitionBeyondTarget(m *admin.Member) bool {
	for topic, ids := range m.Assigned {
		if slices.ContainsFunc(ids, func(id int32) bool { return !slices.Contains(m.Target[topic], id) }) {
			return true
		}
	}
	return false
}
