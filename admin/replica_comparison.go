package admin

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/values/logs"
)

// ReplicaComparison has the log ends of a partition's replicas. An observer compares them only with a reason: the high watermark of a busy
// partition has stopped, a follower is paused, or a running one is out of sync.
type ReplicaComparison struct {
	TopicPartition
	At        time.Time
	Leader    int32
	LeaderEnd int64
	Followers []FollowerEnd // those that have answered
	// Standstill is the current or a recent one during which the leader had later records, or zero.
	Standstill Standstill
}

// Standstill is a time in which all readings of a busy partition had the same high watermark.
type Standstill struct{ From, To time.Time }

// FollowerEnd is a follower in a [ReplicaComparison].
type FollowerEnd struct {
	Broker      int32
	End         int64
	BehindSince time.Time // since when it lacks records and has copied none, or zero
	MovedAt     time.Time // when it last copied records outside of the ISR, or zero
	WasInISR    bool      // at BehindSince
}

// StalledAfter is far longer than a follower's fetch, and than its pause after an error.
const StalledAfter = 2500 * time.Millisecond

// Compare orders partitions by topic and id.
func (t TopicPartition) Compare(other TopicPartition) int {
	return cmp.Or(cmp.Compare(t.Topic, other.Topic), cmp.Compare(t.Partition, other.Partition))
}

// ReplicaComparisons are sorted by partition.
type ReplicaComparisons []ReplicaComparison

// Of returns the comparison of a partition under a leader, or the zero value.
func (all ReplicaComparisons) Of(at TopicPartition, leader int32) ReplicaComparison {
	i, found := slices.BinarySearchFunc(all, at, ReplicaComparison.Compare)
	if !found || all[i].Leader != leader {
		return ReplicaComparison{}
	}
	return all[i]
}

// Follower returns the end of a follower, and whether it is known.
func (c ReplicaComparison) Follower(broker int32) (FollowerEnd, bool) {
	i := slices.IndexFunc(c.Followers, func(f FollowerEnd) bool { return f.Broker == broker })
	if i < 0 {
		return FollowerEnd{}, false
	}
	return c.Followers[i], true
}

// StuckFor returns how long a follower was seen to lack records without copying any.
func (c ReplicaComparison) StuckFor(broker int32) time.Duration {
	f, _ := c.Follower(broker)
	return c.At.Sub(cmp.Or(f.BehindSince, c.At))
}

// IsStuck reports whether a follower has stopped fetching while it was in the ISR, so that it has delayed writes.
func (c ReplicaComparison) IsStuck(broker int32) bool {
	f, _ := c.Follower(broker)
	return f.WasInISR && c.StuckFor(broker) >= StalledAfter
}

// StuckSince returns when the first stuck replica of a broker began to delay writes, or zero.
func (s *Snapshot) StuckSince(broker int32) (since time.Time) {
	for _, c := range s.Comparisons {
		if from := c.WaitFor(broker).From; c.IsStuck(broker) && (since.IsZero() || from.Before(since)) {
			since = from
		}
	}
	return since
}

// WaitFor returns the standstill in which a follower has fallen behind. Without one, only From is known, from the comparisons.
func (c ReplicaComparison) WaitFor(broker int32) Standstill {
	f, _ := c.Follower(broker)
	isEarlier := c.Standstill.From.Sub(f.BehindSince) > StalledAfter // a comparison may show it before a second reading does
	if c.Standstill.From.IsZero() || isEarlier {
		return Standstill{From: f.BehindSince}
	}
	return c.Standstill
}

// HasStuckFollower reports whether any replica of a broker is stuck.
func (s *Snapshot) HasStuckFollower(broker int32) bool {
	return slices.ContainsFunc(s.Comparisons, func(c ReplicaComparison) bool { return c.IsStuck(broker) })
}

// IsCatchingUp reports whether a follower outside of the ISR has copied records lately.
func (c ReplicaComparison) IsCatchingUp(broker int32) bool {
	const lately = 15 * time.Second // a throttle pauses a follower for up to 11 quota windows of a second
	f, isKnown := c.Follower(broker)
	return isKnown && c.At.Sub(f.MovedAt) < lately
}

// IsCatchingUp reports whether any replica of a broker is catching up.
func (s *Snapshot) IsCatchingUp(broker int32) bool {
	return slices.ContainsFunc(s.Comparisons, func(c ReplicaComparison) bool { return c.IsCatchingUp(broker) })
}

