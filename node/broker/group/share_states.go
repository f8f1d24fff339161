package group

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"kdrill/node/broker/group/shared"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/kafka/refusal"
)

// initializeWait limits how long a heartbeat waits for the states of new partitions. The work continues after that.
const initializeWait = 2 * time.Second

// initialize begins the states of partitions that a share group can read from now on. It reports whether there are any.
func (c *Coordinator) initialize(g *group) bool {
	g.mu.Lock()
	missing := g.shared != nil && len(g.shared.Missing(c.cfg.Topics())) > 0
	g.mu.Unlock()
	if !missing || !g.initializing.TryLock() {
		return false
	}
	done := make(chan struct{})
	ready := false
	c.led.Spawn(func() {
		defer g.initializing.Unlock()
		defer close(done)
		if err := c.begin(g, nil, 0); err != nil {
			c.cfg.Log.Warn("share group cannot begin to read yet", "group", g.fsm.id, "err", err)
		} else {
			ready = true
		}
	})
	select {
	case <-done:
		return ready
	case <-time.After(initializeWait):
	case <-c.led.Ctx().Done():
	}
	return false
}

// begin begins states at the given offsets, or the states of all missing partitions where their first leaders choose.
func (c *Coordinator) begin(g *group, at map[coordinator.Key]int64, epoch int32) error {
	var topics []shared.StatesOf
	if at == nil {
		at = map[coordinator.Key]int64{}
		g.mu.Lock()
		if g.shared != nil {
			topics, epoch = g.shared.Missing(c.cfg.Topics()), g.shared.Epoch
		}
		g.mu.Unlock()
		for _, t := range topics {
			for _, n := range t.Numbers {
				at[coordinator.Key{Group: g.fsm.id, Topic: t.ID, Partition: n}] = -1
			}
		}
	}
	var all []coordinator.Key
	for k := range at {
		all = append(all, k)
	}
	if err := inParallel(g.partition.Ctx, all, func(ctx context.Context, k coordinator.Key) error {
		return c.cfg.Shares.Initialize(ctx, k, epoch, at[k])
	}); err != nil {
		return err
	}
	return c.updateShared(g, false, func(m *shared.Group) ([]shared.Change, error) {
		return []shared.Change{{Kind: shared.StateMetadata, Value: c.withStates(m, all)}}, nil
	})
}

// withStates returns the states of a group with more partitions, and without those of deleted topics.
func (c *Coordinator) withStates(m *shared.Group, more []coordinator.Key) *shared.States {
	topics, next := c.cfg.Topics(), &shared.States{}
	numbers := map[shared.Topic][]int32{}
	for _, t := range m.States.Initialized {
		numbers[shared.Topic{ID: t.ID, Name: t.Name}] = slices.Clone(t.Numbers)
	}
	for _, k := range more {
		t := shared.Topic{ID: k.Topic}
		t.Name, _ = topics.Name(k.Topic)
		numbers[t] = append(numbers[t], k.Partition)
	}
	for t, all := range numbers {
		slices.Sort(all)
		if _, exists := topics.Name(t.ID); exists {
			next.Initialized = append(next.Initialized, shared.StatesOf{ID: t.ID, Name: t.Name, Numbers: slices.Compact(all)})
		}
	}
	slices.SortFunc(next.Initialized, func(a, b shared.StatesOf) int { return cmp.Compare(a.Name, b.Name) })
	return next
}

// statesTimeout limits the time for changes of states, while their coordinators are replaced.
const statesTimeout = 10 * time.Second

// inParallel calls f for each key, and returns the first error.
func inParallel(ctx context.Context, all []coordinator.Key, f func(context.Context, coordinator.Key) error) error {
	ctx, cancel := context.WithTimeout(ctx, statesTimeout)
	defer cancel()
	var work errgroup.Group
	work.SetLimit(atOnce)
	for _, k := range all {
		work.Go(func() error {
			return coordinator.Retry(ctx, func(ctx context.Context) error { return f(ctx, k) })
		})
	}
	return work.Wait()
}

