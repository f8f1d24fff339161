package controller

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/refusal"
)

// A reassignment (KIP-455) moves a partition to other replicas in two phases, which are recorded in the topic's znode.
// First the partition has both its old and its new replicas (marked by adding and removing), and the new ones follow
// the leader. When all remaining replicas are in sync, the old ones leave the ISR, a remaining one leads, and the old
// replicas are deleted. Each step can be repeated, as a new controller does.

func (p *partition) placement() placement.Replicas {
	return placement.Replicas{All: p.replicas, Adding: p.adding, Removing: p.removing}
}

func (p *partition) takePlace(to placement.Replicas) {
	p.replicas, p.adding, p.removing = to.All, to.Adding, to.Removing
}

// arrived returns the state of a partition after a completed move: the leader stays if possible, and old replicas leave
// the ISR. It returns false if some target replicas are not in sync yet, or none can lead.
func arrived(target []int32, s layout.PartitionState, live among) (layout.PartitionState, bool) {
	for _, id := range target {
		if !slices.Contains(s.ISR, id) {
			return s, false
		}
	}
	leader := s.Leader
	if !slices.Contains(target, leader) || !live(leader) {
		ok := false
		if leader, ok = first(target, live); !ok {
			return s, false
		}
	}
	return led(s, leader, only(s.ISR, func(id int32) bool { return slices.Contains(target, id) })), true
}

// AlterPartitionAssignments starts, changes or cancels reassignments. Version 0.
func (c *Controller) AlterPartitionAssignments(ctx context.Context, req *kmsg.AlterPartitionAssignmentsRequest) *kmsg.AlterPartitionAssignmentsResponse {
	return askOrRefuse(ctx, c, req, (*term).alterAssignments)
}

