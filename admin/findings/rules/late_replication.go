package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for late followers.
const (
	leastLate  = 3
	lateSpan   = 2 * time.Second // longer than the pause of a follower after an election
	lateEndsIn = 45 * time.Second
)

var lateReplication = Rule{
	Kind: admin.Slow, cluster: findLate,
	When: when("A broker is also `slow` if replication to or from it is late. That means that records needed more than %s to get "+
		"from a leader to a follower, %d times within %s.", admin.LateAfter, leastLate, admin.LateKept),
	Twin: "the pause of a follower after an election",
}

// slowAdvice names no election: writes with acks=all wait for a slow follower as long as for a slow leader.
const slowAdvice = "Check its processor, disk and network. Writes with acks=all wait for it until it leaves the ISRs. " +
	"To take it out, stop it, if kdrill brokers shows that a restart is safe."

// lateLinks returns the times at which followers were late, for the links on which that keeps happening.
func lateLinks(s *admin.Snapshot) map[link][]time.Time {
	all := map[link][]time.Time{}
	for _, b := range s.Brokers {
		for _, late := range b.History.Late {
			if s.At.Sub(late.At) <= admin.LateKept && !b.HasPauses() {
				l := link{late.Leader, b.ID}
				all[l] = append(all[l], late.At)
			}
		}
	}
	for l, times := range all {
		last := times[len(times)-1]
		persists := len(times) >= leastLate && last.Sub(times[0]) >= lateSpan
		if !persists || s.At.Sub(last) > lateEndsIn {
			delete(all, l)
		}
	}
	return all
}

func findLate(out *Report, s *admin.Snapshot) {
	late := lateLinks(s)
	links := map[link]bool{}
	for l := range late {
		links[l] = true // also those of brokers that have stopped since, or the blame would move to another one
	}
	suspects := findSuspects(links)
	if len(links) > 0 && len(suspects) == 0 {
		out.note("slow: replication between several brokers is late, and no single one explains it")
	}
	for _, blamed := range suspects {
		f := admin.Finding{
			Kind: admin.Slow, Subject: admin.NodeName(blamed.broker), Since: firstLate(late, blamed.broker),
			Summary: "replication is late, and writes with acks=all wait for it", Advice: slowAdvice,
		}
		limit := human.Seconds(admin.LateAfter)
		if len(blamed.leaders) > 0 {
			f.Evidence = append(f.Evidence, fmt.Sprintf("It often needs over %s to copy from %s.", limit, brokerNames(blamed.leaders)))
		}
		if len(blamed.followers) > 0 {
			f.Evidence = append(f.Evidence, "Its records often need over "+limit+" to reach "+brokerNames(blamed.followers)+".")
		}
		f.Evidence = slices.Concat(f.Evidence, blamed.describePair(), describeResponses(s, blamed.broker))
		signal := out.add(f)
		signal.Reach = partitionsOf(s, blamed.broker)
		signal.Reach.Peers = blamed.peers()
	}
}

func firstLate(late map[link][]time.Time, broker int32) time.Time {
	var firsts []time.Time
	for l, times := range late {
		if l.leader == broker || l.follower == broker {
			firsts = append(firsts, times[0])
		}
	}
	return slices.MinFunc(firsts, time.Time.Compare)
}

func describeResponses(s *admin.Snapshot, broker int32) []string {
	b, _ := s.Broker(broker)
	usual := usualResponse(s, broker)
	if usual == 0 || b.History.MedianResponse == 0 {
		return nil
	}
	own := human.Seconds(b.History.MedianResponse)
	return []string{fmt.Sprintf("It answers kdrill within %s, the others within %s.", own, human.Seconds(usual))}
}
