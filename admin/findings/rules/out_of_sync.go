package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/human"
)

// The times that a running broker gets to catch up.
const (
	afterStart = time.Minute
	afterDrop  = 30 * time.Second
)

var outOfSync = Rule{
	Kind: admin.Isolated, cluster: findOutOfSync,
	When: when("A broker is `isolated` if the followers of its partitions are running, but are out of sync with it. The problem is "+
		"urgent if writes are refused. A broker that has just started gets %s to catch up. If a broker works as a leader, "+
		"but has been out of sync as a follower for %s, it is reported as `slow` instead.", afterStart, afterDrop),
	Twin: "replicas that a move adds; a broker that has just started",
}

func findOutOfSync(out *Report, s *admin.Snapshot) {
	if health.Check(s).UnderReplicated == 0 || s.AwaitsFirstResponse() { // a missing link would put the blame on a follower
		return
	}
	balance := balanceOfLinks(s)
	for _, blamed := range findSuspects(brokenLinks(s, balance)) {
		if hasOnlyStuckFollowers(s, blamed, balance) {
			for _, id := range blamed.followers {
				addOutOfSync(out, s, suspect{broker: id, leaders: []int32{blamed.broker}})
			}
			continue
		}
		addIsolated(out, s, blamed)
		if len(blamed.followers) == 0 {
			addOutOfSync(out, s, blamed)
		}
	}
}

// hasOnlyStuckFollowers reports whether the evidence against a leader is a single partition, while it copies new records from each of
// the missing followers. Their network then works, and one partition is too little to blame the leader's listener.
func hasOnlyStuckFollowers(s *admin.Snapshot, blamed suspect, balance map[link]int) bool {
	mayBeCut := func(follower int32) bool { return balance[link{leader: follower, follower: blamed.broker}] >= 0 }
	isOnlyLeader := len(blamed.followers) > 0 && len(blamed.leaders) == 0
	return isOnlyLeader && !slices.ContainsFunc(blamed.followers, mayBeCut) && shortageOf(s, blamed).led == 1
}

// balanceOfLinks returns a positive number for a link on which most partitions are out of sync, and a negative one if most keep up.
// Partitions without new records do not count, because their followers stay in the ISR without fetching.
func balanceOfLinks(s *admin.Snapshot) map[link]int {
	balance := map[link]int{}
	for _, t := range s.Topics {
		for i := range t.Partitions {
			countLinks(balance, s, t.Name, &t.Partitions[i])
		}
	}
	return balance
}

// brokenLinks returns the links between running brokers on which most partitions are out of sync.
func brokenLinks(s *admin.Snapshot, balance map[link]int) map[link]bool {
	broken := map[link]bool{}
	for l, n := range balance {
		follower, _ := s.Broker(l.follower)
		if n > 0 && runs(s, l.leader) && runs(s, l.follower) && s.At.Sub(follower.RegisteredAt) > afterStart {
			broken[l] = true
		}
	}
	return broken
}

// countLinks adds 2 for each follower that is out of sync, and subtracts 1 for each that keeps up with new records.
func countLinks(balance map[link]int, s *admin.Snapshot, topic string, p *admin.Partition) {
	if p.Offline() || p.Opaque() || p.Adding > 0 {
		return
	}
	for _, id := range p.Replicas {
		switch {
		case s.IsPaused(admin.TopicPartition{Topic: topic, Partition: p.ID}, id): // it shows nothing about the link
		case p.Lacks(id):
			balance[link{p.Leader, id}] += 2
		case id != p.Leader && p.PerSecond > 0 && !p.IsStalled:
			balance[link{p.Leader, id}]--
		}
	}
}

// shortage counts the partitions that lack a replica because of a suspect.
type shortage struct {
	Reach             // those that refuse writes
	isDoubtful   bool // some of them only may refuse writes
	led, follows int
	example      admin.TopicPartition
}

func shortageOf(s *admin.Snapshot, blamed suspect) shortage {
	short := shortage{Reach: Reach{Peers: blamed.peers()}}
	for at, p := range s.Replicas(blamed.broker) {
		switch {
		case !p.UnderReplicated() || p.Offline():
			continue
		case p.Leader == blamed.broker:
			short.led++
		case p.Lacks(blamed.broker):
			short.follows++
		default:
			continue
		}
		if t, _ := s.Topic(at.Topic); t.ISRShortfall(p) != "" || s.MayRefuseWrites(t, p) {
			short.isDoubtful = short.isDoubtful || t.MinISR == 0
			if short.example.Topic == "" || short.example.Topic == offsetsTopic {
				short.example = at
			}
			short.include(at.Topic, p)
		}
	}
	return short
}

