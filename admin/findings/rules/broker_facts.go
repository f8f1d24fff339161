package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

// runs reports whether a broker belongs to the cluster and answers.
func runs(s *admin.Snapshot, broker int32) bool {
	b, found := s.Broker(broker)
	return found && b.Registered && b.Answers()
}

// electAwayIfPossible returns the remedy if the broker leads a partition that has another replica in sync.
func electAwayIfPossible(s *admin.Snapshot, broker int32) admin.Remedy {
	for _, p := range s.Replicas(broker) {
		if p.Leader == broker && len(p.ISR) > 1 && !p.Opaque() {
			return admin.RemedyElectAway
		}
	}
	return ""
}

// leadsAlone reports whether a broker leads a partition that has lost all its followers.
func leadsAlone(s *admin.Snapshot, broker int32) bool {
	for _, p := range s.Replicas(broker) {
		if p.Leader == broker && len(p.ISR) == 1 && len(p.Replicas) > 1 && !p.Opaque() {
			return true
		}
	}
	return false
}

// partitionsOf returns the partitions whose writes wait for a broker.
func partitionsOf(s *admin.Snapshot, broker int32) Reach {
	var c Reach
	for at, p := range s.Replicas(broker) {
		if slices.Contains(p.ISR, broker) {
			c.include(at.Topic, p)
		}
	}
	return c
}

// describeWaiting returns a line about the groups with members that a cause affects, or nothing.
func describeWaiting(s *admin.Snapshot, c *Reach) []string {
	var names []string
	for i := range s.Groups {
		if g := &s.Groups[i]; g.HasReaders() && c.AffectsGroup(g) {
			names = append(names, g.ID)
		}
	}
	lines := describeLostCoordinators(s, c)
	if len(names) == 0 {
		return lines
	}
	return append(lines, "Groups that wait for it: "+some(names)+".")
}

// describeLostCoordinators returns a line about the groups that a cause has left without a coordinator, or nothing. No
// broker lists these groups, so their names may be unknown.
func describeLostCoordinators(s *admin.Snapshot, c *Reach) []string {
	t, found := s.Topic(offsetsTopic)
	if !found {
		return nil
	}
	offline := 0
	for i := range t.Partitions {
		if p := &t.Partitions[i]; p.Offline() && c.Partitions[admin.TopicPartition{Topic: offsetsTopic, Partition: p.ID}] {
			offline++
		}
	}
	if offline == 0 {
		return nil
	}
	const line = "The groups in %d of %d partitions of %s have no coordinator: they cannot join or commit, and no broker lists them."
	return []string{fmt.Sprintf(line, offline, len(t.Partitions), offsetsTopic)}
}
