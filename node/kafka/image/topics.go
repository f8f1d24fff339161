package image

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
)

// changeTopic applies a record about a topic or a partition.
func (c change) changeTopic(r record.Record) error {
	switch r := r.(type) {
	case *record.Topic:
		partitions := persistent.New[int32, *record.Partition](cmp.Compare[int32])
		c.Topics = c.Topics.Set(c.edit, r.TopicID, &Topic{r.Name, r.TopicID, partitions})
		c.TopicIDs = c.TopicIDs.Set(c.edit, r.Name, r.TopicID)
	case *record.RemoveTopic:
		t := c.Topics.Get(r.TopicID)
		if t == nil {
			return missing(r.TopicID)
		}
		c.removeTopic(t)
	case *record.ClearELR:
		return c.clearELR(r.TopicName)
	case *record.Partition:
		return c.setPartition(withDirectories(r))
	case *record.PartitionChange:
		p := c.Partition(r.TopicID, r.PartitionID)
		if p == nil {
			return fmt.Errorf("partition %d of topic %x does not exist", r.PartitionID, r.TopicID)
		}
		return c.setPartition(merge(p, r))
	}
	return nil
}

func missing(topic record.UUID) error { return fmt.Errorf("topic %x does not exist", topic) }

// removeTopic removes a topic with its configuration. A later topic may have its name already.
func (c change) removeTopic(t *Topic) {
	c.Topics = c.Topics.Delete(c.edit, t.ID)
	if c.TopicIDs.Get(t.Name) != t.ID {
		return
	}
	c.TopicIDs = c.TopicIDs.Delete(c.edit, t.Name)
	for key := range c.Config(record.ResourceTopic, t.Name) {
		c.Configs = c.Configs.Delete(c.edit, ConfigKey{record.ResourceTopic, t.Name, key})
	}
}

func (c change) setPartition(p *record.Partition) error {
	t := c.Topics.Get(p.TopicID)
	if t == nil {
		return missing(p.TopicID)
	}
	c.Topics = c.Topics.Set(c.edit, t.ID, &Topic{t.Name, t.ID, t.Partitions.Set(c.edit, p.PartitionID, p)})
	return nil
}

// clearELR removes the eligible leader replicas of a topic, or of all without a name.
//
// That is a change like any other, so it raises the partition's epoch (TopicDelta.maybeClearElr). A leader names this epoch when it
// extends its ISR, and the controller refuses the request if it has counted differently.
func (c change) clearELR(name string) error {
	topics := []*Topic{c.Topic(name)}
	if name == "" {
		topics = slices.Collect(values(c.Topics.All()))
	} else if topics[0] == nil {
		return fmt.Errorf("topic %q does not exist", name)
	}
	for _, t := range topics {
		for _, p := range t.Partitions.All() {
			if len(p.EligibleLeaderReplicas)+len(p.LastKnownELR) > 0 {
				cleared := &record.PartitionChange{EligibleLeaderReplicas: []int32{}, LastKnownELR: []int32{}}
				if err := c.setPartition(merge(p, cleared)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func values[K, V any](all iter.Seq2[K, V]) iter.Seq[V] {
	return func(yield func(V) bool) {
		for _, v := range all {
			if !yield(v) {
				return
			}
		}
	}
}

// merge returns a partition after a change.
func merge(p *record.Partition, r *record.PartitionChange) *record.Partition {
	next := *p
	next.PartitionEpoch++
	if r.Leader != nil {
		next.Leader = *r.Leader
		next.LeaderEpoch++
	}
	if r.LeaderRecoveryState != nil {
		next.LeaderRecoveryState = *r.LeaderRecoveryState
	}
	replace(&next.Replicas, r.Replicas)
	replace(&next.ISR, r.ISR)
	replace(&next.RemovingReplicas, r.RemovingReplicas)
	replace(&next.AddingReplicas, r.AddingReplicas)
	replace(&next.EligibleLeaderReplicas, r.EligibleLeaderReplicas)
	replace(&next.LastKnownELR, r.LastKnownELR)
	if r.Directories != nil {
		next.Directories = r.Directories
	}
	return withDirectories(&next)
}

// replace sets a list of replicas, unless it is unchanged. Lists without elements are nil in an image.
func replace(list *[]int32, by []int32) {
	switch {
	case len(by) > 0:
		*list = by
	case by != nil:
		*list = nil
	}
}

// withDirectories returns a partition with one directory for each replica. Old versions of the records have none.
func withDirectories(p *record.Partition) *record.Partition {
	if len(p.Directories) == len(p.Replicas) {
		return p
	}
	next := *p
	next.Directories = make([]record.UUID, len(p.Replicas)) // record.DirMigrating
	return &next
}