// describeRefusals adds the partitions that refuse writes to a finding, which they make urgent.
func describeRefusals(s *admin.Snapshot, f *admin.Finding, short *shortage) {
	n := len(short.Partitions)
	if n == 0 {
		return
	}
	f.Urgent = true
	if short.isDoubtful {
		f.Summary += "; " + human.Plural(n, "partition") + " may refuse writes"
		f.Evidence = append(f.Evidence, describeUnreadMinISR(s))
		return
	}
	f.Summary += "; " + partitionsThat(n, "refuses writes", "refuse writes")
	line := fmt.Sprintf("%s below min.insync.replicas, such as %s.", partitionsThat(n, "is", "are"), short.example)
	f.Evidence = slices.Concat(f.Evidence, []string{line}, describeWaiting(s, &short.Reach))
}

func addIsolated(out *Report, s *admin.Snapshot, blamed suspect) {
	short := shortageOf(s, blamed)
	f := admin.Finding{
		Kind: admin.Isolated, Subject: admin.NodeName(blamed.broker),
		Summary: "it is cut off from " + brokerNames(blamed.peers()),
		Advice:  "Check the network and the listeners between the brokers. Stopping it now may take partitions offline.",
	}
	if !leadsAlone(s, blamed.broker) { // otherwise an election moves only the partitions that still work
		f.Remedy = electAwayIfPossible(s, blamed.broker)
	}
	if len(blamed.leaders) == 0 { // nothing shows a cut in the other direction
		f.Summary = brokerNames(blamed.followers) + " do not fetch from it"
		if len(blamed.followers) == 1 {
			f.Summary = brokerNames(blamed.followers) + " does not fetch from it"
		}
	}
	if len(blamed.followers) > 0 {
		const text = "It leads %s whose ISR has lost %s, although all these brokers run."
		f.Evidence = append(f.Evidence, fmt.Sprintf(text, human.Plural(short.led, "partition"), brokerNames(blamed.followers)))
	}
	describeRefusals(s, &f, &short)
	if short.follows > 0 {
		f.Evidence = append(f.Evidence, "As a follower, it is out of sync in "+human.Plural(short.follows, "partition")+".")
	}
	f.Evidence = append(f.Evidence, blamed.describePair()...)
	signal := out.add(f)
	signal.Reach = short.Reach
	signal.IsWeak = len(blamed.followers) == 0 // its leaders may have been moved away
}

// addOutOfSync adds a broker that only fails as a follower.
func addOutOfSync(out *Report, s *admin.Snapshot, blamed suspect) {
	b, _ := s.Broker(blamed.broker)
	short := shortageOf(s, blamed)
	f := admin.Finding{
		Kind: admin.Slow, Subject: admin.NodeName(blamed.broker),
		Summary:  "it runs, but is out of sync in " + human.Plural(short.follows, "partition"),
		Evidence: slices.Concat([]string{"It does not keep up with " + brokerNames(blamed.leaders) + "."}, blamed.describePair()),
		Advice:   "After a restart, wait until it has caught up. Otherwise check its log, its disk, its network and replication throttles.",
	}
	if stuck := stuckOutsideISR(s, blamed.broker); len(stuck) > 0 && len(stuck) == short.follows {
		f.Summary = "it does not fetch " + human.Some(stuck, 2)
	}
	if n := len(b.History.Drops); n > 0 {
		f.Since = b.History.Drops[n-1].At
	}
	if f.Since.IsZero() && s.ObservedFor() < afterDrop && leadsNothing(s, blamed.broker) {
		f.Kind = admin.Down
		f.Summary = "it runs, but leads nothing, and is out of sync in " + human.Plural(short.follows, "partition")
		f.Evidence = []string{"It is shutting down, has just started, or cannot keep up with " + brokerNames(blamed.leaders) + "."}
	}
	describeRefusals(s, &f, &short)
	signal := out.add(f)
	signal.Reach = short.Reach
	signal.IsWeak = !f.Urgent && s.At.Sub(f.Since) < afterDrop
}

// stuckOutsideISR returns the partitions whose leaders have dropped a follower, and from which it has copied nothing since.
func stuckOutsideISR(s *admin.Snapshot, broker int32) (names []string) {
	for _, c := range s.Comparisons {
		isStuck := c.IsStuck(broker) || c.StuckFor(broker) >= afterDrop/2 // longer than the pause of a throttled follower
		if p, exists := s.Partition(c.TopicPartition); exists && p.Lacks(broker) && isStuck {
			names = append(names, c.String())
		}
	}
	return names
}

// leadsNothing reports whether a broker leads no partition, which is also true of a healthy one during its restart.
func leadsNothing(s *admin.Snapshot, broker int32) bool {
	for _, p := range s.Replicas(broker) {
		if p.Leader == broker {
			return false
		}
	}
	return true
}
