package rules

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var notFetching = Rule{
	Kind: admin.Slow, broker: findNotFetching,
	When: when("A broker is `slow` if it is a follower in the ISR, but has copied none of its leader's new records for %s. This is "+
		"urgent. If you paused the broker with kdrill, it is urgent only if writes are refused.", admin.StalledAfter),
	Twin: "a producer that stops, or writes in bursts; an open transaction",
}

func findNotFetching(out *Report, s *admin.Snapshot, b *admin.Broker) {
	if !b.Serves() || (!b.HasPauses() && len(s.Comparisons) == 0) {
		return
	}

	slowBothWays := findSlowBothWays(s)
	var own, internal []string
	var waiting Reach
	var short shortage
	for at, p := range s.Replicas(b.ID) {
		blamesLeader := slowBothWays[p.Leader] != nil && slowBothWays[b.ID] == nil && !b.HasPauses()
		isRelevant := p.Leader != b.ID && (b.HasPauses() || !p.Lacks(b.ID))
		if blamesLeader || !isRelevant || !s.IsNotFetching(at.Topic, p, b.ID) {
			continue
		}

		if at.IsInternal() {
			internal = append(internal, at.String())
		} else {
			own = append(own, at.String())
		}
		waiting.include(at.Topic, p)
		if t, _ := s.Topic(at.Topic); t.ISRShortfall(p) != "" {
			short.example = at
			short.include(at.Topic, p)
		}
	}

	if len(waiting.Partitions) > 0 {
		if len(own) == 0 { // the other figures of a screen count no internal partitions either
			own = internal
		}
		f := describeNotFetching(b, human.Some(own, 2))
		if followers := slowBothWays[b.ID]; followers != nil {
			f.Evidence = append(f.Evidence, "It is also a leader from which "+health.NameBrokers(s, followers)+" cannot fetch.")
			f.Advice = "Check its network."
			includeLed(&waiting, s, b.ID)
		}
		describeRefusals(s, &f, &short)
		out.add(f).Reach = waiting
	}
}

// findSlowBothWays returns the brokers that explain the stuck followers of several others, with those followers. Such a broker does
// not fetch either. Followers that are only stuck together may each have their own cause.
func findSlowBothWays(s *admin.Snapshot) map[int32][]int32 {
	stuck := map[link]bool{}
	for _, c := range s.Comparisons {
		p, exists := s.Partition(c.TopicPartition)
		for i := 0; exists && i < len(p.ISR); i++ {
			if isStuck(s, c.Topic, p, p.ISR[i]) {
				stuck[link{leader: p.Leader, follower: p.ISR[i]}] = true
			}
		}
	}

	all := map[int32][]int32{}
	for _, blamed := range findSuspects(stuck) {
		if len(blamed.leaders) > 0 && len(blamed.followers) > 1 {
			all[blamed.broker] = blamed.followers
		}
	}
	return all
}

func isStuck(s *admin.Snapshot, topic string, p *admin.Partition, follower int32) bool {
	b, isKnown := s.Broker(follower)
	return isKnown && follower != p.Leader && b.Serves() && !b.HasPauses() && s.IsNotFetching(topic, p, follower)
}

// includeLed adds the partitions in which a leader waits for a stuck follower.
func includeLed(waiting *Reach, s *admin.Snapshot, leader int32) {
	for at, p := range s.Replicas(leader) {
		if p.Leader == leader && slices.ContainsFunc(p.ISR, func(id int32) bool { return isStuck(s, at.Topic, p, id) }) {
			waiting.include(at.Topic, p)
		}
	}
}

func describeNotFetching(b *admin.Broker, partitions string) admin.Finding {
	name := admin.NodeName(b.ID)
	if b.HasPauses() {
		return admin.Finding{
			Kind: admin.Slow, Subject: name, Summary: "paused as a follower of " + partitions, IsOfPause: true, Since: b.FirstPause(),
			Evidence: []string{"kdrill has paused its replication."},
			Advice:   "End the pause: " + shell.Command("kdrill resume", name).String(),
		}
	}
	return admin.Finding{
		Kind: admin.Slow, Subject: name, Urgent: true, Summary: "it does not fetch " + partitions + "; writes with acks=all wait",
		Evidence: []string{"The leader has new records, and waits up to 1.5 times replica.lag.time.max.ms before it shrinks the ISR."},
		Advice:   "Check its log for a failed replica fetcher, its disk, and its connection to the leader.",
	}
}
