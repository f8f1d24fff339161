package admin

import (
	"slices"
	"time"

	"kdrill/admin/values/logs"
)

// Truncation is an observed loss of committed records at the end of a partition, or an election that may have caused one.
type Truncation struct {
	TopicPartition
	From, To    int64     // the offsets from From to just before To are gone; both are 0 if no loss was observed
	At          time.Time // when it was observed
	Leader      int32     // the leader that lacks the records
	LeaderEpoch int32
	Unclean     bool // the leader came from outside the ISR

	OfFault logs.LostRecords // the count in the answer to the fault that has caused it, or zero
}

// TruncationsKept is how long a snapshot lists a [Truncation].
const TruncationsKept = time.Hour

// Lost returns the least number of offsets that are gone. More may have been written after the last reading.
func (t Truncation) Lost() int64 { return t.To - t.From }

// SameLoss reports whether both describe the same offsets.
func (t Truncation) SameLoss(other Truncation) bool {
	return t.TopicPartition == other.TopicPartition && t.From == other.From && t.To == other.To
}

// FormerEnd is a high watermark that an earlier leader has reported. The present leader must still have all records before it.
type FormerEnd struct {
	Position
	LeaderEpoch int32     // of the leader that reported it, -1 unknown
	Since       time.Time // when the leader changed, or the end fell
	Outsider    bool      // the next leader was not in the last known ISR
}

// LostCommit is a committed offset that follows records which the partition does not have.
type LostCommit struct {
	Position
	Group  string
	LogEnd int64 // the end of the log, or of the leader epoch in which the group has read
	Proof  LossProof
}

// LossProof is how well a [LostCommit] proves that records are gone.
type LossProof int

// The values of a [LossProof].
const (
	NoElection    LossProof = iota // no leader was elected since the commit, so the offset has another origin
	PossibleLoss                   // an offset that a person or a tool has set looks the same
	ReadBeforeEnd                  // the group has read the records from an earlier leader, and the log ends before them
)

// ElectedOutsider reports whether the leader of b is the next one after a, and was not in the ISR of a. It may have joined the
// ISR between the two readings.
func ElectedOutsider(a, b *Partition) bool {
	isNextElection := !b.Offline() && a.LeaderEpoch >= 0 && b.LeaderEpoch == a.LeaderEpoch+1
	if !isNextElection || slices.Contains(a.ISR, b.Leader) {
		return false
	}
	if a.Eligible == nil {
		return len(a.ISR) > 0 // with an empty ISR, the eligible replicas were not read
	}
	return a.Eligible.LastLeader != b.Leader && !slices.Contains(a.Eligible.Replicas, b.Leader)
}

// ElectedUncleanly reports whether the leader of b certainly came from outside the ISR. No replica can join it without a leader.
func ElectedUncleanly(a, b *Partition) bool { return a.Offline() && ElectedOutsider(a, b) }

// MostTruncations limits [Snapshot.Truncations]. A broker with an empty disk may have had thousands of partitions.
const MostTruncations = 2000
