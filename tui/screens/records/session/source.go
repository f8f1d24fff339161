package session

import (
	"cmp"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Source is what a session reads: a topic, one of its partitions, or several topics.
type Source struct {
	Name       string         // of the screen, and of its tail
	Topic      string         // empty for several
	Partitions []int32        // the partition, nil for all
	Group      string         // from which the tail was opened
	Scope      contract.Scope // of the screen's name, with the range of the search
	Latest     bool           // only the latest value of each key is read

	Schema      records.Schema // the last choice of the user
	IsSchemaNew bool           // the next tail applies it
}

// ReadsNewest reports whether each batch has all records of the list.
func (s *Source) ReadsNewest() bool {
	return s.Topic == "" || !s.Scope.Since.IsZero() || !s.Scope.Until.IsZero()
}

// ReadsAllTopics reports whether the source is the whole cluster.
func (s *Source) ReadsAllTopics() bool { return s.Topic == "" && len(s.Scope.Topics) == 0 }

// IsSearch reports whether the screen was opened for its filter, and not for its topics.
func (s *Source) IsSearch() bool { return s.Scope.Filter != "" || s.ReadsAllTopics() }

// TopicOf returns the topic of a listed record.
func (s *Source) TopicOf(r *records.Record) string { return cmp.Or(s.Topic, r.Topic) }

// At names a partition of the topic.
func (s *Source) At(partition int32) admin.TopicPartition {
	return admin.TopicPartition{Topic: s.Topic, Partition: partition}
}

// NotWholeTopic returns why the source has no positions in one topic, or "".
func (s *Source) NotWholeTopic() string {
	switch {
	case s.Topic == "":
		return ui.Keyed("this needs one topic: {t} opens that of the record")
	case s.ReadsNewest():
		return ui.Keyed("the search has a range of time: {/} and tab change it")
	}
	return ""
}

// Described returns the topic in the snapshot, or nil.
func (s *Source) Described(snapshot *admin.Snapshot) *admin.Topic {
	if snapshot == nil {
		return nil
	}
	topic, _ := snapshot.Topic(s.Topic)
	return topic
}

// ShownPartitions returns the partitions that are read, as far as the snapshot has them.
func (s *Source) ShownPartitions(snapshot *admin.Snapshot) []admin.Partition {
	topic := s.Described(snapshot)
	if topic == nil {
		return nil
	}
	if s.Partitions == nil {
		return topic.Partitions
	}
	if p, _ := snapshot.Partition(s.At(s.Partitions[0])); p != nil {
		return []admin.Partition{*p}
	}
	return nil
}

// CheckPartition returns an error if the topic has no such partition.
func (s *Source) CheckPartition(snapshot *admin.Snapshot, partition int32) error {
	if snapshot == nil {
		return nil
	}
	if t, ok := snapshot.Topic(s.Topic); ok && int(partition) >= len(t.Partitions) {
		return fmt.Errorf("%s has no partition %d, only 0 to %d", s.Topic, partition, len(t.Partitions)-1)
	}
	return nil
}

// Rate returns how many records are written per second to the topic, or to the only partition that is shown. It is
// negative if that is unknown.
func (s *Source) Rate(snapshot *admin.Snapshot) float64 {
	if snapshot == nil {
		return -1
	}
	topic, ok := snapshot.Topic(s.Topic)
	switch {
	case !ok:
		return -1
	case len(s.Partitions) == 1 && int(s.Partitions[0]) < len(topic.Partitions):
		return topic.Partitions[s.Partitions[0]].PerSecond
	}
	return topic.PerSecond
}