// atOnce limits the number of states about which a request asks at the same time.
const atOnce = 64

// deleteStates deletes the states that a share group without members has for some topics, or for all. It does nothing for
// other groups.
func (c *Coordinator) deleteStates(ctx context.Context, g *group, of [][16]byte) error {
	g.mu.Lock()
	if g.shared == nil {
		g.mu.Unlock()
		return nil
	}
	if g.size() > 0 {
		g.mu.Unlock()
		return kerr.NonEmptyGroup
	}
	var all []coordinator.Key
	next := shared.States{}
	for _, t := range append(slices.Clone(g.shared.States.Initialized), g.shared.States.Initializing...) {
		if of != nil && !slices.Contains(of, t.ID) {
			next.Initialized = append(next.Initialized, t)
			continue
		}
		if _, exists := c.cfg.Topics().Name(t.ID); !exists {
			continue
		}
		for _, n := range t.Numbers {
			all = append(all, coordinator.Key{Group: g.fsm.id, Topic: t.ID, Partition: n})
		}
	}
	g.mu.Unlock()
	if err := inParallel(ctx, all, c.cfg.Shares.Delete); err != nil {
		return err
	}
	return c.updateShared(g, false, func(*shared.Group) ([]shared.Change, error) {
		return []shared.Change{{Kind: shared.StateMetadata, Value: &next}}, nil
	})
}

// DescribeShareGroupOffsets (key 90, versions 0-1) returns how far share groups have come.
func (c *Coordinator) DescribeShareGroupOffsets(ctx context.Context, req *kmsg.DescribeShareGroupOffsetsRequest) *kmsg.DescribeShareGroupOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
	for _, asked := range req.Groups {
		d := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
		d.GroupID = asked.GroupID
		topics, err := c.statesOf(asked)
		if err == nil {
			d.Topics = c.describeStates(ctx, asked.GroupID, topics)
		}
		d.ErrorCode, d.ErrorMessage = refusal.Code(err), text(err)
		resp.Groups = append(resp.Groups, d)
	}
	return resp
}

// statesOf returns the partitions that a request asks for, or all of a group.
func (c *Coordinator) statesOf(asked kmsg.DescribeShareGroupOffsetsRequestGroup) (all []shared.StatesOf, err error) {
	if asked.Topics == nil {
		g, err := c.findShared(asked.GroupID)
		if err != nil {
			return nil, err
		}
		defer g.mu.Unlock()
		return c.withStates(g.shared, nil).Initialized, nil
	}
	if _, err := c.findAny(asked.GroupID, false); err != nil {
		return nil, err
	}
	for _, t := range asked.Topics {
		id, _, _ := c.cfg.Topics().Topic(t.Topic)
		all = append(all, shared.StatesOf{ID: id, Name: t.Topic, Numbers: t.Partitions})
	}
	return all, nil
}

func (c *Coordinator) describeStates(ctx context.Context, group string, topics []shared.StatesOf) (out []kmsg.DescribeShareGroupOffsetsResponseGroupTopic) {
	var work errgroup.Group
	work.SetLimit(atOnce)
	for _, t := range topics {
		d := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopic()
		d.Topic, d.TopicID, d.Partitions = t.Name, t.ID, make([]kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition, len(t.Numbers))
		for i, n := range t.Numbers {
			p := &d.Partitions[i]
			p.Partition, p.StartOffset, p.Lag = n, -1, -1
			if t.ID != [16]byte{} {
				work.Go(func() error {
					c.describeState(ctx, coordinator.Key{Group: group, Topic: t.ID, Partition: n}, t.Name, p)
					return nil
				})
			}
		}
		out = append(out, d)
	}
	_ = work.Wait()
	return out
}

