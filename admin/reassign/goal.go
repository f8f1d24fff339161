package reassign

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/glob"
)

// goal is the part of a request that also holds for partitions that are created during the plan. The zero value asks for nothing.
type goal struct {
	Topics     []string               `json:"topics,omitempty"`
	Partitions []int32                `json:"partitions,omitempty"`
	Except     []admin.TopicPartition `json:"except,omitempty"`
	Brokers    []int32                `json:"brokers,omitempty"`
	Off        []int32                `json:"off,omitempty"`
	Factor     int                    `json:"factor,omitempty"`
}

func (o Request) goal() goal {
	if len(o.Brokers)+len(o.Off)+o.Factor == 0 {
		return goal{}
	}
	return goal{Topics: o.Topics, Partitions: o.Partitions, Except: o.Except, Brokers: o.Brokers, Off: o.Off, Factor: o.Factor}
}

// topicFilter returns a function that reports whether the goal includes a topic.
func (g goal) topicFilter() func(name string) bool {
	topics, _ := glob.Compile(g.Topics...) // the preview has checked the patterns
	return func(name string) bool { return len(g.Topics) == 0 || topics.Match(name) }
}

// describeGap returns how the replicas of a partition differ from the goal, or "".
func (g goal) describeGap(at admin.TopicPartition, replicas []int32) string {
	for _, id := range replicas {
		if slices.Contains(g.Off, id) || len(g.Brokers) > 0 && !slices.Contains(g.Brokers, id) {
			return fmt.Sprintf("%s has a replica of %s", admin.NodeName(id), at)
		}
	}
	if g.Factor > 0 && len(replicas) != g.Factor {
		return fmt.Sprintf("the replication factor of %s is %d, not %d", at, len(replicas), g.Factor)
	}
	return ""
}

// unmet returns the partitions that differ from the goal, and how the first one does.
func (g goal) unmet(s *admin.Snapshot) (all []admin.TopicPartition, first string) {
	isLeftOut := map[admin.TopicPartition]bool{}
	for _, at := range g.Except {
		isLeftOut[at] = true
	}
	includes := g.topicFilter()
	for _, t := range s.Topics {
		if !includes(t.Name) {
			continue
		}
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			isSelected := !isLeftOut[at] && (len(g.Partitions) == 0 || slices.Contains(g.Partitions, p.ID))
			if isSelected && g.describeGap(at, p.Replicas) != "" {
				all = append(all, at)
			}
		}
	}
	if len(all) > 0 {
		p, _ := s.Partition(all[0])
		first = g.describeGap(all[0], p.Replicas)
	}
	return all, first
}

// hiddenTopicError is the reason why brokers cannot be known to be empty.
type hiddenTopicError struct {
	brokers []int32
	topic   string
}

func (e hiddenTopicError) Error() string {
	const text = "%s may have replicas of %s, a topic that you may not see: %s grants this"
	return fmt.Sprintf(text, BrokerNames(e.brokers), e.topic, kclient.Grant("Describe", "--topic", "*"))
}

// requireVisibleTopics looks for topics of the goal that the user may not describe, on the brokers to empty. Metadata omits them, but log
// directories list them. For a broker that is down, the directories of all others have to stand in.
func (e Executor) requireVisibleTopics(ctx context.Context, s *admin.Snapshot, g goal) error {
	if why := s.Unread[admin.UnreadTopics]; why != "" && len(g.Off) > 0 {
		return fmt.Errorf("the replicas of %s are unknown, because the topics cannot be read: %s", BrokerNames(g.Off), why)
	}
	isAnyDown := slices.ContainsFunc(g.Off, func(id int32) bool { return !s.Serves(id) })
	witnesses := map[int32][]admin.TopicPartition{}
	for _, b := range s.Brokers {
		if b.Serves() && (isAnyDown || slices.Contains(g.Off, b.ID)) {
			witnesses[b.ID] = nil
		}
	}
	unlisted, err := findUnlisted(s, e.Cluster.LogDirs(ctx, witnesses))
	includes := g.topicFilter()
	unlisted = slices.DeleteFunc(unlisted, func(name string) bool { return !includes(name) })
	if err != nil || len(unlisted) == 0 {
		return err
	}
	m, err := e.Cluster.Metadata(ctx, unlisted)
	for _, name := range unlisted {
		if m.Topics[name].IsDenied {
			return hiddenTopicError{g.Off, name}
		}
	}
	return err
}

// findUnlisted returns the topics that directories have, and a snapshot lacks. They may also be new, or deleted.
func findUnlisted(s *admin.Snapshot, answers map[int32]LogDirs) ([]string, error) {
	unlisted := map[admin.TopicPartition]bool{}
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		if err := answers[id].Err; err != nil {
			return nil, fmt.Errorf("could not check which replicas %s stores: %w", admin.NodeName(id), err)
		}
		for _, dir := range answers[id].Dirs {
			for at := range dir.Sizes {
				if _, isListed := s.Topic(at.Topic); !isListed {
					unlisted[at] = true
				}
			}
		}
	}
	return topicsOf(unlisted), nil
}
