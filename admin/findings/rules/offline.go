package rules

import (
	"fmt"
	"strings"

	"kdrill/admin"
)

var offline = Rule{
	Kind: admin.Offline, topic: findOffline,
	When: when("A partition has no leader, or [a stale or unaware one](faults.md#whether-a-partition-works). Urgent."),
	Twin: "a partition with another leader than its preferred one",
}

func findOffline(out *Report, s *admin.Snapshot, t *admin.Topic) {
	var reach Reach
	var lines []string
	counts := conditionCounts{}
	for _, p := range out.stopped[t.Name] {
		if p.State.Condition.StopsReads() {
			counts[p.State.Condition]++
			reach.include(t.Name, p.Partition)
			lines = append(lines, fmt.Sprintf("%s/%d has its replicas on %s: %s.", t.Name, p.ID, brokerNames(p.Replicas), p.State.Why()))
		}
	}
	if len(lines) == 0 {
		return
	}
	out.add(admin.Finding{
		Kind: admin.Offline, Subject: t.Name, Urgent: true, Summary: counts.String(),
		Evidence: append(describeLostCoordinators(s, &reach), lines...),
		Advice:   "Check the brokers of its replicas, and the log of the controller. A new topic gets its leaders within seconds.",
	})
}

type conditionCounts map[admin.Condition]int

// String returns a clause for each condition, the worst first.
func (counts conditionCounts) String() string {
	var clauses []string
	for _, c := range admin.Conditions {
		switch n := counts[c]; {
		case n == 0:
		case c == admin.Leaderless:
			clauses = append(clauses, partitionsThat(n, "has", "have")+" no leader")
		case c == admin.TooFewInSync:
			clauses = append(clauses, c.Count(n)+" with acks=all")
		default:
			clauses = append(clauses, c.Count(n))
		}
	}
	return strings.Join(clauses, ", ")
}
