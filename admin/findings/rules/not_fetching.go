package rules

import (
	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var notFetching = Rule{
	Kind: admin.Slow, broker: findNotFetching,
	When: when("kdrill has paused a follower, or one in the ISR has copied none of its leader's new records for %s. "+
		"Urgent if writes are refused, or wait for a follower that is not paused.", admin.StalledAfter),
	Twin: "a producer that stops, or writes in bursts; an open transaction",
}

func findNotFetching(out *Report, s *admin.Snapshot, b *admin.Broker) {
	if !b.Serves() || (!b.HasPauses() && len(s.Comparisons) == 0) {
		return
	}

	var own, internal []string
	var waiting Reach
	var short shortage
	for at, p := range s.Replicas(b.ID) {
		isRelevant := p.Leader != b.ID && (b.HasPauses() || !p.Lacks(b.ID))
		if !isRelevant || !s.IsNotFetching(at.Topic, p, b.ID) {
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
		describeRefusals(s, &f, &short)
		out.add(f).Reach = waiting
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
