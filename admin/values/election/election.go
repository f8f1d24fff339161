// Package election has Kafka's rules for choosing the leader of a partition: PartitionChangeBuilder.electAnyLeader, and with ZooKeeper
// PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection. Predictions, findings, repairs and the model of moves all use it.
//
// The modes differ only in their data. With eligible leader replicas (KIP-966), the last member of the ISR leaves it, and the controller
// remembers the last leader. Without them, that member stays in the ISR.
//
// The package has only values and pure functions.
package election

import "slices"

// State is what the controller knows about a partition.
type State struct {
	Replicas, ISR []int32
	AllowsUnclean bool // unclean.leader.election.enable

	HasELR     bool // the next fields are known
	Eligible   []int32
	LastLeader int32 // -1 for none
}

// Ground is the rule by which a replica wins. Later grounds are less safe.
type Ground uint8

// The grounds, in the order in which the controller tries them.
const (
	AsInSync Ground = iota
	AsEligible
	AsLastLeader // it has every committed record, unless a crash has cost it a part of its log
	AsOutsider   // an unclean election
	NotElected
)

// Winner returns the replica that the controller elects, or -1. Within each ground, it takes the first one in the order of assignment.
func (s State) Winner(isOnline func(broker int32) bool) (int32, Ground) {
	ground, candidates := s.rightful()
	for _, id := range s.Replicas {
		if slices.Contains(candidates, id) && isOnline(id) {
			return id, ground
		}
	}

	if i := slices.IndexFunc(s.Replicas, isOnline); i >= 0 && s.AllowsUnclean {
		return s.Replicas[i], AsOutsider
	}
	return -1, NotElected
}

// rightful returns the replicas that may lead without an unclean election. A ground only counts if those before it have no replica at all.
func (s State) rightful() (Ground, []int32) {
	switch {
	case len(s.ISR) > 0 || !s.HasELR:
		return AsInSync, s.ISR
	case len(s.Eligible) > 0:
		return AsEligible, s.Eligible
	case s.LastLeader >= 0:
		return AsLastLeader, []int32{s.LastLeader}
	}
	return NotElected, nil
}

// Complete returns the replicas that Kafka knows to have had every committed record, in the order of assignment.
func (s State) Complete() []int32 {
	return slices.DeleteFunc(slices.Clone(s.Replicas), func(id int32) bool {
		wasInSync := s.HasELR && (id == s.LastLeader || slices.Contains(s.Eligible, id))
		return !wasInSync && !slices.Contains(s.ISR, id)
	})
}

// AfterFailover returns the state once the controller has given up the brokers that are not online. leader is the one before, or -1.
func (s State) AfterFailover(leader int32, isOnline func(broker int32) bool) State {
	if s.HasELR && len(s.ISR) > 0 && !slices.ContainsFunc(s.ISR, isOnline) {
		s.ISR, s.Eligible, s.LastLeader = nil, slices.Concat(s.Eligible, s.ISR), leader
	}
	return s
}

// AfterCrash returns the state once a broker has registered without a clean shutdown. It is no longer eligible, because the end of its
// log may not have reached the disk: ReplicationControlManager.handleBrokerShutdown.
func (s State) AfterCrash(broker int32) State {
	if slices.Contains(s.Eligible, broker) {
		s.Eligible = slices.DeleteFunc(slices.Clone(s.Eligible), func(id int32) bool { return id == broker })
	}
	return s
}