// IsPaused reports whether kdrill has paused a broker as a follower of a partition.
func (s *Snapshot) IsPaused(at TopicPartition, broker int32) bool {
	b, isKnown := s.Broker(broker)
	if !isKnown {
		return false
	}
	_, isPaused := b.PausedSince(at)
	return isPaused
}

// IsNotFetching reports whether a replica is paused or stuck as a follower. No prediction counts on it, even if it is in the ISR.
func (s *Snapshot) IsNotFetching(topic string, p *Partition, broker int32) bool {
	at := TopicPartition{topic, p.ID}
	return s.IsPaused(at, broker) || p.IsStalled && s.Comparisons.Of(at, p.Leader).StuckFor(broker) > 0
}

// IdleAfter is how long after a pause the next write of a busy partition may take.
const IdleAfter = time.Second

// IsIdlePause reports whether a paused follower in the ISR has confirmed all records, so that nothing waits until the next write.
// A follower confirms records with its next fetch. So those of its last fetch are in its log, but stay above the high watermark.
// A high watermark beyond the compared end shows later writes, so the leader has dropped the follower, although the ISR still lists it.
// Until a comparison decides, the rate of the partition does.
func (s *Snapshot) IsIdlePause(at TopicPartition, broker int32) bool {
	p, exists := s.Partition(at)
	if !exists {
		return false
	}
	hasConfirmed := s.isPausedAtEnd(at, broker) && (p.End < 0 || p.End == s.Comparisons.Of(at, p.Leader).LeaderEnd)
	return hasConfirmed || (p.PerSecond == 0 && s.IsNewPause(at, broker))
}

// StaysIdle reports whether a comparison has shown that no write came soon after a pause. A later wait is then counted from the reading
// that shows it, so its length is a lower limit.
func (s *Snapshot) StaysIdle(at TopicPartition, broker int32, pausedAt time.Time) bool {
	if !s.IsIdlePause(at, broker) {
		return false
	}
	p, _ := s.Partition(at)
	return s.Comparisons.Of(at, p.Leader).At.After(pausedAt.Add(IdleAfter))
}

// IsNewPause reports whether a follower in the ISR was paused a moment ago, and no comparison has shown a record that it lacks.
func (s *Snapshot) IsNewPause(at TopicPartition, broker int32) bool {
	p, exists := s.Partition(at)
	b, isKnown := s.Broker(broker)
	if !exists || !isKnown || !slices.Contains(p.ISR, broker) {
		return false
	}

	since, isPaused := b.PausedSince(at)
	c := s.Comparisons.Of(at, p.Leader)
	f, isCompared := c.Follower(broker)
	mayBeIdle := !isCompared || (f.End >= c.LeaderEnd && c.At.Sub(since) < IdleAfter)
	return isPaused && mayBeIdle && s.At.Sub(since) < StalledAfter // without comparisons, writes count as waiting
}

// isPausedAtEnd reports whether a paused follower in the ISR has all records.
func (s *Snapshot) isPausedAtEnd(at TopicPartition, broker int32) bool {
	p, exists := s.Partition(at)
	b, isKnown := s.Broker(broker)
	if !exists || !isKnown || !slices.Contains(p.ISR, broker) {
		return false
	}

	since, isPaused := b.PausedSince(at)
	c := s.Comparisons.Of(at, p.Leader)
	f, isCompared := c.Follower(broker)
	expectsNoWrite := c.At.Sub(since) >= IdleAfter || (p.PerSecond == 0 && c.At.Sub(since) >= IdleAfter/2)
	return isPaused && isCompared && f.End >= c.LeaderEnd && expectsNoWrite
}

// LacksRecords reports whether a follower does not fetch, and is not known to have all records.
func (s *Snapshot) LacksRecords(topic string, p *Partition, broker int32) bool {
	return s.IsNotFetching(topic, p, broker) && !s.isPausedAtEnd(TopicPartition{topic, p.ID}, broker)
}

// ReplicaEnd is the end of one replica's log, as its own broker has reported it. It may be above the high watermark.
type ReplicaEnd struct {
	Offset int64
	At     time.Time

	LastEpoch    int32 // the leader epoch of its last record
	HasLastEpoch bool  // it is only read for offline partitions
}

// Log returns what the end shows of the log.
func (e ReplicaEnd) Log() logs.Log {
	if !e.HasLastEpoch {
		return logs.Log{End: e.Offset}
	}
	return logs.UpTo(logs.Position{Epoch: e.LastEpoch, Offset: e.Offset})
}

// ReplicaEnds has the last known ends by broker. A broker that does not answer keeps its values.
type ReplicaEnds map[int32]map[TopicPartition]ReplicaEnd
