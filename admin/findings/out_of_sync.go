package findings

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The times that a running broker gets to catch up.
const (
	afterStart = time.Minute
	afterDrop  = 30 * time.Second
)

// findOutOfSync finds the broker that explains why running brokers are out of sync. It tolerates replicas that a move
// adds, and brokers that have just started.
func (j *judge) findOutOfSync() {
	if admin.Check(j.s).UnderReplicated == 0 || j.awaitsFirstResponse() {
		return
	}
	for _, s := range findSuspects(j.brokenLinks()) {
		name := admin.NodeName(s.broker)
		switch {
		case j.isExplained(s):
		case len(s.followers) > 0 || j.before.Find(admin.Isolated, name) != nil:
			j.addIsolated(s)
		default:
			j.addOutOfSync(s)
		}
	}
}

// awaitsFirstResponse reports whether an observer has just started, and has not heard from every broker yet. Without the links of
// that broker, the blame for an isolated leader would fall on its other follower.
func (j *judge) awaitsFirstResponse() bool {
	const firstRound = 10 * time.Second
	isPending := func(b admin.Broker) bool { return b.Registered && b.Error == "" && b.Answered.IsZero() }
	return !j.s.Observed.IsZero() && j.observed() < firstRound && slices.ContainsFunc(j.s.Brokers, isPending)
}

// brokenLinks returns the links between running brokers on which most partitions are out of sync. Partitions without
// new records do not count, because their followers stay in the ISR without fetching.
func (j *judge) brokenLinks() map[link]bool {
	balance := map[link]int{}
	for _, t := range j.s.Topics {
		for i := range t.Partitions {
			countLinks(balance, &t.Partitions[i])
		}
	}
	broken := map[link]bool{}
	for l, n := range balance {
		follower, _ := j.s.Broker(l.follower)
		if n > 0 && j.runs(l.leader) && j.runs(l.follower) && j.s.At.Sub(follower.RegisteredAt) > afterStart {
			broken[l] = true
		}
	}
	return broken
}

// countLinks adds 2 for each follower that is out of sync, and subtracts 1 for each that keeps up with new records.
func countLinks(balance map[link]int, p *admin.Partition) {
	if p.Offline() || p.Opaque() || p.Adding > 0 {
		return
	}
	for _, id := range p.Replicas {
		switch {
		case p.Lacks(id):
			balance[link{p.Leader, id}] += 2
		case id != p.Leader && p.PerSecond > 0:
			balance[link{p.Leader, id}]--
		}
	}
}

// shortage counts the partitions that lack a replica because of a suspect.
type shortage struct {
	cause        // those that refuse writes
	led, follows int
	example      admin.TopicPartition
}

func (j *judge) shortageOf(s suspect) shortage {
	var short shortage
	for at, p := range j.s.Replicas(s.broker) {
		switch {
		case !p.UnderReplicated() || p.Offline():
			continue
		case p.Leader == s.broker:
			short.led++
		case p.Lacks(s.broker):
			short.follows++
		default:
			continue
		}
		if t, _ := j.s.Topic(at.Topic); t.ISRShortfall(p) != "" {
			if short.example.Topic == "" || short.example.Topic == offsetsTopic {
				short.example = at
			}
			short.include(at.Topic, p)
		}
	}
	return short
}

// describeRefusals adds the partitions that refuse writes to a finding, which they make urgent.
func (j *judge) describeRefusals(f *admin.Finding, short *shortage) {
	n := len(short.partitions)
	if n == 0 {
		return
	}
	f.Urgent = true
	f.Summary += "; " + partitionsThat(n, "refuses writes", "refuse writes")
	line := fmt.Sprintf("%s below min.insync.replicas, such as %s.", partitionsThat(n, "is", "are"), short.example)
	f.Evidence = slices.Concat(f.Evidence, []string{line}, j.describeWaiting(&short.cause))
}

func (j *judge) addIsolated(s suspect) {
	short := j.shortageOf(s)
	f := admin.Finding{
		Kind: admin.Isolated, Subject: admin.NodeName(s.broker), Remedy: j.electAwayIfPossible(s.broker),
		Summary: "it is cut off from " + brokerNames(s.peers()),
		Advice:  "Check the network and the listeners between the brokers. Stopping it now may take partitions offline.",
	}
	if len(s.followers) > 0 {
		const text = "It leads %s whose ISR has lost %s, although all these brokers run."
		f.Evidence = append(f.Evidence, fmt.Sprintf(text, human.Plural(short.led, "partition"), brokerNames(s.followers)))
	}
	j.describeRefusals(&f, &short)
	if short.follows > 0 {
		f.Evidence = append(f.Evidence, "As a follower, it is out of sync in "+human.Plural(short.follows, "partition")+".")
	}
	f.Evidence = append(f.Evidence, s.describePair()...)
	j.addCause(f, short.cause)
}

// addOutOfSync adds a broker that only fails as a follower.
func (j *judge) addOutOfSync(s suspect) {
	b, _ := j.s.Broker(s.broker)
	short := j.shortageOf(s)
	f := admin.Finding{
		Kind: admin.Slow, Subject: admin.NodeName(s.broker),
		Summary:  "it runs, but is out of sync in " + human.Plural(short.follows, "partition"),
		Evidence: slices.Concat([]string{"It does not keep up with " + brokerNames(s.leaders) + "."}, s.describePair()),
		Advice:   "After a restart, wait until it has caught up. Otherwise check its log, its disk, its network and replication throttles.",
	}
	if n := len(b.History.Drops); n > 0 {
		f.Since = b.History.Drops[n-1].At
	}
	if f.Since.IsZero() && j.observed() < afterDrop && j.leadsNothing(s.broker) {
		f.Kind = admin.Down
		f.Summary = "it runs, but leads nothing, and is out of sync in " + human.Plural(short.follows, "partition")
		f.Evidence = []string{"It is shutting down, has just started, or cannot keep up with " + brokerNames(s.leaders) + "."}
	}
	j.describeRefusals(&f, &short)
	if f.Urgent || j.s.At.Sub(f.Since) >= afterDrop || j.before.Find(f.Kind, f.Subject) != nil {
		j.addCause(f, short.cause)
	}
}

// leadsNothing reports whether a broker leads no partition, which is also true of a healthy one during its restart.
func (j *judge) leadsNothing(broker int32) bool {
	for _, p := range j.s.Replicas(broker) {
		if p.Leader == broker {
			return false
		}
	}
	return true
}
