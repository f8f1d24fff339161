package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// consequences returns the effects of a fault on all of its nodes together.
func consequences(f Kind, extent cluster.Extent, nodes []cluster.NodeStatus, status *cluster.Status, s *admin.Snapshot) []Fact {
	running := slices.DeleteFunc(slices.Clone(nodes), func(n cluster.NodeStatus) bool { return !runs(n) })
	switch {
	case len(running) == 0 && len(nodes) > 1:
		return []Fact{{"", "Starts the nodes, which join the cluster again.", Plain}}
	case len(running) == 0:
		return []Fact{{"", "Starts the node, which joins the cluster again.", Plain}}
	case CourseOf(f, extent) == KeepsMembership:
		return []Fact{effect(f, extent)}
	case f.Verb == cluster.Restart && len(nodes) > 1:
		facts := []Fact{{"", "One node at a time. The next one stops when the cluster can do without it.", Plain}}
		if slices.ContainsFunc(running, func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker }) {
			facts = append(facts, Fact{"clients", "find the new leader within " + toFindLeaders() + ", each time a broker stops", Plain})
		}
		return append(facts, inTurn(running, s)...)
	case slices.ContainsFunc(running, func(n cluster.NodeStatus) bool { return n.Role == cluster.Relaying }):
		return []Fact{{"", "The nodes cannot reach each other until the relay runs again.", Warn}}
	case len(running) == 1 && running[0].Role == cluster.Registry:
		const text = "Applications cannot register or fetch schemas until the registry runs again. Cached schemas keep working."
		return []Fact{{"", text, Warn}}
	case !slices.ContainsFunc(running, func(n cluster.NodeStatus) bool { return n.Role.Member() }):
		return append(silenced(f, running, s), Fact{"", "The brokers are not affected.", Plain})
	case s == nil || s.Problem != "":
		return []Fact{{"", "The effect is unknown: no broker answers.", Warn}}
	}
	b := predict.BlastRadius(s, members(running)...)
	var facts []Fact
	if f.KeepsRunning {
		facts = append(facts, effect(f, extent))
	}
	if slices.ContainsFunc(running, func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker }) {
		offline := len(b.Offline)
		facts = append(facts, describeDataLoss(&b, s, members(running))...)
		facts = append(facts, describeFailover(s)...)
		facts = append(facts, describeSilent(s, members(running))...)
		facts = append(facts, leaders(b)...)
		facts = append(facts, shortages(b)...)
		facts = append(facts, clients(f, running, b)...)
		facts = append(facts, alsoMoves(b)...)
		if i := slices.Index(facts, noneOffline); i >= 0 && offline > 0 {
			facts[i].Value = human.Plural(offline, "partition") + ", until the unclean election"
		}
	}
	if b.Quorum == nil && slices.ContainsFunc(running, Votes) {
		return append(facts, Fact{"quorum", "unknown: kdrill does not see all " + s.Ensemble(), Warn})
	}
	return append(facts, quorum(b.Quorum, s.Ensemble(), runningVoters(f, nodes, status))...)
}

// describeFailover returns a warning unless the cluster is known to be able to replace a broker.
func describeFailover(s *admin.Snapshot) []Fact {
	switch failover := s.Failover(); failover.State {
	case admin.FailoverLost:
		return []Fact{{"failover", "impossible: " + failover.Why, Bad}, {"", s.RestartWarning(), Bad}}
	case admin.FailoverDoubtful:
		return []Fact{{"failover", "doubtful: " + failover.Why, Bad}, {"", s.RestartWarning(), Bad}}
	case admin.FailoverUnknown:
		return []Fact{{"failover", "not certain: " + failover.Why, Warn}}
	}
	return nil
}