func (t *term) alterAssignments(req *kmsg.AlterPartitionAssignmentsRequest) (*kmsg.AlterPartitionAssignmentsResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	for _, asked := range req.Topics {
		topic := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		topic.Topic = asked.Topic
		for _, wish := range asked.Partitions {
			p := kmsg.NewAlterPartitionAssignmentsResponseTopicPartition()
			p.Partition = wish.Partition
			code, err := t.reassign(t.view.partition(asked.Topic, wish.Partition), wish.Replicas)
			if err != nil {
				return nil, err
			}
			p.ErrorCode, p.ErrorMessage = code, refusal.Text(kerr.ErrorForCode(code))
			topic.Partitions = append(topic.Partitions, p)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp, nil
}

// ListPartitionReassignments returns the partitions that are being moved. Version 0.
func (c *Controller) ListPartitionReassignments(ctx context.Context, req *kmsg.ListPartitionReassignmentsRequest) *kmsg.ListPartitionReassignmentsResponse {
	list := func(t *term, req *kmsg.ListPartitionReassignmentsRequest) (*kmsg.ListPartitionReassignmentsResponse, error) {
		return t.view.reassignments(req), nil
	}
	return askOrRefuse(ctx, c, req, list)
}

func (v *view) reassignments(req *kmsg.ListPartitionReassignmentsRequest) *kmsg.ListPartitionReassignmentsResponse {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	asked := map[layout.TopicPartition]bool{}
	for _, t := range req.Topics {
		for _, id := range t.Partitions {
			asked[layout.TopicPartition{Topic: t.Topic, Partition: id}] = true
		}
	}
	for p := range v.partitions() {
		if !p.placement().Moving() || req.Topics != nil && !asked[p.TopicPartition] {
			continue
		}
		if n := len(resp.Topics); n == 0 || resp.Topics[n-1].Topic != p.Topic {
			topic := kmsg.NewListPartitionReassignmentsResponseTopic()
			topic.Topic = p.Topic
			resp.Topics = append(resp.Topics, topic)
		}
		topic := &resp.Topics[len(resp.Topics)-1]
		part := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
		part.Partition, part.Replicas = p.Partition, slices.Clone(p.replicas)
		part.AddingReplicas, part.RemovingReplicas = slices.Clone(p.adding), slices.Clone(p.removing)
		topic.Partitions = append(topic.Partitions, part)
	}
	return resp
}

// reassign begins to move a partition to target, or cancels the move if target is nil. code is the error for the
// client.
func (t *term) reassign(p *partition, target []int32) (code int16, err error) {
	switch {
	case p == nil || p.topic.deletion != nil || p.state == nil:
		return kerr.UnknownTopicOrPartition.Code, nil
	case target == nil && !p.placement().Moving():
		return kerr.NoReassignmentInProgress.Code, nil
	case target == nil:
		target = p.placement().Origin()
	case !t.acceptable(p, target):
		return kerr.InvalidReplicaAssignment.Code, nil
	}
	next := p.placement().Towards(target)
	gone := placement.Without(p.replicas, next.All) // replicas of an earlier move that are no longer needed
	if out, err := t.evict(p, next.All, gone); !out || err != nil {
		return kerr.InvalidReplicaAssignment.Code, err
	}
	if err := t.place(p, next); err != nil {
		if conflicts(err) {
			return kerr.InvalidReplicaAssignment.Code, nil // the topic is already being changed
		}
		return 0, err
	}
	t.log.Info("reassignment begins", "partition", p.String(), "replicas", target, "adding", p.adding, "removing", p.removing)
	for _, id := range gone {
		t.batch.sendStop(id, p, true)
	}
	if arrived, err := t.arrive(p); arrived || err != nil {
		return 0, err
	}
	return 0, t.announce(p)
}

// evict removes abandoned replicas from the ISR and moves their leadership. It returns false if no other replica can
// lead.
func (t *term) evict(p *partition, replicas, gone []int32) (bool, error) {
	if len(placement.Without(gone, p.state.ISR)) == len(gone) && !slices.Contains(gone, p.state.Leader) {
		return true, nil
	}
	made, err := t.decide([]*partition{p}, func(p *partition) (layout.PartitionState, bool) {
		isr, leader, ok := placement.Without(p.state.ISR, gone), p.state.Leader, true
		if slices.Contains(gone, leader) {
			leader, ok = first(replicas, func(id int32) bool { return t.view.live(id) && slices.Contains(isr, id) })
		}
		return led(p.state.PartitionState, leader, isr), ok && len(isr) > 0
	})
	return len(made) > 0, err
}

// acceptable reports whether a partition can move to target: the brokers must be different, and new ones must be live.
func (t *term) acceptable(p *partition, target []int32) bool {
	for i, id := range target {
		if id < 0 || slices.Contains(target[:i], id) || !p.hosts(id) && !t.view.live(id) {
			return false
		}
	}
	return len(target) > 0
}

// announce makes old and new replicas follow. The leader learns of them through a new leader epoch.
func (t *term) announce(p *partition) error {
	made, err := t.decide([]*partition{p}, func(p *partition) (layout.PartitionState, bool) {
		return led(p.state.PartitionState, p.state.Leader, p.state.ISR), true
	})
	for _, c := range made {
		for _, id := range p.replicas {
			if t.view.live(id) {
				t.batch.sendLead(id, c.partition, slices.Contains(p.adding, id))
			}
		}
		t.batch.metadata[p] = true
	}
	return err
}

// arrive completes a reassignment if its replicas are in sync.
func (t *term) arrive(p *partition) (bool, error) {
	if p.state == nil || p.topic.deletion != nil || !p.placement().Moving() {
		return false, nil
	}
	target, gone := p.placement().Target(), p.removing
	made, err := t.decide([]*partition{p}, func(p *partition) (layout.PartitionState, bool) {
		return arrived(target, p.state.PartitionState, t.view.live)
	})
	if len(made) == 0 || err != nil {
		return false, err
	}
	// Delete replicas before the znode drops them, because the next controller would not know of them.
	before := p.placement()
	p.takePlace(placement.Replicas{All: target})
	t.sendState(p, false)
	for _, id := range gone {
		t.batch.sendStop(id, p, true)
	}
	t.flush()
	if err := t.place(p, placement.Replicas{All: target}); err != nil {
		p.takePlace(before)
		if conflicts(err) {
			t.after(retryPause, func() error { _, err := t.arrive(p); return err })
			return true, nil
		}
		return false, err
	}
	t.log.Info("reassignment complete", "partition", p.String(), "replicas", target, "leader", p.state.Leader, "epoch", p.state.LeaderEpoch)
	return true, nil
}

// place writes a placement to the topic's znode and to the view.
func (t *term) place(p *partition, to placement.Replicas) error {
	path, key := layout.Topic(p.Topic), strconv.Itoa(int(p.Partition))
	for attempts := 3; ; attempts-- {
		data, stat, err := t.store.Get(t.ctx, path)
		if err != nil {
			return err
		}
		a, err := decodeAssignment(p.Topic, data)
		if err != nil {
			return err
		}
		a.Partitions[key] = to.All
		for lists, ids := range map[*map[string][]int32][]int32{&a.Adding: to.Adding, &a.Removing: to.Removing} {
			if *lists == nil {
				*lists = map[string][]int32{}
			}
			if delete(*lists, key); len(ids) > 0 {
				(*lists)[key] = ids
			}
		}
		_, err = t.store.write(&zk.SetDataRequest{Path: path, Data: layout.Encode(a), Version: stat.Version})
		if errors.Is(err, zk.ErrBadVersion) && attempts > 1 {
			continue
		}
		if err == nil {
			p.takePlace(to)
		}
		return err
	}
}

// resumeReassignments continues the moves of the previous controller.
func (t *term) resumeReassignments() error {
	for _, p := range t.view.where(func(p *partition) bool { return p.state != nil && p.placement().Moving() }) {
		if arrived, err := t.arrive(p); err != nil {
			return err
		} else if !arrived {
			if err := t.announce(p); err != nil {
				return err
			}
		}
	}
	return nil
}
