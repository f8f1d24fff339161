package admin

import "slices"

// Election has what the controller knows when it chooses the leader of a partition. It is the only place with Kafka's rules for that:
// PartitionChangeBuilder.electAnyLeader, and with ZooKeeper PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
//
// The modes differ only in their data. With eligible leader replicas (KIP-966), the last member of the ISR leaves it, and the controller
// remembers the last leader. Without them, that member stays in the ISR.
type Election struct {
	Replicas, ISR []int32
	Eligible      *Eligible // nil without eligible leader replicas
	AllowsUnclean bool      // unclean.leader.election.enable
}

// Ground is the rule by which a replica wins an [Election]. Later grounds are less safe.
type Ground uint8

// The grounds, in the order in which the controller tries them.
const (
	AsInSync Ground = iota
	AsEligible
	AsLastLeader // it has every committed record, unless a crash of its host has cost it the end of its log
	AsOutsider   // an unclean election
	NotElected
)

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

// Election returns the election of one of the topic's partitions.
func (t *Topic) Election(p *Partition) Election {
	return Election{Replicas: p.Replicas, ISR: p.ISR, Eligible: p.Eligible, AllowsUnclean: t.AllowsUnclean}
}

// Winner returns the replica that the controller elects, or -1. Within each ground, it takes the first one in the order of assignment.
func (e Election) Winner(isOnline func(broker int32) bool) (int32, Ground) {
	ground, candidates := e.rightful()
	for _, id := range e.Replicas {
		if slices.Contains(candidates, id) && isOnline(id) {
			return id, ground
		}
	}

	if i := slices.IndexFunc(e.Replicas, isOnline); i >= 0 && e.AllowsUnclean {
		return e.Replicas[i], AsOutsider
	}
	return -1, NotElected
}

// rightful returns the replicas that may lead without an unclean election. A ground only counts if those before it have no replica at all.
func (e Election) rightful() (Ground, []int32) {
	switch {
	case len(e.ISR) > 0 || e.Eligible == nil:
		return AsInSync, e.ISR
	case len(e.Eligible.Replicas) > 0:
		return AsEligible, e.Eligible.Replicas
	case e.Eligible.LastLeader >= 0:
		return AsLastLeader, []int32{e.Eligible.LastLeader}
	}
	return NotElected, nil
}

// Complete returns the replicas that Kafka knows to have had every committed record, in the order of assignment.
func (e Election) Complete() []int32 {
	return slices.DeleteFunc(slices.Clone(e.Replicas), func(id int32) bool {
		wasInSync := e.Eligible != nil && (id == e.Eligible.LastLeader || slices.Contains(e.Eligible.Replicas, id))
		return !wasInSync && !slices.Contains(e.ISR, id)
	})
}

// AfterFailover returns the election once the controller has given up the brokers that are not online. leader is the one before, or -1.
func (e Election) AfterFailover(leader int32, isOnline func(broker int32) bool) Election {
	if e.Eligible == nil || len(e.ISR) == 0 || slices.ContainsFunc(e.ISR, isOnline) {
		return e
	}
	e.Eligible = &Eligible{Replicas: slices.Concat(Without(e.Eligible.Replicas, e.ISR), e.ISR), LastLeader: leader}
	e.ISR = nil
	return e
}

// AfterCrash returns the election once a broker has registered without a clean shutdown. It is no longer eligible, because the end of its
// log may not have reached the disk: ReplicationControlManager.handleBrokerShutdown.
func (e Election) AfterCrash(broker int32) Election {
	if e.Eligible != nil && slices.Contains(e.Eligible.Replicas, broker) {
		e.Eligible = &Eligible{Replicas: Without(e.Eligible.Replicas, []int32{broker}), LastLeader: e.Eligible.LastLeader}
	}
	return e
}
