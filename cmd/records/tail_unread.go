package records

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// startAtCommits limits a tail to the topics of a group, and lets it skip the records that the group has committed.
func startAtCommits(ctx context.Context, a *cli.App, client *kclient.Client, group string, spec *records.Spec) error {
	s, err := observe.Once(ctx, client, interests.Interest{Group: group})
	if err != nil {
		return err
	}
	g, exists := s.Group(group)
	switch {
	case !exists:
		return operate.NoGroup(s, group)
	case g.Error != "":
		return fmt.Errorf("could not read the offsets of group %s: %s", group, g.Error)
	case g.Type == admin.Share:
		a.PrintWarning(group + " is a share group: it may have acknowledged some of the records after its start offsets")
	}

	isSelected := func(at admin.TopicPartition) bool {
		isNamed := spec.AllTopics || at.Topic == spec.Topic || slices.Contains(spec.Topics, at.Topic)
		return isNamed && (spec.Partitions == nil || slices.Contains(spec.Partitions, at.Partition))
	}
	diverged, err := findDivergedCommits(ctx, a, client, s, g, isSelected)
	if err != nil {
		return err
	}

	commits := map[string]records.Place{}
	var uncommitted []string
	for _, p := range s.WithAllPartitions(g).Partitions {
		isNamed := spec.AllTopics || p.Topic == spec.Topic || slices.Contains(spec.Topics, p.Topic)
		if p.Gone || !isNamed {
			continue
		}
		if commits[p.Topic] == nil {
			commits[p.Topic] = records.Place{}
		}
		commits[p.Topic][p.Partition] = p.Committed
		switch from, hasDiverged := diverged[p.At()]; {
		case !isSelected(p.At()):
		case hasDiverged:
			commits[p.Topic][p.Partition] = from
		case p.Committed < 0 && p.Lag != 0:
			uncommitted = append(uncommitted, p.At().String())
		case p.IsBeyondEnd():
			a.PrintWarning(fmt.Sprintf("%s has committed offset %d of %s, which ends at %d", group, p.Committed, p.At(), p.End))
		case p.Missed > 0:
			a.PrintWarning(describeMissed(group, p))
		}
	}
	if len(commits) == 0 {
		problem := fmt.Errorf("group %s has no offsets in the selected topics", group)
		return shell.Suggest(problem, "list its topics with", shell.Command("kdrill group describe", group))
	}
	if len(uncommitted) > 0 {
		a.PrintWarning(fmt.Sprintf("%s has no offset in %s, so all records there count as unread", group, human.Some(uncommitted, 3)))
	}
	if others := slices.DeleteFunc(spec.Topics, func(t string) bool { return commits[t] != nil }); len(others) > 0 {
		a.PrintWarning(fmt.Sprintf("left out %s, where %s has no offsets", human.Some(others, 3), group))
	}
	if spec.Topic == "" {
		spec.AllTopics, spec.Topics = false, slices.Sorted(maps.Keys(commits))
	}
	spec.Start = records.Start{Kind: records.StartBeginning, Commits: commits}
	return nil
}
