package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

// leastCompared is the number of records from which the length of a partition is a measure for the others.
const leastCompared = 1000

var emptied = Rule{
	Kind: admin.Truncated, topic: findEmptied,
	When: when("A partition is also reported as `truncated` if its broker may have started with an empty disk. This is only a "+
		"suspicion, and needs all of these signs:\n"+
		"- The partition has one replica, and its records, from offset 0 on, were all written after the broker's last "+
		"start.\n"+
		"- The topic's partitions on other brokers have older records, and are at least twice as long.\n"+
		"- Each of those other partitions has at least %d records.", leastCompared),
	Twin: "an ordinary restart; added partitions; partitions that get no records",
}

// findEmptied needs no history, and no group that still has an offset of the lost log.
func findEmptied(out *Report, s *admin.Snapshot, t *admin.Topic) {
	i := slices.IndexFunc(t.Partitions, beginsAfterRestart)
	if i < 0 || t.Internal || hasKnownLoss(s, t.Name) {
		return
	}
	suspect := &t.Partitions[i]
	var compared *admin.Partition
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if p.Leader == suspect.Leader && beginsAfterRestart(*p) {
			continue
		}
		if p.Leader == suspect.Leader || beginsAfterRestart(*p) || p.End < max(leastCompared, 2*suspect.End) {
			return
		}
		compared = p
	}
	if compared == nil {
		return
	}
	at := admin.TopicPartition{Topic: t.Name, Partition: suspect.ID}
	const evidence = "Its only replica has no record from before the broker's last start. " +
		"It ends at offset %d, but partition %d ends at %d."
	signal := out.add(admin.Finding{
		Kind: admin.Truncated, Subject: at.String(), Record: &admin.Position{TopicPartition: at},
		Summary:  admin.NodeName(suspect.Leader) + " may have started with an empty disk",
		Evidence: []string{fmt.Sprintf(evidence, suspect.End, compared.ID, compared.End)},
		Advice:   "Check that log.dirs is on a persistent volume. Let the producers send lost records again, and add replicas.",
	})
	signal.Excuse = "harmless if the partition had no records before"
}

func beginsAfterRestart(p admin.Partition) bool {
	return len(p.Replicas) == 1 && p.Start == 0 && p.End > 0 && p.StartEpoch > 0 && p.StartEpoch == p.LeaderEpoch
}

func hasKnownLoss(s *admin.Snapshot, topic string) bool {
	return slices.ContainsFunc(s.Truncations, func(t admin.Truncation) bool { return t.Topic == topic }) ||
		slices.ContainsFunc(s.LostCommits, func(c admin.LostCommit) bool { return c.Topic == topic })
}
