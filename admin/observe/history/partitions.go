package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Partitions has the measurements of partitions that a single response does not contain.
type Partitions struct {
	cluster       *Cluster
	brokerHistory *Brokers

	periods   map[string]*writePeriod // by topic
	deletedAt map[string]time.Time    // of the topics that were deleted lately

	UnconfirmedSince map[admin.TopicPartition]time.Time  // when a leader reported records above the known high watermark
	Stopped          map[admin.TopicPartition]bool       // busy ones whose high watermark has not moved since the reading before
	Standstills      map[admin.TopicPartition]Standstill // the latest one, while it lasts or has just ended
	Waits            map[admin.TopicPartition]Standstill // the latest of these in which writes have certainly waited
	Comparisons      admin.ReplicaComparisons            // snapshots share the list

	FormerEnds  map[PartitionEpoch]admin.FormerEnd // those that are not verified yet
	epochEnds   map[PartitionEpoch]epochEnd        // the responses that are still needed
	truncations []admin.Truncation                 // oldest first; snapshots share the list
	lostCommits []admin.LostCommit                 // by group and partition; snapshots share the list
}

// Standstill is an [admin.Standstill] with the state of its partition.
type Standstill struct {
	admin.Standstill
	Watermark int64
	Leader    int32
	ISR       []int32   // at its beginning
	BlockedAt time.Time // when the leader first reported records above the high watermark, or zero
	LeaderEnd int64     // in its latest such report
}

// IsBlocked reports whether writes were seen to wait.
func (s Standstill) IsBlocked() bool { return !s.BlockedAt.IsZero() }

// Continues reports whether a partition still has the same leader and high watermark.
func (s Standstill) Continues(p *admin.Partition) bool {
	return s.Leader == p.Leader && s.Watermark == p.End
}

// PartitionEpoch is a leader epoch of a partition.
type PartitionEpoch struct {
	admin.TopicPartition
	Epoch int32
}

// deletionSpreads is how long brokers may still report the offsets of a deleted topic.
const deletionSpreads = time.Minute

func NewPartitions(cluster *Cluster, brokers *Brokers) Partitions {
	return Partitions{
		cluster:       cluster,
		brokerHistory: brokers,
		periods:       map[string]*writePeriod{},
		deletedAt:     map[string]time.Time{},
		FormerEnds:    map[PartitionEpoch]admin.FormerEnd{},
		epochEnds:     map[PartitionEpoch]epochEnd{},

		Stopped:          map[admin.TopicPartition]bool{},
		Standstills:      map[admin.TopicPartition]Standstill{},
		Waits:            map[admin.TopicPartition]Standstill{},
		UnconfirmedSince: map[admin.TopicPartition]time.Time{},
	}
}

// Forget removes the history of a deleted topic. A later topic with its name is another one.
func (h *Partitions) Forget(topic string, at time.Time) {
	delete(h.periods, topic)
	h.deletedAt[topic] = at
	maps.DeleteFunc(h.UnconfirmedSince, func(key admin.TopicPartition, _ time.Time) bool { return key.Topic == topic })
	maps.DeleteFunc(h.Standstills, func(key admin.TopicPartition, _ Standstill) bool { return key.Topic == topic })
	maps.DeleteFunc(h.Waits, func(key admin.TopicPartition, _ Standstill) bool { return key.Topic == topic })
	maps.DeleteFunc(h.FormerEnds, func(key PartitionEpoch, _ admin.FormerEnd) bool { return key.Topic == topic })
	maps.DeleteFunc(h.epochEnds, func(key PartitionEpoch, _ epochEnd) bool { return key.Topic == topic })
	h.truncations = withoutFunc(h.truncations, func(t admin.Truncation) bool { return t.Topic == topic })
	h.lostCommits = withoutFunc(h.lostCommits, func(c admin.LostCommit) bool { return c.Topic == topic })
}

// expire removes what is too old.
func (h *Partitions) expire(now time.Time) {
	maps.DeleteFunc(h.deletedAt, func(_ string, at time.Time) bool { return now.Sub(at) > deletionSpreads })
	h.truncations = withoutFunc(h.truncations, func(t admin.Truncation) bool { return now.Sub(t.At) > admin.TruncationsKept })
}

// withoutFunc is [slices.DeleteFunc] for a list that snapshots share.
func withoutFunc[E any](list []E, remove func(E) bool) []E {
	if !slices.ContainsFunc(list, remove) {
		return list
	}
	return slices.DeleteFunc(slices.Clone(list), remove)
}

// AddTo adds the history to a snapshot.
func (h *Partitions) AddTo(s *admin.Snapshot) {
	s.Truncations = h.truncations
	s.Comparisons = h.Comparisons
	s.LostCommits = h.lostCommits
	s.FormerEnds = slices.SortedFunc(maps.Values(h.FormerEnds), func(a, b admin.FormerEnd) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.LeaderEpoch, b.LeaderEpoch))
	})
}

// KeepEnd notes the last known end of a partition, so that the next leader is asked for it.
func (h *Partitions) KeepEnd(topic string, p *admin.Partition, now time.Time) {
	if p.End <= 0 {
		return
	}
	at := admin.TopicPartition{Topic: topic, Partition: p.ID}
	h.addFormerEnd(admin.FormerEnd{Position: admin.Position{TopicPartition: at, Offset: p.End}, LeaderEpoch: EndEpochOf(p), Since: now})
}

func (h *Partitions) addFormerEnd(end admin.FormerEnd) {
	key := PartitionEpoch{end.TopicPartition, end.LeaderEpoch}
	if end.Offset > h.FormerEnds[key].Offset {
		h.FormerEnds[key] = end
	}
}

