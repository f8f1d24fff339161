package failure

import (
	"slices"
	"time"

	"kdrill/admin/values/logs"
)

// Loss has the records that a partition has lost with one of its leaders.
type Loss struct {
	At time.Time `json:"at"` // of the first evidence
	// Records is zero if a loss is only possible: a lagging replica was elected, but no log shows a truncation. Partition is then
	// empty, unless that election was unclean.
	Partition string           `json:"partition,omitempty"`
	Records   logs.LostRecords `json:"records,omitzero"`

	// Leader is the broker that had the records, and DeposedAt the election that replaced it. Both are zero if they are unknown.
	Leader    string    `json:"leader,omitempty"`
	DeposedAt time.Time `json:"deposed_at,omitzero"`
	// UncleanLeader is the broker that an unclean election has chosen instead, or empty.
	UncleanLeader string `json:"unclean_leader,omitempty"`
	// HasWeakWriter reports that a writer of the topic is known to use acks=1 or acks=0.
	HasWeakWriter bool `json:"weak_writer,omitempty"`
}

// IsHarmful reports whether acknowledged records are gone. A writer with acks=all sends uncommitted records again.
func (l Loss) IsHarmful() bool {
	return l.Records.IsCommitted || l.HasWeakWriter && !l.Records.IsZero()
}

// ByPartition returns the records that are known to be lost.
func ByPartition(all []Loss) map[string]logs.LostRecords {
	found := map[string]logs.LostRecords{}
	for _, l := range all {
		if !l.Records.IsZero() {
			found[l.Partition] = found[l.Partition].Add(l.Records)
		}
	}
	return found
}

// RevisedFor is how long after a recovery a loss may still be found, because the returning broker logs it a moment later.
const RevisedFor = 5 * time.Second

// AttributeLosses sets the losses of the targets, which are sorted by time.
//
// The first rule that applies decides:
//
//  1. A loss belongs to the fault that has deposed its leader.
//  2. If no election was seen, it belongs to the latest fault of that leader.
//  3. Committed records, and records of an unknown leader, belong to the latest fault of any broker.
//
// Other uncommitted records have no cause, because followers also truncate after a harmless election.
func AttributeLosses(targets []*Target, losses []Loss) {
	for _, t := range targets {
		t.Losses = nil
	}
	for _, l := range losses {
		if t := causeOfLoss(targets, l); t != nil {
			t.Losses = append(t.Losses, l)
		}
	}
}

func causeOfLoss(targets []*Target, l Loss) (cause *Target) {
	var ofLeader *Target
	for _, t := range slices.Backward(targets) {
		if t.Event.Broker() < 0 || t.IsOfFollower || !t.Event.Precedes(l.At) {
			continue
		}

		isOfLeader := t.Node() == l.Leader
		if isOfLeader && !l.DeposedAt.IsZero() && t.isOpenAt(l.DeposedAt) {
			return t
		}
		if isRecent := t.IsOpen() || l.At.Sub(t.End.At) < RevisedFor; !isRecent {
			continue
		}
		if ofLeader == nil && isOfLeader {
			ofLeader = t
		}
		if cause == nil && (l.Records.IsCommitted || l.Leader == "") {
			cause = t
		}
	}
	if ofLeader != nil {
		return ofLeader
	}
	return cause
}
