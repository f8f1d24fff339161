package rules

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
)

var offline = Rule{
	Kind: admin.Offline, topic: findOffline,
	When: when("A topic is `offline` if one of its partitions has no [working leader](faults.md#whether-a-partition-works). That " +
		"includes a leader that is cut off from ZooKeeper or the controllers, and one that has not learned of its election. " +
		"This is always urgent."),
	Twin: "a partition with another leader than its preferred one",
}

func findOffline(out *Report, s *admin.Snapshot, t *admin.Topic) {
	var reach Reach
	var lines []string
	var leaderless []*admin.Partition
	counts := conditionCounts{}
	for _, p := range out.stopped[t.Name] {
		if p.State.Condition == admin.Leaderless && p.Offline() {
			leaderless = append(leaderless, p.Partition)
		}
		if p.State.Condition.StopsReads() {
			counts[p.State.Condition]++
			reach.include(t.Name, p.Partition)
			lines = append(lines, fmt.Sprintf("%s/%d has its replicas on %s: %s.", t.Name, p.ID, brokerNames(p.Replicas), p.State.Why()))
		}
	}
	if len(lines) == 0 {
		return
	}
	f := admin.Finding{
		Kind: admin.Offline, Subject: t.Name, Urgent: true, Summary: counts.String(),
		Evidence: append(describeLostCoordinators(s, &reach), lines...),
		Advice:   "Check the brokers of its replicas, and the log of the controller.",
	}
	adviseLeaders(s, t, leaderless, &f)
	out.add(f)
}

// adviseLeaders names what gives offline partitions a leader: the brokers that they wait for, or else an unclean election.
func adviseLeaders(s *admin.Snapshot, t *admin.Topic, leaderless []*admin.Partition, f *admin.Finding) {
	for _, p := range leaderless {
		at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
		switch u := s.SuccessionOf(t, p); {
		case len(u.Awaited) > 0 && f.Remedy == "":
			f.Advice = describeAwaited(s, t, p)
		case !u.IsStranded:
		case slices.ContainsFunc(p.Replicas, func(id int32) bool { return !s.Serves(id) }):
			const text = "Start all replicas of %s before an unclean election: any may have the newest records."
			f.Evidence = append(f.Evidence, fmt.Sprintf(text, at))
		default:
			f.Evidence = append(f.Evidence, describeNewest(at, p, u))
			f.Remedy, f.Partitions = admin.RemedyElectUnclean, append(f.Partitions, at)
			f.Advice = "Only an unclean election gives it a leader, as after a change of min.insync.replicas during an outage. " +
				"kdrill elects the replica with the newest records. Records that this replica lacks are lost."
		}
	}
}

func describeNewest(at admin.TopicPartition, p *admin.Partition, u admin.Succession) string {
	best := u.Newest()
	if !u.IsNewestOf(best, p.Replicas) {
		return "It is unknown which replica of " + at.String() + " has the newest records."
	}
	return fmt.Sprintf("%s has the newest records of %s, up to offset %s.", admin.NodeName(best), at, human.Count(u.EndOf(best)))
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
