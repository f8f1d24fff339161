package model

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
)

// MaxRecords is what a KRaft controller accepts in one request: MAX_RECORDS_PER_USER_OP in QuorumController.
const MaxRecords = 10_000

// Reassign starts a move, or cancels it for nil.
func (c *Cluster) Reassign(at admin.TopicPartition, target []int32) error {
	p := c.Partition(at)
	switch {
	case p == nil:
		return kerr.UnknownTopicOrPartition
	case target == nil:
		return c.cancel(p)
	}
	origin := p.Origin()
	if c.Version == KRaft39 {
		origin = p.Replicas // PartitionReassignmentReplicas takes all present replicas for the old ones
	}
	if c.Rejects(p, target) {
		return kerr.InvalidReplicaAssignment
	}
	removing := Without(origin, target)
	if c.Version != ZooKeeper39 { // it sorts them
		slices.Sort(removing)
	}
	c.setReplicas(p, slices.Concat(target, removing))
	p.Adding = Without(target, origin)
	p.Removing = removing
	c.completeMove(p)
	return nil
}

// Rejects reports whether the controller refuses a list of replicas.
//
// With ZooKeeper, new replicas must be on members: KafkaController.validateReplicas. In KRaft mode, all must be on registered brokers,
// and since KAFKA-20832 on none that is cordoned: ReplicationControlManager.validateManualPartitionAssignment.
func (c *Cluster) Rejects(p *Partition, target []int32) bool {
	return slices.ContainsFunc(target, func(id int32) bool {
		b := c.Broker(id)
		switch {
		case b == nil:
			return true
		case c.Version == ZooKeeper39:
			return !b.IsMember && !slices.Contains(p.Origin(), id)
		}
		return !b.IsRegistered || c.Version == KRaft44 && b.IsCordoned()
	})
}

// cancel returns to the old replicas, even if none of them is in sync.
//
// With ZooKeeper, that is a move to the old replicas, whose first step drops the new ones: KafkaController.maybeBuildReassignment and
// updateCurrentReassignment. In KRaft mode, it needs unclean elections: PartitionReassignmentRevert, and cancelPartitionReassignment.
func (c *Cluster) cancel(p *Partition) error {
	if !p.IsMoving() {
		return kerr.NoReassignmentInProgress
	}
	origin := p.Origin()
	isUnclean := len(Without(p.ISR, p.Adding)) == 0 || c.hidesISR(p)
	if isUnclean && c.Version != ZooKeeper39 {
		if !c.Topic(p.Topic).AllowsUnclean {
			return kerr.InvalidReplicaAssignment
		}
		p.ISR = origin[:1]
	}
	p.Adding = nil
	p.Removing = nil
	c.setReplicas(p, origin)
	return nil
}

// hidesISR reports whether the ISR is empty, because its last member is an eligible replica instead: KIP-966, and
// PartitionChangeBuilder.maybePopulateTargetElr.
func (c *Cluster) hidesISR(p *Partition) bool { return c.Version == KRaft44 && p.Leader < 0 }

// completeMove drops the old replicas when the move has ended.
//
// Up to 3.9, all remaining replicas must be in sync: KafkaController.isReassignmentComplete, and
// PartitionReassignmentReplicas.maybeCompleteReassignment. In Kafka 4, the new ones suffice, unless the replication factor falls.
func (c *Cluster) completeMove(p *Partition) {
	target := p.Target()
	needed := target
	if c.Version == KRaft44 && len(p.Adding) >= len(p.Removing) {
		needed = p.Adding
	}
	if !p.IsMoving() || len(Without(needed, p.ISR)) > 0 || len(Without(p.ISR, p.Removing)) == 0 {
		return
	}
	p.Adding = nil
	p.Removing = nil
	c.setReplicas(p, target)
}

// setReplicas deletes the logs of the other brokers, and notes if acknowledged records go with them.
func (c *Cluster) setReplicas(p *Partition, replicas []int32) {
	dropped := Without(p.Replicas, replicas)
	wasWhole := p.hasWholeCopy()
	p.Replicas = replicas
	p.ISR = Without(p.ISR, dropped)
	for _, id := range dropped {
		delete(p.Logs, id)
	}
	if wasWhole && !p.hasWholeCopy() {
		c.Lost = append(c.Lost, p.TopicPartition)
	}
	c.elect(p)
}

func (p *Partition) hasWholeCopy() bool {
	for _, log := range p.Logs {
		if log.Size >= p.End {
			return true
		}
	}
	return p.End == 0
}

// elect keeps a leader that can stay. Otherwise it chooses the first member in sync, or any member if the topic allows that:
// PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection, and PartitionChangeBuilder.electAnyLeader.
func (c *Cluster) elect(p *Partition) {
	isMember := func(id int32) bool { return c.Broker(id).IsMember }
	canLead := func(id int32) bool { return slices.Contains(p.ISR, id) && isMember(id) }
	if p.Leader >= 0 && canLead(p.Leader) {
		return
	}
	p.Leader = -1
	if i := slices.IndexFunc(p.Replicas, canLead); i >= 0 {
		p.Leader = p.Replicas[i]
	} else if i := slices.IndexFunc(p.Replicas, isMember); i >= 0 && c.Topic(p.Topic).AllowsUnclean {
		p.Leader = p.Replicas[i]
		p.ISR = []int32{p.Leader}
		p.End = p.Logs[p.Leader].Size
		if p.Logs[p.Leader].Dir == nil {
			p.Logs[p.Leader] = Log{Dir: c.NextDir(p.Leader, p.TopicPartition)}
		}
	}
}

// ElectPreferred makes the first replica lead.
func (c *Cluster) ElectPreferred(at admin.TopicPartition) error {
	p := c.Partition(at)
	if p == nil {
		return nil
	}
	if first := p.Replicas[0]; slices.Contains(p.ISR, first) && c.Broker(first).Serves() {
		p.Leader = first
		return nil
	}
	return kerr.PreferredLeaderNotAvailable
}

// Kill ends the process of a broker. It stays a member, and in each ISR, until its session ends.
func (c *Cluster) Kill(id int32) { c.Broker(id).IsUp = false }

// Drop ends the session of a dead broker. It leaves each ISR unless it is the last member:
// ReplicaStateMachine.doRemoveReplicasFromIsr, and ReplicationControlManager.generateLeaderAndIsrUpdates.
func (c *Cluster) Drop(id int32) {
	c.Broker(id).IsMember = false
	for _, p := range c.Partitions {
		if isr := Without(p.ISR, []int32{id}); len(isr) > 0 {
			p.ISR = isr
		}
		c.elect(p)
	}
}

// Start lets a broker join again. It has forgotten the directories for new replicas: LogManager.preferredLogDirs is only in memory.
func (c *Cluster) Start(id int32) {
	b := c.Broker(id)
	if b.IsUp || b.IsRemoved {
		return
	}
	if b.IsMember {
		c.Drop(id)
	}
	b.IsUp = true
	b.IsMember = true
	b.IsRegistered = true
	b.deadFor = 0
	b.preferredDirs = map[admin.TopicPartition]*Dir{}
	for _, p := range c.Partitions {
		c.elect(p)
	}
}

// Remove deletes a stopped broker with its files.
func (c *Cluster) Remove(id int32) {
	c.Broker(id).IsRemoved = true
	for _, p := range c.Partitions {
		wasWhole := p.hasWholeCopy()
		delete(p.Logs, id)
		if wasWhole && !p.hasWholeCopy() {
			c.Lost = append(c.Lost, p.TopicPartition)
		}
	}
}
