package model

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/values/election"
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
	if c.Rejects(p, target) {
		return kerr.InvalidReplicaAssignment
	}
	isEligible := func(id int32) bool { return slices.Contains(p.Eligible, id) && c.Broker(id).IsMember }
	if p.Leader < 0 && slices.ContainsFunc(Without(target, p.Replicas), isEligible) { // LeaderAcceptor finds no directory for it
		return kerr.UnknownServerError
	}
	next := p.state()
	adding, removing := Without(target, p.Origin()), Without(p.Origin(), target)
	if c.Version != ZooKeeper39 { // a second move takes all present replicas for the old ones, and keeps a list that it does not fill
		adding, removing = Without(target, p.Replicas), slices.Sorted(slices.Values(Without(p.Replicas, target)))
	}
	next.replicas = slices.Concat(target, removing)
	if len(adding) > 0 || c.Version == ZooKeeper39 {
		next.adding = adding
	}
	if len(removing) > 0 || c.Version == ZooKeeper39 {
		next.removing = removing
	}
	if c.Version == ZooKeeper39 && p.Leader < 0 && !c.isComplete(next) { // phase A of KafkaController.onPartitionReassignment
		c.setState(p, next)
		return nil
	}
	c.apply(p, next, false)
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
	next := state{replicas: p.Origin(), isr: Without(p.ISR, p.Adding)}
	if c.Version == ZooKeeper39 {
		c.cancelWithZooKeeper(p, next)
		return nil
	}
	allowsUnclean := c.Topic(p.Topic).AllowsUnclean
	if len(next.isr) == 0 {
		if !allowsUnclean {
			return kerr.InvalidReplicaAssignment
		}
		next.isr = next.replicas[:1]
	}
	c.apply(p, next, allowsUnclean)
	return nil
}

// cancelWithZooKeeper never elects a replica that is out of sync: KafkaController.moveReassignedPartitionLeaderIfRequired. The new
// replicas leave the ISR one by one, and its last member stays, although it is deleted: ZkReplicaStateMachine.doRemoveReplicasFromIsr.
// Their order is that of a hash map, which is ascending for the ids 1 to 4.
func (c *Cluster) cancelWithZooKeeper(p *Partition, next state) {
	if len(next.isr) == 0 {
		next.isr = []int32{slices.Max(p.ISR)}
		p.isOverlooked = p.isOverlooked || p.Leader >= 0
	}
	c.apply(p, next, false)
}

// state is what a request or an event wants for a partition.
type state struct{ replicas, adding, removing, isr []int32 }

func (p *Partition) state() state { return state{p.Replicas, p.Adding, p.Removing, p.ISR} }

func (c *Cluster) setState(p *Partition, next state) {
	c.setReplicas(p, next.replicas)
	p.Adding = next.adding
	p.Removing = next.removing
	p.ISR = next.isr
}

// apply makes every change of a partition, in the order of PartitionChangeBuilder.build: it ends the move, updates the eligible replicas,
// and elects a leader.
func (c *Cluster) apply(p *Partition, next state, allowsUnclean bool) {
	if c.isComplete(next) {
		next = state{replicas: Without(next.replicas, next.removing), isr: Without(next.isr, next.removing)}
	}
	c.updateEligible(p, next.isr)
	wasNew := p.Adding
	formerISR := p.ISR
	formerLeader := p.Leader
	c.setState(p, next)
	c.elect(p, allowsUnclean)
	if len(p.ISR) == 0 && c.Version != KRaft44 { // the last member stays
		p.ISR = formerISR
	}
	if p.Leader >= 0 && p.Logs[p.Leader].Size < p.End {
		lost := p.End - p.Logs[p.Leader].Size
		c.Truncations = append(c.Truncations, Truncation{p.TopicPartition, lost, slices.Contains(wasNew, p.Leader)})
		p.End = p.Logs[p.Leader].Size
	}
	if p.Leader != formerLeader {
		p.beginEpoch()
	}
}

