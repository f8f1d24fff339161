package contract

import (
	"slices"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// ReplicaState is the state of one replica. Each has one glyph and one word on all screens.
type ReplicaState uint8

// The states of a replica.
const (
	NoReplica ReplicaState = iota
	Leads
	LeadsSinceFailover
	InSync
	CatchingUp // it copies records, but is not in the ISR
	Out        // its broker does not work
	Observer   // it is meant to stay out of the ISR
	UnknownState
	Paused             // its broker works, but does not fetch it
	PausedInISR        // the same, before the leader has dropped it
	Stuck              // the same without a pause, while it is in the ISR
	OutOfSync          // its broker works, but it was not seen to copy records
	DownInISR          // its broker has stopped, and the cluster has not noticed yet
	ProcessPausedInISR // the same for a paused process
)

var replicaLooks = [...]struct {
	glyph, word string
	role        themes.Role
}{
	NoReplica:          {themes.Dot, "", themes.Border},
	Leads:              {themes.Leader, "leader", themes.Accent},
	LeadsSinceFailover: {themes.NewLeader, "new leader", themes.Changed},
	InSync:             {themes.InSync, "in sync", themes.Dim},
	CatchingUp:         {themes.CatchingUp, "catching up", themes.Warn},
	Out:                {themes.Out, "out", themes.Bad},
	DownInISR:          {themes.Out, "down", themes.Bad},
	ProcessPausedInISR: {themes.Out, "paused", themes.Bad},
	Observer:           {"+", "observer", themes.Dim},
	Paused:             {themes.Out, "paused", themes.Bad},
	PausedInISR:        {themes.InSync, "paused", themes.Bad},
	Stuck:              {themes.InSync, "stuck", themes.Bad},
	OutOfSync:          {themes.Out, "out of sync", themes.Warn},
	UnknownState:       {"?", "unknown", themes.Faint},
}

// Glyph returns the sign of a state.
func (s ReplicaState) Glyph() ui.Span {
	return ui.Span{Role: replicaLooks[s].role, Text: replicaLooks[s].glyph}
}

// String returns the word for a state.
func (s ReplicaState) String() string { return replicaLooks[s].word }

// Replica returns the state of a partition's replica on a broker.
func (d *Data) Replica(t *admin.Topic, p *admin.Partition, broker int32) ReplicaState {
	if !slices.Contains(p.Replicas, broker) && p.Leader != broker {
		return NoReplica
	}
	b, isKnown := d.Snapshot.Broker(broker)
	at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	isInSync := slices.Contains(p.ISR, broker)
	former, leader := d.Leaders(t, p)
	switch {
	case slices.Contains(p.StoppedInISR(), broker) && isKnown && b.IsHalted():
		return ProcessPausedInISR
	case slices.Contains(p.StoppedInISR(), broker):
		return DownInISR
	case !isKnown || !b.Registered, d.Predicted != nil && slices.Contains(d.Predicted.Loss.Brokers, broker):
		return Out
	case d.Snapshot.Problem != "":
		return UnknownState
	case leader == broker && former != broker:
		return LeadsSinceFailover
	case leader == broker:
		return Leads
	case p.Opaque():
		return UnknownState
	case b.Error != "" && (!isInSync || p.Offline()):
		return Out
	case isInSync && d.Snapshot.IsPaused(at, broker):
		return PausedInISR
	case d.Snapshot.IsPaused(at, broker):
		return Paused
	case isInSync && d.Snapshot.IsNotFetching(t.Name, p, broker):
		return Stuck
	case isInSync:
		return InSync
	case slices.Contains(p.OfflineReplicas, broker): // its log directory has failed
		return Out
	case p.Offline(), isCutFromLeader(d.Snapshot, b, p): // there is no leader to catch up with
		return Out
	case !p.UnderReplicated() && p.Adding == 0:
		return Observer
	case d.Snapshot.Comparisons.Of(at, p.Leader).IsCatchingUp(broker):
		return CatchingUp
	}
	return OutOfSync
}

func isCutFromLeader(s *admin.Snapshot, b *admin.Broker, p *admin.Partition) bool {
	leader, isKnown := s.Broker(p.Leader)
	return isKnown && b.IsCutFrom(leader)
}
