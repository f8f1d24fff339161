package admin

import (
	"slices"
	"time"
)

// This file finds the causes of a lag that is no fault of a consumer, and the members that read nothing.

// LagsOnlyByMarkers reports whether the group has a lag, although the log was seen to have no committed record for it. The lag
// then consists of the markers of transactions and of aborted records.
func (g *Group) LagsOnlyByMarkers() (only bool) {
	for i := range g.Partitions {
		switch p := &g.Partitions[i]; {
		case p.LagsOnlyByMarkers():
			only = true
		case p.Lag != 0 && (p.Committed >= 0 || p.End != 0):
			return false
		}
	}
	return only
}

// LagsOnlyByMarkers is [Group.LagsOnlyByMarkers] for one partition.
func (p *GroupLag) LagsOnlyByMarkers() bool {
	return p.Lag > 0 && p.Next.State == NextNone
}

// IdleMembers counts the members without a partition. During a rebalance, that is unknown, and it returns 0.
func (g *Group) IdleMembers() (idle int) {
	if g.Rebalancing() {
		return 0
	}
	for i := range g.Members {
		if m := &g.Members[i]; m.PartitionCount() == 0 && !m.IsAway() && len(m.Standby) == 0 {
			idle++
		}
	}
	return idle
}

// PartitionCount returns the number of partitions that are assigned to the member.
func (m *Member) PartitionCount() (n int) {
	for _, ids := range m.Assigned {
		n += len(ids)
	}
	return n
}

// AwayMembers returns the static members that have closed.
func (g *Group) AwayMembers() []Member {
	return slices.DeleteFunc(slices.Clone(g.Members), func(m Member) bool { return !m.IsAway() })
}

// WaitsAt reports whether the group has read everything before the open transaction at a position.
func (g *Group) WaitsAt(at Position) bool {
	return slices.ContainsFunc(g.Of(at.Topic), func(p GroupLag) bool {
		waits := p.Committed == at.Offset || (p.Committed < at.Offset && p.Next.State == NextBlocked)
		return p.Partition == at.Partition && waits
	})
}

// TrailsByOne reports whether members have never committed the end of a partition, and leave one old record in each.
func (g *Group) TrailsByOne() (trails bool) {
	if g.History.CaughtUp || len(g.Members) == 0 || g.Type == Share {
		return false
	}
	for i := range g.Partitions {
		switch p := &g.Partitions[i]; {
		case !p.Counts() || p.GivenUp:
		case p.Lag != 1:
			return false
		case p.Next.State == NextFound && p.Delay() < 0: // such a record has no delay once it is old
			trails = true
		}
	}
	return trails
}

// TransactionsBlocking returns the transactions at which a group waits, and which have been open for [TrendOver].
func (s *Snapshot) TransactionsBlocking(g *Group) (all []*OpenTransaction) {
	for i := range s.Open {
		if t := &s.Open[i]; t.Age() >= TrendOver && g.WaitsAt(t.Position) {
			all = append(all, t)
		}
	}
	return all
}

// IsBeyondEnd reports whether the commit is beyond the end, because records were lost or the topic was created again.
func (p *GroupLag) IsBeyondEnd() bool { return p.End >= 0 && p.Committed > p.End && p.Lag < 0 }

// MayRepeatEpochs reports whether the leader epochs of the group's commits may be older than their records. Some clients repeat an old
// epoch with each commit, so only the epoch of a group that has stopped says enough.
func (g *Group) MayRepeatEpochs() bool { return len(g.Members) > 0 }

// IsAssignedUnevenly reports whether members are idle while another one has several partitions. It returns the greatest number.
func (g *Group) IsAssignedUnevenly() (maxPartitions int, isUneven bool) {
	for i := range g.Members {
		maxPartitions = max(maxPartitions, g.Members[i].PartitionCount())
	}
	return maxPartitions, maxPartitions > 1 && g.IdleMembers() > 0
}

// HangsAfter is the age at which an open transaction is examined. By default, its coordinator aborts it after 60 s, and
// checks that every 10 s.
const HangsAfter = 75 * time.Second

// OpenTransaction is a partition whose last stable offset is before its end.
type OpenTransaction struct {
	Position           // of the transaction's first record
	Since    time.Time // when this last stable offset was first read
	Seen     time.Time // when it was last read
	Owner    TransactionOwner
}

// TransactionOwner is what the leader and the coordinators report about an open transaction.
type TransactionOwner struct {
	AskedAt  time.Time // zero if they were not asked
	Problem  string    // why its owner is unknown
	Orphaned bool      // no coordinator will end it

	ID      string    // the transactional id
	Started time.Time // according to its coordinator, zero if none knows the transaction
	Timeout time.Duration

	Sequence int32     // of the producer's last record in the partition
	WroteAt  time.Time // the producer has not written to the partition since then, zero if that is unknown

	Holds []string // the groups whose offsets it has changed; their new members cannot start until it ends
}

// Age returns how long the transaction has been open at least.
func (t *OpenTransaction) Age() time.Duration {
	observed := t.Seen.Sub(t.Since)
	if t.Owner.Started.IsZero() {
		return observed
	}
	return max(observed, t.Owner.AskedAt.Sub(t.Owner.Started))
}