// beginEpoch ends all former epochs at the end of the new leader's log, at the latest: LeaderEpochFileCache.endOffsetFor.
func (p *Partition) beginEpoch() {
	p.EpochEnds = append(slices.Clone(p.EpochEnds), p.End)
	for i, end := range p.EpochEnds {
		p.EpochEnds[i] = min(end, p.End)
	}
}

// isComplete reports whether a move has ended.
//
// Up to 3.9, all remaining replicas must be in sync: KafkaController.isReassignmentComplete, and
// PartitionReassignmentReplicas.maybeCompleteReassignment. In Kafka 4, the new ones suffice, unless the replication factor falls.
func (c *Cluster) isComplete(s state) bool {
	needed := Without(s.replicas, s.removing)
	staying := Without(s.isr, s.removing)
	if c.Version == KRaft44 && len(s.adding) >= len(s.removing) {
		needed = s.adding
	} else if c.Version == KRaft44 {
		needed = append(needed, s.adding...)
	}
	return len(s.adding)+len(s.removing) > 0 && len(staying) > 0 && len(Without(needed, staying)) == 0
}

// updateEligible notes the replicas that leave an ISR which is too small (KIP-966), even if the partition loses them. The controller
// limits min ISR by the replicas of the topic's first partition: ReplicationControlManager.getTopicEffectiveMinIsr.
func (c *Cluster) updateEligible(p *Partition, isr []int32) {
	t := c.Topic(p.Topic)
	if c.Version != KRaft44 || len(isr) >= min(t.MinISR, len(t.Partitions[0].Replicas)) {
		p.Eligible = nil
		return
	}
	p.Eligible = Without(slices.Concat(Without(p.Eligible, p.ISR), p.ISR), isr)
}

// setReplicas deletes the logs of the other brokers, and notes if acknowledged records go with them.
func (c *Cluster) setReplicas(p *Partition, replicas []int32) {
	wasWhole := p.hasWholeCopy()
	for _, id := range Without(p.Replicas, replicas) {
		delete(p.Logs, id)
	}
	p.Replicas = replicas
	if wasWhole && !p.hasWholeCopy() {
		c.Lost = append(c.Lost, p.TopicPartition)
	}
}

func (p *Partition) hasWholeCopy() bool {
	for _, log := range p.Logs {
		if log.Size >= p.End {
			return true
		}
	}
	return p.End == 0
}

// elect keeps a leader that can stay, and otherwise holds an election. With ZooKeeper, a running member of the ISR prevents an
// unclean one, even if it is no replica any more: ZkPartitionStateMachine.collectUncleanLeaderElectionState.
func (c *Cluster) elect(p *Partition, allowsUnclean bool) {
	isOnline := func(id int32) bool { return c.IsOnline(p, id) }
	if slices.Contains(p.Replicas, p.Leader) && slices.Contains(p.ISR, p.Leader) && isOnline(p.Leader) {
		return
	}

	isPrevented := c.Version == ZooKeeper39 && slices.ContainsFunc(p.ISR, isOnline)
	e := election.State{
		Replicas: p.Replicas, ISR: p.ISR, AllowsUnclean: allowsUnclean && !isPrevented, HasELR: true, Eligible: p.Eligible, LastLeader: -1,
	}
	var ground election.Ground
	switch p.Leader, ground = e.Winner(isOnline); ground {
	case election.NotElected:
		return
	case election.AsOutsider:
		p.Eligible = nil
	}

	if !slices.Contains(p.ISR, p.Leader) {
		p.ISR = []int32{p.Leader}
		p.Eligible = Without(p.Eligible, p.ISR)
	}
	if p.Logs[p.Leader].Dir == nil {
		p.Logs[p.Leader] = Log{Dir: c.NextDir(p.Leader, p.TopicPartition)}
	}
}

// IsOnline reports whether the controller takes a replica for usable: its broker is a member, and has not reported its directory.
func (c *Cluster) IsOnline(p *Partition, id int32) bool {
	return c.Broker(id).IsMember && !slices.Contains(c.Broker(id).reportedDirs, p.Logs[id].Dir)
}

