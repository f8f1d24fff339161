package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/refusal"
)

// alterAssignments serves AlterPartitionReassignments, versions 0 and 1. A reassignment ends with the ISR change that
// makes its new replicas complete.
func (t *term) alterAssignments(req *kmsg.AlterPartitionAssignmentsRequest) (*kmsg.AlterPartitionAssignmentsResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	for _, asked := range req.Topics {
		answer := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		answer.Topic = asked.Topic
		topic := t.ahead.Topic(asked.Topic)
		for _, wish := range asked.Partitions {
			sameNumber := req.Version >= 1 && !req.AllowReplicationFactorChange
			err := t.try(func() error { return t.reassign(topic, wish.Partition, wish.Replicas, sameNumber) })
			p := kmsg.NewAlterPartitionAssignmentsResponseTopicPartition()
			p.Partition, p.ErrorCode, p.ErrorMessage = wish.Partition, refusal.Code(err), refusal.Text(err)
			answer.Partitions = append(answer.Partitions, p)
		}
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

// reassign begins to move a partition to target, or cancels the move if target is nil.
func (t *term) reassign(topic *image.Topic, partition int32, target []int32, sameNumber bool) error {
	if topic == nil || topic.Partitions.Get(partition) == nil {
		return refusal.New(kerr.UnknownTopicOrPartition, "this partition does not exist")
	}
	a := t.adjustment(topic, topic.Partitions.Get(partition))
	if target == nil {
		return t.cancelReassignment(a)
	}
	if err := placement.CheckReplicas(partition, target); err != nil {
		return err
	}
	if err := t.checkReplicas(int(partition), target); err != nil {
		return err
	}
	if n := len(a.replicas.Target()); sameNumber && n != len(target) {
		return refusal.New(kerr.InvalidReplicationFactor, "The replication factor is changed from %d to %d", n, len(target))
	}
	a.election = keepLeader
	a.replicas = placement.Replicas{All: slices.Sorted(slices.Values(a.replicas.All))}.Towards(target)
	slices.Sort(a.replicas.Adding)
	t.apply(a)
	return nil
}

func (t *term) cancelReassignment(a *adjustment) error {
	if !a.replicas.Moving() {
		return kerr.NoReassignmentInProgress
	}
	origin := a.replicas.Origin()
	a.isr = placement.Without(a.isr, a.replicas.Adding)
	if len(a.isr) == 0 {
		if a.election != unclean {
			return refusal.New(kerr.InvalidReplicaAssignment, "no old replica is in sync: going back would need an unclean leader election")
		}
		a.isr = origin[:1]
	}
	a.replicas = placement.Replicas{All: origin}
	t.apply(a)
	return nil
}

// reassignments serves ListPartitionReassignments, version 0, from the committed state.
func (c *Controller) reassignments(req *kmsg.ListPartitionReassignmentsRequest) *kmsg.ListPartitionReassignmentsResponse {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	add := func(topic *image.Topic, selected func(int32) bool) {
		answer := kmsg.NewListPartitionReassignmentsResponseTopic()
		for id, p := range topic.Partitions.All() {
			if !selected(id) || len(p.AddingReplicas)+len(p.RemovingReplicas) == 0 {
				continue
			}
			moving := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
			moving.Partition, moving.Replicas, moving.AddingReplicas, moving.RemovingReplicas = id, p.Replicas, p.AddingReplicas, p.RemovingReplicas
			answer.Partitions = append(answer.Partitions, moving)
		}
		if answer.Topic = topic.Name; len(answer.Partitions) > 0 {
			resp.Topics = append(resp.Topics, answer)
		}
	}
	im := c.Image()
	for _, asked := range req.Topics {
		if topic := im.Topic(asked.Topic); topic != nil {
			add(topic, func(id int32) bool { return slices.Contains(asked.Partitions, id) })
		}
	}
	if req.Topics == nil {
		for _, topic := range im.Topics.All() {
			add(topic, func(int32) bool { return true })
		}
	}
	return resp
}
