package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a broker that keeps dropping out of the ISR.
const (
	leastDrops       = 3
	leastRestarts    = 5 // drops of any kind, if it also left the cluster in some
	flappingEndsIn   = 5 * time.Minute
	flappingUrgentIn = 2 * time.Minute
	staysOutAfter    = time.Minute
)

var flapping = Rule{
	Kind: admin.Flapping, cluster: findFlapping,
	When: when("A broker is `flapping` if it has dropped out of the ISR %d times within %s, or if its followers have. Drops "+
		"during a restart count only once there are %d drops in all, so that a few restarts raise no alarm. The problem is "+
		"urgent if a drop has stopped writes in the last %s.", leastDrops, admin.DropsKept, leastRestarts, flappingUrgentIn),
	Twin: "a few restarts; faults that you caused with kdrill",
}

// recentDrops returns the drops of a broker if they are too many, and otherwise nothing.
func recentDrops(s *admin.Snapshot, b *admin.Broker) []admin.Drop {
	var drops []admin.Drop
	whileRunning := 0
	for _, d := range b.History.Drops {
		if d.IsOrdered || s.At.Sub(d.At) > admin.DropsKept {
			continue
		}
		drops = append(drops, d)
		if !d.Unregistered {
			whileRunning++
		}
	}
	if whileRunning < leastDrops && len(drops) < leastRestarts {
		return nil
	}
	last := drops[len(drops)-1]
	age := s.At.Sub(last.At)
	if age > flappingEndsIn || !last.Rejoined && age > staysOutAfter {
		return nil
	}
	return drops
}

func findFlapping(out *Report, s *admin.Snapshot) {
	links := map[link]bool{}
	drops := map[int32][]admin.Drop{}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		drops[b.ID] = recentDrops(s, b)
		for _, d := range drops[b.ID] {
			for _, leader := range d.Leaders {
				links[link{leader, b.ID}] = true
			}
		}
	}
	for _, blamed := range findSuspects(links) {
		if len(blamed.leaders) > 0 {
			addFlapping(out, s, blamed, drops[blamed.broker], "it dropped out of the ISR")
		} else {
			addFlapping(out, s, blamed, drops[blamed.followers[0]], "its followers dropped out of the ISR")
		}
	}
}

func addFlapping(out *Report, s *admin.Snapshot, blamed suspect, drops []admin.Drop, what string) {
	f := admin.Finding{
		Kind: admin.Flapping, Subject: admin.NodeName(blamed.broker), Since: drops[0].At, Remedy: electAwayIfPossible(s, blamed.broker),
		Summary:  fmt.Sprintf("%s %d times in %s", what, len(drops), human.Age(s.At.Sub(drops[0].At))),
		Evidence: []string{"Replication between it and " + brokerNames(blamed.peers()) + " keeps failing."},
		Advice:   "Look for pauses of its process, a slow disk or a bad network link. Until then, let other brokers lead its partitions.",
	}
	f.Evidence = append(f.Evidence, blamed.describePair()...)
	for _, d := range slices.Backward(drops) {
		age := s.At.Sub(d.At)
		line := human.Age(age) + " ago: out of sync"
		if d.Unregistered {
			line = human.Age(age) + " ago: down"
		}
		if d.StoppedWrite {
			line += ", and writes with acks=all were refused"
		}
		f.Evidence = append(f.Evidence, line)
	}
	f.Urgent = stoppedWritesLately(s, blamed.broker)
	out.add(f).Reach = partitionsOf(s, blamed.broker)
}

// stoppedWritesLately reports whether a recent drop of a broker, or of one of its followers, has stopped writes.
func stoppedWritesLately(s *admin.Snapshot, broker int32) bool {
	for _, b := range s.Brokers {
		for _, d := range b.History.Drops {
			isInvolved := b.ID == broker || slices.Contains(d.Leaders, broker)
			if isInvolved && !d.IsOrdered && d.StoppedWrite && s.At.Sub(d.At) < flappingUrgentIn {
				return true
			}
		}
	}
	return false
}