func (c *Coordinator) describeState(ctx context.Context, k coordinator.Key, topic string, p *kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition) {
	s, err := c.cfg.Shares.Summarize(ctx, k)
	if err != nil { // Apache's coordinator hides this error, too
		return
	}
	if p.StartOffset, p.LeaderEpoch = s.Start, s.LeaderEpoch; s.Start < 0 || s.Done < 0 {
		return
	}
	end, err := c.cfg.Shares.End(ctx, topic, k.Partition)
	if err != nil {
		p.StartOffset, p.LeaderEpoch, p.ErrorCode = -1, 0, refusal.Code(err)
		return
	}
	p.Lag = end - s.Start - int64(s.Done)
}

// AlterShareGroupOffsets (key 91, version 0) makes a group without members begin elsewhere.
func (c *Coordinator) AlterShareGroupOffsets(_ context.Context, req *kmsg.AlterShareGroupOffsetsRequest) *kmsg.AlterShareGroupOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.AlterShareGroupOffsetsResponse)
	topics, at := c.cfg.Topics(), map[coordinator.Key]int64{}
	for _, t := range req.Topics {
		d := kmsg.NewAlterShareGroupOffsetsResponseTopic()
		id, partitions, _ := topics.Topic(t.Topic)
		d.Topic, d.TopicID = t.Topic, id
		for _, p := range t.Partitions {
			dp := kmsg.NewAlterShareGroupOffsetsResponseTopicPartition()
			if dp.Partition = p.Partition; p.Partition < 0 || p.Partition >= partitions {
				dp.ErrorCode = kerr.UnknownTopicOrPartition.Code
			} else {
				at[coordinator.Key{Group: req.GroupID, Topic: id, Partition: p.Partition}] = p.StartOffset
			}
			d.Partitions = append(d.Partitions, dp)
		}
		resp.Topics = append(resp.Topics, d)
	}
	if err := c.alterStates(req.GroupID, at); err != nil {
		resp.Topics, resp.ErrorCode, resp.ErrorMessage = nil, refusal.Code(err), text(err)
	}
	return resp
}

func (c *Coordinator) alterStates(group string, at map[coordinator.Key]int64) error {
	if group == "" {
		return kerr.InvalidGroupID
	}
	g, err := c.findAny(group, true)
	if err != nil {
		return err
	}
	var epoch int32
	err = c.updateShared(g, true, func(m *shared.Group) ([]shared.Change, error) {
		if m.Len() > 0 {
			return nil, kerr.NonEmptyGroup
		}
		epoch = m.Epoch + 1 // leaders that still know the old state learn that it has ended
		return []shared.Change{{Kind: shared.GroupMetadata, Value: &shared.Metadata{Epoch: epoch, Hash: m.Hash}}}, nil
	})
	if err != nil || len(at) == 0 {
		return err
	}
	return c.begin(g, at, epoch)
}

// DeleteShareGroupOffsets (key 92, version 0) makes a group without members forget topics.
func (c *Coordinator) DeleteShareGroupOffsets(ctx context.Context, req *kmsg.DeleteShareGroupOffsetsRequest) *kmsg.DeleteShareGroupOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.DeleteShareGroupOffsetsResponse)
	g, err := c.findShared(req.GroupID)
	if err != nil {
		resp.ErrorCode, resp.ErrorMessage = refusal.Code(err), text(err)
		return resp
	}
	states := g.shared.States.Initialized
	g.mu.Unlock()
	of := [][16]byte{}
	for _, t := range req.Topics {
		d := kmsg.NewDeleteShareGroupOffsetsResponseTopic()
		d.Topic = t.Topic
		d.TopicID, _, _ = c.cfg.Topics().Topic(t.Topic)
		if slices.ContainsFunc(states, func(s shared.StatesOf) bool { return s.ID == d.TopicID }) {
			of = append(of, d.TopicID)
		} else {
			d.ErrorCode, d.ErrorMessage = kerr.UnknownTopicOrPartition.Code, new("There is no offset information to delete.")
		}
		resp.Topics = append(resp.Topics, d)
	}
	if err := c.deleteStates(ctx, g, of); err != nil {
		resp.Topics, resp.ErrorCode, resp.ErrorMessage = nil, refusal.Code(err), text(err)
	}
	return resp
}
