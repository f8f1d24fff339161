package health

import (
	"slices"

	"kdrill/admin"
)

// Counted returns the snapshot with the topics that count for people: internal ones only if one of them fails beyond a failover.
// If every broker is known to have stopped, their silence hides nothing, and the result has no problem.
func Counted(s *admin.Snapshot) *admin.Snapshot {
	whole := *s
	mayRun := func(b admin.Broker) bool { return !b.IsStopped() }
	if len(s.Brokers) > 0 && !slices.ContainsFunc(s.Brokers, mayRun) {
		whole.Problem = ""
	}

	internal := whole
	internal.Topics = InternalTopics(s)
	internal.Sum = nil
	if TroublesOf(&internal).Lasting() != nil {
		return &whole
	}
	return WithoutInternal(&whole)
}

// UserPartitions returns the number of partitions outside of internal topics.
func UserPartitions(s *admin.Snapshot) int {
	size := s.PartitionCount()
	for _, t := range InternalTopics(s) {
		size -= len(t.Partitions)
	}
	return size
}
