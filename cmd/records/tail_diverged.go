package records

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cmd/cli"
)

// findDivergedCommits returns the first unread offset of the partitions in which an election has replaced records that a group had read.
// The group's commit then lies after the end of its leader epoch, and the records in between are new to it (KIP-320).
func findDivergedCommits(
	ctx context.Context, a *cli.App, client *kclient.Client, s *admin.Snapshot, g *admin.Group, isSelected func(admin.TopicPartition) bool,
) (map[admin.TopicPartition]int64, error) {
	byLeader := map[int32]map[admin.TopicPartition]int32{}
	for _, row := range g.Partitions {
		p, exists := s.Partition(row.At())
		if !exists || p.Offline() || !isSelected(row.At()) || row.LeaderEpoch < 0 || row.LeaderEpoch >= p.LeaderEpoch {
			continue
		}
		if byLeader[p.Leader] == nil {
			byLeader[p.Leader] = map[admin.TopicPartition]int32{}
		}
		byLeader[p.Leader][row.At()] = row.LeaderEpoch
	}
	ends := map[admin.TopicPartition]int64{}
	for leader, epochs := range byLeader {
		maps.Copy(ends, observe.EpochEnds(ctx, client, s, leader, epochs))
		for _, at := range slices.SortedFunc(maps.Keys(epochs), admin.TopicPartition.Compare) {
			if _, isAnswered := ends[at]; !isAnswered {
				return nil, fmt.Errorf("could not compare the offset of %s with the log of %s: its leader did not answer", g.ID, at)
			}
		}
	}
	return divergedCommits(a, g, ends), nil
}

// divergedCommits compares the commits of a group with the ends of their epochs, and warns of each difference.
func divergedCommits(a *cli.App, g *admin.Group, ends map[admin.TopicPartition]int64) map[admin.TopicPartition]int64 {
	diverged := map[admin.TopicPartition]int64{}
	for _, row := range g.Partitions {
		switch end, isAsked := ends[row.At()]; {
		case !isAsked || end >= row.Committed:
		case end < 0:
			a.PrintWarning(fmt.Sprintf("it is unknown whether an election has replaced records of %s that %s had read", row.At(), g.ID))
		case g.MayRepeatEpochs() && !row.IsBeyondEnd():
			const text = "%s may not have read %s from offset %d on: it has committed offset %d in a leader epoch that ends there"
			a.PrintWarning(fmt.Sprintf(text, g.ID, row.At(), end, row.Committed))
		default:
			diverged[row.At()] = end
			const text = "%s has committed offset %d of %s, but an election has dropped the records from offset %d on"
			a.PrintWarning(fmt.Sprintf(text, g.ID, row.Committed, row.At(), end))
		}
	}
	return diverged
}