// Works reports whether a replica really is usable. The controller learns of a failure later.
func (c *Cluster) Works(p *Partition, id int32) bool {
	return c.Broker(id).Serves() && !slices.Contains(c.Broker(id).FailedDirs, p.Logs[id].Dir)
}

// Join adds a follower to the ISR, as its leader requests when it has caught up.
func (c *Cluster) Join(p *Partition, id int32) {
	next := p.state()
	next.isr = append(slices.Clone(p.ISR), id)
	c.apply(p, next, false)
}

// takeOffline removes a replica from the ISR: ReplicaStateMachine.doRemoveReplicasFromIsr, and
// ReplicationControlManager.generateLeaderAndIsrUpdates.
func (c *Cluster) takeOffline(t *Topic, p *Partition, id int32) {
	p.isOverlooked = false
	next := p.state()
	next.isr = Without(p.ISR, []int32{id})
	c.apply(p, next, t.AllowsUnclean)
}

// ElectPreferred makes the first replica lead.
func (c *Cluster) ElectPreferred(at admin.TopicPartition) error {
	p := c.Partition(at)
	if p == nil {
		return nil
	}
	if first := p.Replicas[0]; slices.Contains(p.ISR, first) && c.Works(p, first) {
		p.Leader = first
		p.beginEpoch()
		return nil
	}
	return kerr.PreferredLeaderNotAvailable
}

// Kill ends the process of a broker. It stays a member, and in each ISR, until its session ends.
func (c *Cluster) Kill(id int32) { c.Broker(id).IsUp = false }

// Drop ends the session of a dead broker. With ZooKeeper, the controller then tries an election in every partition without a leader:
// KafkaController.onReplicasBecomeOffline.
func (c *Cluster) Drop(id int32) {
	c.Broker(id).IsMember = false
	for t, p := range c.Partitions {
		if slices.Contains(p.ISR, id) || c.Version == ZooKeeper39 && p.Leader < 0 {
			c.takeOffline(t, p, id)
		}
	}
}

// ReplaceController lets another broker become the controller of a cluster with ZooKeeper. It ends the moves that an unclean election has
// completed: KafkaController.initializePartitionReassignments.
func (c *Cluster) ReplaceController() {
	for _, p := range c.Partitions {
		if c.isComplete(p.state()) {
			c.apply(p, p.state(), false)
		}
	}
}

// FailDir makes a log directory unusable until its broker restarts. The broker must have another one, because it would stop otherwise.
func (c *Cluster) FailDir(id int32, dir *Dir) {
	b := c.Broker(id)
	b.FailedDirs = append(slices.Clone(b.FailedDirs), dir)
}

// ReportDirs informs the controller of a broker's failed directories: ReplicationControlManager.handleDirectoriesOffline, and
// KafkaController.processLogDirEventNotification.
func (c *Cluster) ReportDirs(id int32) {
	b := c.Broker(id)
	if len(b.reportedDirs) == len(b.FailedDirs) {
		return
	}
	b.reportedDirs = b.FailedDirs
	for t, p := range c.Partitions {
		if slices.Contains(p.ISR, id) && !c.IsOnline(p, id) {
			c.takeOffline(t, p, id)
		}
	}
}

// Start lets a broker join again, with repaired directories. It has forgotten the directories for new replicas:
// LogManager.preferredLogDirs is only in memory. The controller tries an election only in the partitions that it takes for offline:
// PartitionStateMachine.triggerOnlinePartitionStateChange. With ZooKeeper, it then ends the moves that an unclean election has
// completed: KafkaController.maybeResumeReassignments.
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
	b.FailedDirs = nil
	b.reportedDirs = nil
	for t, p := range c.Partitions {
		if p.Leader < 0 && !p.isOverlooked {
			c.apply(p, p.state(), t.AllowsUnclean)
		}
		if c.Version == ZooKeeper39 && p.Leader == id && c.isComplete(p.state()) {
			c.apply(p, p.state(), false)
		}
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

// AwaitsChange reports whether only another change of a partition is needed to end its move, as after an unclean election in KRaft mode.
func (c *Cluster) AwaitsChange(p *Partition) bool { return p.Leader >= 0 && c.isComplete(p.state()) }