// describeSilent names the other brokers that the prediction does not count on.
func describeSilent(s *admin.Snapshot, lost []admin.Missing) []Fact {
	var names []string
	for _, b := range s.Brokers {
		isLost := slices.ContainsFunc(lost, func(m admin.Missing) bool { return m.ID == b.ID })
		if s.IsSilent(b.ID) && !isLost {
			names = append(names, admin.NodeName(b.ID))
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []Fact{{"no answer", human.And(names) + ": counted as down; requests wait for their timeout", Warn}}
}

// members returns the running nodes that make up the cluster.
func members(nodes []cluster.NodeStatus) (lost []admin.Missing) {
	for _, n := range nodes {
		if n.Role.Member() && runs(n) {
			lost = append(lost, missing(n))
		}
	}
	return lost
}

// inTurn describes what a rolling restart cannot avoid: the partitions that need one broker, however long it waits.
func inTurn(nodes []cluster.NodeStatus, s *admin.Snapshot) (facts []Fact) {
	if s == nil || s.Problem != "" {
		return nil
	}
	if s.Failover().IsOutage() {
		return describeFailover(s)
	}
	const most = 3
	for _, r := range predict.Risks(s) {
		isAtRisk := func(n cluster.NodeStatus) bool { return n.Role == cluster.Broker && n.ID == int(r.Brokers[0]) }
		restarted := slices.ContainsFunc(nodes, isAtRisk)
		if r.Rack == "" && restarted && r.Harms() && len(predict.Needed(s, r.Brokers[0], nil)) == 0 {
			facts = append(facts, Fact{r.String(), fmt.Sprintf("while it is stopped, %s, such as %s", r.Harm(), r.Worst), Warn})
		}
	}
	if len(facts) > most {
		facts = append(facts[:most], Fact{"", "There are more such brokers: kdrill brokers lists them.", Warn})
	}
	return append(describeFailover(s), facts...)
}

func leaders(b predict.Blast) []Fact {
	var moves []admin.TopicPartition
	for _, l := range b.Loses {
		if l.Next >= 0 {
			moves = append(moves, l.TopicPartition)
		}
	}
	if len(moves) == 0 && len(b.Loses) > len(b.Offline) {
		return []Fact{{noLeaderChanges.Name, "unknown", Warn}}
	}
	if len(moves) == 0 {
		return []Fact{noLeaderChanges}
	}
	facts := []Fact{{"leader changes", some(moves), Plain}}

	// The cards of the console count no internal topics either.
	isInternal := func(l predict.LeaderMove) bool { return l.IsInternal() }
	if own := slices.DeleteFunc(slices.Clone(b.Loses), isInternal); len(own) > 0 {
		b.Loses = own
	}
	var next []string
	for _, n := range b.NextLeaders() {
		next = append(next, fmt.Sprintf("%s (%s)", admin.NodeName(n.Broker), human.Plural(n.Partitions, "partition")))
	}
	if len(next) > 0 {
		facts = append(facts, Fact{"next leader", strings.Join(next, ", "), Plain})
	}
	return facts
}

// clients describes how long the cluster needs, and how much longer clients wait. A write with acks=all waits for every replica in the
// ISR, also for one that only follows, until the cluster has noticed that the node is missing.
func clients(f Kind, nodes []cluster.NodeStatus, b predict.Blast) (facts []Fact) {
	isControlled := f.Verb == cluster.Stop || f.Verb == cluster.Restart
	if isControlled && b.Failover.State == admin.FailoverWorks && len(b.Loses) > 0 {
		return []Fact{
			{"the cluster", "controlled shutdown: leaders move before it exits", Plain},
			{"clients", "find the new leader within " + toFindLeaders(), Plain},
		}
	}
	if isControlled && !b.Failover.IsOutage() {
		return nil
	}
	var waiting []admin.TopicPartition
	for _, l := range b.Loses {
		if l.Next >= 0 {
			waiting = append(waiting, l.TopicPartition)
		}
	}
	if waiting = withoutRefusing(append(waiting, b.Followers...), b.BelowMinISR); len(waiting) > 0 {
		facts = append(facts, Fact{"the cluster", "blocks acks=all writes" + extentOfBlock(nodes, waiting, b), Plain})
	}
	if f.Verb == cluster.Pause || f.Verb == cluster.Hang {
		return append(facts, Fact{"clients", "open requests hang for " + Unanswered(), Warn})
	}
	if len(waiting) > 0 && slices.ContainsFunc(b.Loses, func(l predict.LeaderMove) bool { return l.Next >= 0 }) {
		facts = append(facts, Fact{"clients", "may need another " + toFindLeaders() + " to find the new leader", Plain})
	}
	return facts
}

// extentOfBlock words for how long, and in how many partitions, writes will wait.
func extentOfBlock(nodes []cluster.NodeStatus, waiting []admin.TopicPartition, b predict.Blast) string {
	needs := failoverTime(cluster.SessionOf(nodes), b.Quorum)
	if b.Failover.IsOutage() {
		needs = needsQuorum
	}
	where := " in " + counted(waiting)
	if len(b.BelowMinISR)+len(b.Offline) > 0 {
		where = " in " + strings.Replace(counted(waiting), " ", " other ", 1)
	}
	extent := " " + needs + where
	if b.Failover.IsOutage() || b.Quorum != nil && !b.Quorum.Holds() { // or the quorum would seem to return in the partitions
		extent = where + " " + needs
	}
	return extent
}

// withoutRefusing leaves out the partitions whose outage does not end with the failover.
func withoutRefusing(waiting []admin.TopicPartition, short []predict.ShortISR) []admin.TopicPartition {
	refuses := make(map[admin.TopicPartition]bool, len(short))
	for _, p := range short {
		refuses[p.TopicPartition] = true
	}
	return slices.DeleteFunc(waiting, func(at admin.TopicPartition) bool { return refuses[at] })
}

const needsQuorum = "until a quorum returns"

// failoverTime describes how long the cluster waits for silent brokers. A session of 0 is unknown. A new leader of the quorum begins every
// session again.
func failoverTime(session time.Duration, q *predict.Quorum) string {
	switch {
	case q != nil && !q.Holds():
		return needsQuorum
	case session == 0:
		return "for the session timeout (unknown)"
	case q != nil && q.Leader:
		return "for an election, and then about " + human.Seconds(session)
	}
	return "for about " + human.Seconds(session)
}

func shortages(b predict.Blast) (facts []Fact) {
	switch {
	case len(b.BelowMinISR) > 0:
		facts = append(facts, Fact{"below min ISR", belowMinISR(b.BelowMinISR) + ": writes with acks=all fail", Warn})
	case len(b.Unknown) == 0 && b.Failover.State == admin.FailoverWorks:
		facts = append(facts, noneBelowMinISR)
	}
	if len(b.Unknown) > 0 {
		why := "the brokers did not report the ISR or min.insync.replicas"
		if b.Failover.State != admin.FailoverWorks {
			why = "the result depends on a failover"
		}
		facts = append(facts, Fact{"unknown", some(b.Unknown) + ": " + why, Warn})
	}
	switch {
	case len(b.Offline) > 0:
		facts = append(facts, Fact{"offline", some(b.Offline), Bad})
	case len(b.Unknown) == 0 && b.Failover.State == admin.FailoverWorks:
		facts = append(facts, noneOffline)
	}
	if len(b.OfflineGroups) > 0 {
		facts = append(facts, Fact{"no coordinator", someGroups(b.OfflineGroups), Bad})
	}
	return facts
}

// belowMinISR names some partitions with their replicas in sync. A figure that all partitions share is given once.
func belowMinISR(short []predict.ShortISR) string {
	partitions := make([]admin.TopicPartition, len(short))
	figures := make(map[admin.TopicPartition]string, len(short))
	same := true
	for i, p := range short {
		partitions[i], figures[p.TopicPartition] = p.TopicPartition, fmt.Sprintf(" (%d in sync, min ISR %d)", p.ISR, p.MinISR)
		same = same && p.ISR == short[0].ISR && p.MinISR == short[0].MinISR
	}
	if same {
		return some(partitions) + figures[partitions[0]]
	}
	return someAs(partitions, func(p admin.TopicPartition) string { return p.String() + figures[p] })
}

func alsoMoves(b predict.Blast) []Fact {
	if b.Failover.IsOutage() {
		return nil
	}
	var also []string
	if b.Controller {
		also = append(also, "the controller")
	}
	if len(b.Groups) > 0 {
		also = append(also, "the coordinator of "+someGroups(b.Groups))
	}
	if len(also) == 0 {
		return nil
	}
	return []Fact{{"also moves", strings.Join(also, "; "), Plain}}
}

// someGroups returns the number of groups and names a few.
func someGroups(groups []string) string {
	const maxNames = 3
	var quoted []string
	for _, g := range groups[:min(len(groups), maxNames)] {
		quoted = append(quoted, fmt.Sprintf("%q", g))
	}
	return human.Plural(len(groups), "group") + ": " + strings.Join(quoted, ", ") + more(len(groups)-maxNames)
}

// runningVoters counts the voters that run after a fault. ZooKeeper nodes in a minority run, but do not serve.
func runningVoters(f Kind, hit []cluster.NodeStatus, status *cluster.Status) (running int) {
	for _, n := range status.Nodes {
		isHit := !f.KeepsRunning && slices.ContainsFunc(hit, func(h cluster.NodeStatus) bool { return h.Name == n.Name })
		if Votes(n) && runs(n) && n.State != cluster.Paused && !isHit {
			running++
		}
	}
	return running
}

// quorum describes the nodes that keep the metadata, if the fault affects them.
func quorum(q *predict.Quorum, ensemble string, running int) []Fact {
	switch {
	case q == nil:
		return nil
	case !q.Holds():
		verb := "serve" // a cut node runs, and so may one that does not answer
		if running >= q.Serving && running < q.Needed {
			verb = "run"
		} else {
			running = q.Serving
		}
		lost := fmt.Sprintf("lost: only %d of %d %s would %s; a failover needs %d", running, q.Size, ensemble, verb, q.Needed)
		return []Fact{{"quorum", lost, Bad}}
	case q.Loses == 0:
		return nil
	}
	facts := []Fact{{"quorum", fmt.Sprintf("remains: %d of %d %s serve, %d needed", q.Serving, q.Size, ensemble, q.Needed), Plain}}
	if q.Leader {
		return append(facts, Fact{"election", "yes: the quorum loses its leader", Plain})
	}
	return append(facts, Fact{"election", "none: the quorum keeps its leader", Plain})
}

// silenced describes what a fault does to the groups of consumers.
func silenced(f Kind, nodes []cluster.NodeStatus, s *admin.Snapshot) (facts []Fact) {
	for _, n := range nodes {
		if n.Group != "" && (f.Verb == cluster.Stop || f.Verb.Silences()) && emptiesGroup(n.Group, nodes, s) {
			facts = append(facts, Fact{"its partitions", "stay unread: " + n.Group + " has no other member", Warn})
			continue
		}
		if n.Group != "" && f.Verb == cluster.Stop {
			facts = append(facts, Fact{"its group", n.Group + " rebalances at once", Plain})
		}
		if n.Group == "" || !f.Verb.Silences() {
			continue
		}
		until := "until the session timeout"
		if n.Session > 0 {
			until = "for up to " + human.Seconds(n.Session) + " (session timeout)"
		}
		facts = append(facts, Fact{"its partitions", "stay unread " + until + "; then " + n.Group + " rebalances", Warn})
	}
	return facts
}

// emptiesGroup reports whether some nodes are all members of a group.
func emptiesGroup(id string, nodes []cluster.NodeStatus, s *admin.Snapshot) bool {
	if s == nil {
		return false
	}
	g, isKnown := s.Group(id)
	members := slices.DeleteFunc(slices.Clone(nodes), func(n cluster.NodeStatus) bool { return n.Group != id })
	return isKnown && (len(g.Members) == len(members) || len(g.Members) == 0)
}
