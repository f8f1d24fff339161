package admin

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/internal/human"
)

// Totals are the sums over the partitions of a topic.
type Totals struct {
	Replicas                              int   // the highest number of replicas of a partition
	Records                               int64 // offsets from start to end, -1 while any part is unknown; see [Topic.IsCompacted]
	Size                                  int64 // -1 while any part is unknown
	Offline, BelowMinISR, UnderReplicated int   // number of partitions
	New                                   int   // partitions that never had a leader
	Opaque                                int   // see [Partition.Opaque]

	Disowned int // see [Partition.IsDisowned]
	Stalled  int // see [Partition.IsStalled]
	Moving   int // partitions to which a move adds replicas

	Unread bool // the offsets of a partition with a leader were never read
}

// Totals returns the totals. They are stored in a sealed topic and computed for any other one.
func (t *Topic) Totals() Totals {
	if t.sealed {
		return t.totals
	}
	return totalsOf(t)
}

// Compaction is whether the cleanup.policy of a topic includes compact.
type Compaction int8

// The values of [Compaction].
const (
	CompactionUnknown Compaction = iota
	CompactionOff
	CompactionOn
)

// CompactionOf returns the compaction of a cleanup.policy.
func CompactionOf(policy string) Compaction {
	if strings.Contains(policy, "compact") {
		return CompactionOn
	}
	return CompactionOff
}

// IsCompacted reports whether the topic is known to be compacted. [Totals.Records] is then an upper limit.
func (t *Topic) IsCompacted() bool {
	const name = "cleanup.policy"
	if policy := cmp.Or(t.Configs[name], t.Inherited[name]); policy != "" {
		return CompactionOf(policy) == CompactionOn
	}
	return t.Compaction == CompactionOn
}

// Holds formats the number of records in the topic: 1 record, at most 1,204 records.
func (t *Topic) Holds() string { return human.Records(t.Totals().Records, t.IsCompacted()) }

func totalsOf(t *Topic) Totals {
	var sum Totals
	for i := range t.Partitions {
		p := &t.Partitions[i]
		sum.Replicas = max(sum.Replicas, len(p.Replicas)-int(p.Adding))
		sum.Records = plus(sum.Records, p.End-p.Start, p.End >= 0 && p.Start >= 0)
		sum.Size = plus(sum.Size, p.Size, p.Size >= 0)
		if p.Leader >= 0 && (p.End < 0 || p.Start < 0) {
			sum.Unread = true
		}
		if p.IsDisowned() {
			sum.Disowned++
		}
		if p.IsStalled {
			sum.Stalled++
		}
		if p.Adding > 0 {
			sum.Moving++
		}
		switch {
		case p.IsUnread():
			sum.New++
			continue
		case p.Offline():
			sum.Offline++
		case p.Opaque():
			sum.Opaque++
		case t.ISRShortfall(p) != "":
			sum.BelowMinISR++
		}
		if p.UnderReplicated() {
			sum.UnderReplicated++
		}
	}
	return sum
}

func plus(sum, n int64, known bool) int64 {
	if sum < 0 || !known {
		return -1
	}
	return sum + n
}

// Seal stores the totals and makes the topic immutable, because snapshots share unchanged topics.
func (t *Topic) Seal() {
	if t.sealed {
		return
	}
	for i := range t.Partitions {
		if p := &t.Partitions[i]; p.Offline() { // an offline partition accepts no records, so its last rate is outdated
			p.PerSecond = -1
		}
	}
	t.PerSecond = sumRates(t.Partitions)
	t.totals = totalsOf(t)
	t.sealed = true
}

// Open returns the topic for modification: a copy if it is sealed.
func (t *Topic) Open() *Topic {
	if !t.sealed {
		return t
	}
	open := *t
	open.sealed, open.Partitions = false, slices.Clone(t.Partitions)
	return &open
}

// sumRates returns -1 if no partition has a known rate.
func sumRates(partitions []Partition) float64 {
	sum := -1.0
	for _, p := range partitions {
		if p.PerSecond >= 0 {
			sum = max(sum, 0) + p.PerSecond
		}
	}
	return sum
}
