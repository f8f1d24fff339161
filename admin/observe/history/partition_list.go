package history

import (
	"slices"

	"kdrill/admin"
)

// PartitionList lists the partitions in a request to a broker, by topic.
type PartitionList []TopicPartitions

// TopicPartitions is one topic of a [PartitionList].
type TopicPartitions struct {
	Topic      string
	Partitions []int32
}

// Each yields the partitions.
func (a PartitionList) Each(yield func(admin.TopicPartition) bool) {
	for _, t := range a {
		for _, id := range t.Partitions {
			if !yield(admin.TopicPartition{Topic: t.Topic, Partition: id}) {
				return
			}
		}
	}
}

// Pieces splits a long list into several requests.
func (a PartitionList) Pieces(most int) (pieces []PartitionList) {
	n, from := 0, 0
	for i, t := range a {
		if n += len(t.Partitions); n >= most {
			pieces = append(pieces, a[from:i+1])
			n, from = 0, i+1
		}
	}
	if from < len(a) {
		pieces = append(pieces, a[from:])
	}
	return pieces
}

// With returns the list with another partition.
func (a PartitionList) With(p admin.TopicPartition) PartitionList {
	i := slices.IndexFunc(a, func(t TopicPartitions) bool { return t.Topic == p.Topic })
	if i < 0 {
		return append(a, TopicPartitions{p.Topic, []int32{p.Partition}})
	}
	a[i].Partitions = append(a[i].Partitions, p.Partition)
	return a
}
