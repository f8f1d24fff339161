package admin

import (
	"slices"
	"time"
)

// Missing is a node that is known to have stopped, or to be cut off from others. The cluster may count on it until its
// session ends.
type Missing struct {
	ID      int32  // of a broker or KRaft controller, -1 for a ZooKeeper node
	Address string // of a ZooKeeper node
	Broker  bool   // it is a broker, and perhaps a controller, too
	Halted  bool   // it is paused and may resume; otherwise it has exited
	Apart   bool   // it runs, but others may not reach it
	// Peer is the broker that it cannot reach, if HasPeer is set. It is listed once for each of them.
	Peer    int32
	HasPeer bool
	IsFull  bool // it runs until its next write, because its disk is full
	// IsStarting reports that it is registered, and does not accept clients yet. It may already lead and fetch.
	IsStarting bool
	// IsNotFetching reports that it works, except as a follower of Partition. The zero partition stands for all.
	IsNotFetching bool
	Partition     TopicPartition
	// Voters is the size of the KRaft quorum in which it votes, 0 if that is unknown or it has no vote.
	Voters int
	// Since is the beginning of its present state in Unix milliseconds, 0 if that is unknown.
	Since  int64
	Ending Ending
}

// CutOff is the Error of a running broker that the cluster has given up.
const CutOff = "is cut off"

// isPaused is the Error of a halted node.
const isPaused = "is paused"

// KeepsRoles reports whether the node runs, and so leads and follows until the cluster decides otherwise.
func (m Missing) KeepsRoles() bool { return m.Apart || m.IsFull || m.IsStarting || m.IsNotFetching }

// Pauses reports whether the broker is paused as a follower of a partition.
func (m Missing) Pauses(at TopicPartition) bool {
	return m.IsNotFetching && (m.Partition.Topic == "" || m.Partition == at)
}

// why describes the problem, as the end of a sentence that begins with the node's name.
func (m Missing) why() string {
	if m.Halted {
		return isPaused
	}
	return "does not run"
}

// Without returns the cluster as its clients see it without the missing nodes: these lead no partition, serve no client,
// and are removed from each isr, even if the cluster still reports them. If all members of an isr are missing, it does
// not change, as only they have all records. Unaffected parts are shared with s.
func (s *Snapshot) Without(missing ...Missing) *Snapshot {
	if len(missing) == 0 || s == nil {
		return s
	}
	next := *s
	next.Brokers, next.Coordinators = slices.Clone(s.Brokers), slices.Clone(s.Coordinators)
	next.stoppedVoters = 0
	next.hasMissing = true
	var gone []int32
	for _, m := range missing {
		if b, ok := next.Broker(m.ID); ok {
			m.mark(b)
		}
		if m.Voters > 0 {
			next.voters = m.Voters
			next.stoppedVoters++
		}
		if m.KeepsRoles() {
			if b, ok := next.Broker(m.ID); ok && !b.Registered && m.Apart {
				b.Error = CutOff
			}
			for i := range next.Coordinators {
				if c := &next.Coordinators[i]; m.Matches(*c, s.Mode) {
					c.broker = m.Broker
				}
			}
			continue
		}
		if b, ok := next.Broker(m.ID); ok {
			gone = append(gone, m.ID)
			b.isUnnoticed = b.isUnnoticed || b.Registered
			if b.Registered = b.Registered && m.Halted; m.Halted {
				b.Error = m.why()
			}
		}
		if next.Controller == m.ID {
			next.Controller = -1
		}
		for i := range next.Coordinators {
			if c := &next.Coordinators[i]; m.Matches(*c, s.Mode) {
				next.MajorityProven = next.MajorityProven && !c.Serves() // the proof may have needed this node
				c.Role, c.Error, c.broker = "", m.why(), m.Broker
			}
		}
	}
	next.Topics = slices.Clone(s.Topics)
	var old, now []*Topic
	for i, t := range s.Topics {
		if left := t.without(gone); left != t {
			next.Topics[i] = left
			old, now = append(old, t), append(now, left)
		}
	}
	if s.Sum != nil {
		next.Sum = s.Sum.Replaced(old, now)
	}
	return &next
}

// DownSince returns when a broker has left. Until the cluster notices a stopped process, GoneAt is still that of an earlier failure.
func (b *Broker) DownSince() time.Time {
	if b.isUnnoticed {
		return b.missingSince
	}
	return b.GoneAt
}

// PausedSince returns when a broker was paused as a follower of a partition, and whether it was.
func (b *Broker) PausedSince(at TopicPartition) (since time.Time, isPaused bool) {
	for _, m := range b.pauses {
		if m.Pauses(at) {
			return time.UnixMilli(m.Since), true
		}
	}
	return since, false
}

