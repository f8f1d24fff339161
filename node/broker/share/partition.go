package share

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/share/delivery"
)

// A partition is the state of one partition for one group.
type partition struct {
	*Leader
	key   coordinator.Key
	topic string
	epoch int32 // leader epoch

	turn sync.Mutex // held while a change is stored; taken before mu

	mu         sync.Mutex
	state      *delivery.Partition // nil until it is loaded
	stateEpoch int32
	closed     bool
	err        error                      // why it was closed, for its members
	waiting    map[chan struct{}]struct{} // requests that wait for changes
	timer      *time.Timer                // runs until the next acquisition ends
}

// open returns the state of a partition for a group. If it is not loaded yet, that begins.
func (l *Leader) open(k coordinator.Key) (*partition, error) {
	topic, ok := l.cfg.Topic(k.Topic)
	if !ok {
		return nil, kerr.UnknownTopicID
	}
	epoch, err := l.cfg.Records.LeaderEpoch(topic, k.Partition)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.partitions[k]; p != nil {
		p.mu.Lock()
		closed, err := p.closed, p.err
		p.mu.Unlock()
		switch {
		case p.epoch == epoch && !closed:
			return p, nil
		case p.epoch == epoch && err != nil:
			delete(l.partitions, k) // the next request tries again
			return nil, err
		}
		l.spawn(func() { p.close(nil) })
	}
	if l.ctx.Err() != nil {
		return nil, kerr.NotLeaderForPartition
	}
	p := &partition{Leader: l, key: k, topic: topic, epoch: epoch, waiting: map[chan struct{}]struct{}{}}
	l.partitions[k] = p
	l.spawn(p.load)
	return p, nil
}

// close ends the use of a state after the change that is being stored. The reason is the answer to waiting members.
func (p *partition) close(err error) {
	p.turn.Lock()
	defer p.turn.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.end(err)
}

// end is close for a caller that holds turn and mu.
func (p *partition) end(err error) {
	if p.closed {
		return
	}
	if p.closed, p.err = true, err; p.timer != nil {
		p.timer.Stop()
	}
	p.changed()
}

// changed wakes the requests that wait for records. The caller holds mu.
func (p *partition) changed() {
	for w := range p.waiting {
		select {
		case w <- struct{}{}:
		default:
		}
	}
}

// watch sends to wake when the state has changed or more records have been committed, until stop is called.
func (p *partition) watch(wake chan struct{}) (stop func()) {
	p.mu.Lock()
	p.waiting[wake] = struct{}{}
	p.mu.Unlock()
	unwatch := p.cfg.Records.Watch(p.topic, p.key.Partition, wake)
	return func() {
		unwatch()
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.waiting, wake)
	}
}

// storeTimeout limits the time for one change, while its coordinator is replaced.
const storeTimeout = 15 * time.Second

// persist calls f until it succeeds, or fails for good.
func (p *partition) persist(f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(p.ctx, storeTimeout)
	defer cancel()
	return coordinator.Retry(ctx, f)
}

// load reads the state from its coordinator. If nobody has chosen a start yet, it does so, and stores it: another leader
// must not choose a later one.
func (p *partition) load() {
	err := p.persist(func(ctx context.Context) error {
		now, batches, err := p.cfg.States.Read(ctx, p.key, p.epoch)
		if err != nil {
			return err
		}
		if now.Start < 0 {
			if now.Start, err = p.reset(ctx); err == nil {
				err = p.cfg.States.Write(ctx, p.key, coordinator.Summary{StateEpoch: now.StateEpoch, LeaderEpoch: p.epoch, Start: now.Start}, nil)
			}
			if err != nil {
				return err
			}
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.state, p.stateEpoch = delivery.New(now.Start, batches), now.StateEpoch
		p.changed()
		return nil
	})
	if err != nil {
		p.cfg.Log.Warn("state of a share group not loaded", "group", p.key.Group, "topic", p.topic, "partition", p.key.Partition, "err", err)
		p.close(forMember(err))
	}
}

// forMember converts an error of a coordinator for a member.
func forMember(err error) error {
	switch {
	case errors.Is(err, kerr.FencedLeaderEpoch), errors.Is(err, kerr.FencedStateEpoch), errors.Is(err, kerr.NotLeaderForPartition):
		return kerr.NotLeaderForPartition
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return kerr.UnknownTopicOrPartition
	}
	return kerr.UnknownServerError
}

// change begins a change, stores it and settles it. If must is set, the change counts even if it cannot be stored.
func (p *partition) change(must bool, begin func(*delivery.Partition, Settings) (delivery.Change, error)) error {
	c, err := p.begin(begin)
	if err != nil {
		return err
	}
	return p.finish(c, must)
}

// begin begins a change, so that no other member can acquire the records.
func (p *partition) begin(begin func(*delivery.Partition, Settings) (delivery.Change, error)) (delivery.Change, error) {
	settings := p.cfg.Settings(p.key.Group)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || p.state == nil {
		return nil, cmp.Or(p.err, error(kerr.InvalidRecordState))
	}
	defer p.arm()
	return begin(p.state, settings)
}

// finish stores a change and settles it.
func (p *partition) finish(c delivery.Change, must bool) error {
	if len(c) == 0 {
		return nil
	}
	p.turn.Lock()
	defer p.turn.Unlock()
	p.mu.Lock()
	closed, err := p.closed, cmp.Or(p.err, error(kerr.InvalidRecordState))
	by := coordinator.Summary{StateEpoch: p.stateEpoch, LeaderEpoch: p.epoch, Start: p.state.Start(), Done: p.state.Done()}
	p.mu.Unlock()
	if !closed {
		err = p.persist(func(ctx context.Context) error { return p.cfg.States.Write(ctx, p.key, by, c) })
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.Settle(c, err == nil || must)
	p.changed()
	p.arm()
	if err == nil || closed {
		return err
	}
	p.cfg.Log.Warn("state of a share group not stored", "group", p.key.Group, "topic", p.topic, "partition", p.key.Partition, "err", err)
	if err = forMember(err); !errors.Is(err, kerr.UnknownServerError) {
		p.end(err)
	}
	return err
}

// release begins to release what a member has acquired.
func (p *partition) release(member string) delivery.Change {
	c, _ := p.begin(func(s *delivery.Partition, with Settings) (delivery.Change, error) {
		return s.Return(member, with.Limits), nil
	})
	return c
}

// arm sets the timer to the end of the next acquisition. The caller holds mu.
func (p *partition) arm() {
	next := p.state.Deadline()
	switch {
	case p.closed || next.IsZero():
		if p.timer != nil {
			p.timer.Stop()
		}
	case p.timer == nil:
		p.timer = time.AfterFunc(time.Until(next), p.expire)
	default:
		p.timer.Reset(time.Until(next))
	}
}

// expire releases what was acquired for too long.
func (p *partition) expire() {
	p.Leader.mu.Lock()
	defer p.Leader.mu.Unlock()
	p.spawn(func() {
		_ = p.change(true, func(s *delivery.Partition, with Settings) (delivery.Change, error) {
			return s.Expire(time.Now(), with.Limits), nil
		})
	})
}