// EndEpochOf returns the leader epoch in which the end of a partition was read, or -1.
func EndEpochOf(p *admin.Partition) int32 {
	if !p.HasEndEpoch {
		return -1
	}
	return p.EndEpoch
}

// addTruncation adds a loss or an unclean election. A loss replaces the election that has caused it.
func (h *Partitions) addTruncation(t admin.Truncation) {
	isCause := func(other admin.Truncation) bool {
		return other.TopicPartition == t.TopicPartition && other.Lost() == 0 && other.LeaderEpoch <= t.LeaderEpoch
	}
	isKnown := t.Lost() > 0 && slices.ContainsFunc(h.truncations, t.SameLoss)
	if isKnown {
		return
	}
	if i := slices.IndexFunc(h.truncations, isCause); i >= 0 {
		t.Unclean = t.Unclean || h.truncations[i].Leader == t.Leader
		h.truncations = withoutFunc(h.truncations, isCause)
	}
	h.truncations = append(h.truncations[max(0, len(h.truncations)+1-admin.MostTruncations):], t) // this changes no shared element
}

// AdoptLosses gives each truncation the count of the fault during which it happened.
// Each observer has read other ends, and would count otherwise.
func (h *Partitions) AdoptLosses(faults []admin.OrderedFault) {
	const seenWithin = time.Minute // a large cluster's offsets are read that rarely
	isShared := true
	for _, f := range faults {
		for i := 0; len(f.Losses) > 0 && i < len(h.truncations); i++ {
			t := h.truncations[i]
			loss := f.Losses[t.String()]
			isDuring := !t.At.Before(f.From) && (f.To.IsZero() || t.At.Before(f.To.Add(seenWithin)))
			if !loss.IsCommitted || loss.Records == 0 || !isDuring || loss == t.OfFault {
				continue
			}

			if isShared {
				h.truncations = slices.Clone(h.truncations)
				isShared = false
			}
			h.truncations[i].OfFault = loss
		}
	}
}

// IsTransition reports whether the leader or the ISR of a partition has changed.
func IsTransition(before, after *admin.Partition) bool {
	return before.LeaderEpoch != after.LeaderEpoch || before.Leader != after.Leader || !slices.Equal(before.ISR, after.ISR)
}

// NoteTransition adds a change of a partition's leader or ISR to the histories.
func (h *Partitions) NoteTransition(t *admin.Topic, before, after *admin.Partition, now time.Time) {
	if after.LeaderEpoch < before.LeaderEpoch { // the topic was created again
		return
	}
	if before.HasEndEpoch && after.LeaderEpoch > before.EndEpoch {
		h.KeepEnd(t.Name, before, now)
	}
	at := admin.TopicPartition{Topic: t.Name, Partition: after.ID}
	key := PartitionEpoch{at, EndEpochOf(before)}
	if former, found := h.FormerEnds[key]; found && admin.ElectedOutsider(before, after) {
		former.Outsider = true
		h.FormerEnds[key] = former
	}
	if admin.ElectedUncleanly(before, after) {
		election := admin.Truncation{TopicPartition: at, At: now, Leader: after.Leader, LeaderEpoch: after.LeaderEpoch, Unclean: true}
		h.addTruncation(election)
	}
	if before.Leader >= 0 && after.Leader != before.Leader {
		h.brokerHistory.ElectedAt = now
	}
	h.brokerHistory.noteISR(t, before, after, now)
}

// EndNeedsCheck reports whether records before the end of a partition may be missing in a later reading.
func (h *Partitions) EndNeedsCheck(topic string, before *admin.Partition, end int64, epoch int32) bool {
	if before.HasEndEpoch && epoch != before.EndEpoch {
		return epoch > before.EndEpoch // a lower one comes from a deposed leader, or from a new topic
	}
	if end < 0 || end >= before.End {
		return false
	}
	_, isNew := h.deletedAt[topic]
	return h.cluster.Topics[topic].ID != "" && !isNew // without an id, a new topic looks the same
}

// Resume compares the partitions with a recorded moment of any age, and takes over its losses.
func (h *Partitions) Resume(r *admin.Snapshot, now time.Time) {
	isSame := func(topic string) bool {
		recorded, found := r.Topic(topic)
		return found && h.cluster.Topics[topic] != nil && h.cluster.Topics[topic].ID == recorded.ID
	}
	own := h.truncations
	h.truncations = slices.DeleteFunc(slices.Clone(r.Truncations), func(t admin.Truncation) bool { return !isSame(t.Topic) })
	for _, t := range own {
		h.addTruncation(t)
	}
	h.lostCommits = withoutFunc(r.LostCommits, func(c admin.LostCommit) bool { return !isSame(c.Topic) })
	for _, end := range r.FormerEnds {
		if isSame(end.Topic) {
			h.addFormerEnd(end)
		}
	}
	for _, recorded := range r.Topics {
		if isSame(recorded.Name) {
			h.compareTopic(recorded, h.cluster.Topics[recorded.Name], now)
		}
	}
	h.expire(now)
}

func (h *Partitions) compareTopic(recorded, t *admin.Topic, now time.Time) {
	for i := range min(len(recorded.Partitions), len(t.Partitions)) {
		before := &recorded.Partitions[i]
		after := &t.Partitions[i]
		h.NoteTransition(t, before, after, now)
		isUnavailable := after.End < 0 && !h.cluster.MayAnswer(after.Leader)
		if isUnavailable || h.EndNeedsCheck(t.Name, before, after.End, EndEpochOf(after)) {
			h.KeepEnd(t.Name, before, now)
		}
	}
}