// FirstPause returns when the oldest pause of a broker as a follower began, or zero if that is unknown.
func (b *Broker) FirstPause() (first time.Time) {
	for _, m := range b.pauses {
		if since := time.UnixMilli(m.Since); m.Since > 0 && (first.IsZero() || since.Before(first)) {
			first = since
		}
	}
	return first
}

// HasPauses reports whether a broker is paused as a follower of any partition.
func (b *Broker) HasPauses() bool { return len(b.pauses) > 0 }

func (m Missing) mark(b *Broker) {
	if m.IsNotFetching {
		b.pauses = append(slices.Clip(b.pauses), m)
		return
	}

	b.expected = true
	switch {
	case m.Apart && b.ending == EndingUnknown:
		b.ending = StillRuns
	case !m.KeepsRoles():
		b.ending = m.Ending
	}
	b.isApart = b.isApart || m.Apart
	b.isCutFromVoter = b.isCutFromVoter || m.Apart && !m.HasPeer
	b.isFull = b.isFull || m.IsFull
	b.isStarting = b.isStarting || m.IsStarting
	if m.HasPeer {
		b.cutFrom = append(slices.Clip(b.cutFrom), m.Peer)
	}
	if m.Since != 0 {
		b.missingSince = time.UnixMilli(m.Since)
	}
}

// Matches reports whether the node is this ZooKeeper node or KRaft controller.
func (m Missing) Matches(c Coordinator, where Mode) bool {
	if where == ModeKRaft {
		return c.ID == m.ID
	}
	return m.Address != "" && c.Address == m.Address
}

// without returns the topic with these brokers removed from its partitions. If nothing changes, it returns the topic
// itself.
func (t *Topic) without(brokers []int32) *Topic {
	hit := func(p Partition) bool {
		return slices.Contains(brokers, p.Leader) || slices.ContainsFunc(p.ISR, func(id int32) bool { return slices.Contains(brokers, id) })
	}
	if !slices.ContainsFunc(t.Partitions, hit) {
		return t
	}
	next := *t
	next.sealed, next.Partitions = false, slices.Clone(t.Partitions)
	for i := range next.Partitions {
		p := &next.Partitions[i]
		if !hit(*p) {
			continue
		}
		left := Without(p.ISR, brokers)
		if !p.Offline() {
			p.lingering = slices.Concat(p.lingering, Without(p.ISR, left))
		}
		if len(left) > 0 {
			p.ISR = left
		}
		if slices.Contains(brokers, p.Leader) {
			p.lingering = slices.Insert(Without(p.lingering, []int32{p.Leader}), 0, p.Leader)
			p.hasFailedLeader = true
			p.Leader = -1
		}
	}
	next.Seal()
	return &next
}

// removedAfter is how long a broker without replicas is missed.
const removedAfter = time.Minute

// Removed reports whether a broker was scaled away: it was retired or left some time ago, no partition has a replica on it, and no
// supervisor expects it. An observer that starts now would not know of it.
func (s *Snapshot) Removed(b *Broker) bool {
	staysAway := b.Retirement != "" || s.At.Sub(b.GoneAt) > removedAfter
	return !b.Registered && !b.expected && s.Problem == "" && staysAway && s.Loads()[b.ID].Replicas == 0
}

// IsApart reports whether the broker runs, but others may not reach it.
func (b *Broker) IsApart() bool { return b.isApart }

// IsFull reports whether kdrill has filled the disk of the broker.
func (b *Broker) IsFull() bool { return b.isFull }

// IsUnnoticed reports whether the broker has stopped, but the cluster still counts on it.
func (b *Broker) IsUnnoticed() bool { return b.isUnnoticed }

// HasMissingNodes reports whether a supervisor knows of nodes that are stopped or impaired, and can therefore heal them.
func (s *Snapshot) HasMissingNodes() bool { return s.hasMissing }

// IsMissing reports whether a supervisor knows that the broker is stopped or impaired.
func (b *Broker) IsMissing() bool { return b.expected }

// Ending is how the last process of a broker has ended.
type Ending uint8

// The endings. Only the supervisor of a broker knows them.
const (
	EndingUnknown Ending = iota
	StillRuns            // it is paused or cut off
	StoppedCleanly
	Killed
	RanOutOfSpace
	Crashed
)

// IsClean reports whether the broker is known to return with the whole of its logs.
func (e Ending) IsClean() bool { return e == StillRuns || e == StoppedCleanly }
