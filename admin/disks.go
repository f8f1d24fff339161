package admin

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin/values/logs"
)

// Disks has the logs of some partitions by broker, as they are in the folders of a local cluster. An unknown log is left out.
type Disks map[TopicPartition]map[int32]logs.Stored

// WithDisks returns a copy of the snapshot whose successions and erasures consider the disks.
func (s *Snapshot) WithDisks(d Disks) *Snapshot {
	next := *s
	next.disks = d
	return &next
}

// WithIsolated returns a copy of the snapshot that knows the running brokers which reach no ZooKeeper node or controller.
func (s *Snapshot) WithIsolated(brokers []int32) *Snapshot {
	next := *s
	next.isolated = brokers
	return &next
}

// BeforeStarts returns the cluster as a returning broker finds it. An isolated broker may be the only one that answers, and still reports
// itself as a leader. But the cluster has given it up like a paused one, so its partitions are offline.
func (s *Snapshot) BeforeStarts() *Snapshot {
	var gone []Missing
	for _, id := range s.isolated {
		gone = append(gone, Missing{ID: id, Broker: true, Halted: true, Ending: StillRuns, Since: s.At.UnixMilli()})
	}
	return s.Without(gone...)
}

// Erasure is a replica that deletes committed records when it returns, because a later leader lacks them.
type Erasure struct {
	TopicPartition
	Broker int32
	Folder string // has the records until then
}

// Erasures returns those of some brokers, by partition.
func (s *Snapshot) Erasures(brokers []int32) (all []Erasure) {
	for _, at := range slices.SortedFunc(maps.Keys(s.disks), TopicPartition.Compare) {
		latest := LatestOf(s.disks[at])
		for _, id := range brokers {
			if own, isKnown := s.disks[at][id]; isKnown && latest.Erases(own) {
				all = append(all, Erasure{at, id, own.Folder})
			}
		}
	}
	return all
}

// LatestOf returns the log that the others will follow: the longest one of the latest leader epoch.
func LatestOf(all map[int32]logs.Stored) (latest logs.Stored) {
	for _, l := range all {
		if cmp.Or(cmp.Compare(l.LatestEpoch(), latest.LatestEpoch()), cmp.Compare(l.End, latest.End)) > 0 {
			latest = l
		}
	}
	return latest
}

// IsEmptied reports whether the disks show that a broker would lead an offline partition whose records it has lost.
func (s *Snapshot) IsEmptied(broker int32) bool {
	for at := range s.disks {
		t, _ := s.Topic(at.Topic)
		if p, exists := s.Partition(at); exists && p.Offline() && s.SuccessionOf(t, p).EmptiedWinner([]int32{broker}) == broker {
			return true
		}
	}
	return false
}
