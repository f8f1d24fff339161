package group

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/broker/group/consumer"
)

// beat handles a heartbeat of a consumer group. Most heartbeats change nothing, and then need neither the log nor the group's turn.
func (c *Coordinator) beat(g *group, h consumer.Heartbeat) (a consumer.Answer, err error) {
	g.mu.Lock()
	if g.modern != nil {
		var changes []consumer.Change
		a, changes, err = g.modern.Heartbeat(h, c.cfg.Topics(), c.cfg.Settings.Consumer.MaxSize)
		if err == nil {
			g.modern.Session, _ = c.cfg.Settings.Consumer.Times(g.fsm.id)
			g.modern.Renew(h.Member, time.Now()) // now, because the changes may have to wait for those of other members
		}
		if err != nil || len(changes) == 0 {
			g.mu.Unlock()
			return a, err
		}
	}
	g.mu.Unlock()
	err = c.update(g, h.Epoch == 0, func(m *consumer.Group) (changes []consumer.Change, err error) {
		a, changes, err = m.Heartbeat(h, c.cfg.Topics(), c.cfg.Settings.Consumer.MaxSize)
		return changes, err
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.modern != nil && err == nil {
		g.modern.Renew(h.Member, time.Now())
	}
	return a, err
}

// update changes a consumer group: first the log, then the memory. With convert, a classic group becomes a consumer
// group if possible.
func (c *Coordinator) update(g *group, convert bool, change func(*consumer.Group) ([]consumer.Change, error)) error {
	g.turn.Lock()
	defer g.turn.Unlock()
	g.mu.Lock()
	converted, now := g.modern == nil, time.Now()
	records, err := c.modernize(g, convert, now)
	if err != nil {
		g.mu.Unlock()
		return err
	}
	changes, err := change(g.modern)
	records = append(records, encode(g.fsm.id, changes, now)...)
	g.mu.Unlock()
	if err == nil && len(changes) > 0 {
		err = c.append(g, records...)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	stored := err == nil || inLog(err)
	if stored {
		g.modern.Apply(changes, time.Now())
	}
	if converted {
		c.modernized(g, stored)
	}
	if g.fsm.state != dead {
		c.arm(g)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, kerr.MessageTooLarge), errors.Is(err, kerr.RecordListTooLarge):
		return kerr.UnknownServerError
	}
	return commitError(err)
}

// inLog reports whether records are in the log of this broker although their append failed.
func inLog(err error) bool {
	return errors.Is(err, kerr.RequestTimedOut) || errors.Is(err, kerr.NotEnoughReplicasAfterAppend)
}

// retryFence is the pause after members could not be removed.
const retryFence = time.Second

// fence removes overdue members.
func (c *Coordinator) fence(g *group) {
	err := c.update(g, false, func(m *consumer.Group) ([]consumer.Change, error) {
		late := m.Overdue(time.Now())
		if len(late) == 0 {
			return nil, nil
		}
		c.cfg.Log.Info("members removed, they were silent or did not give up partitions in time", "group", m.ID, "members", late)
		return m.Leave(late...), nil
	})
	if err == nil {
		err = c.classicize(g, false)
	}
	c.fenceAgainIfFailed(g, err)
}

func (c *Coordinator) fenceAgainIfFailed(g *group, err error) {
	if err == nil || errors.Is(err, kerr.NotCoordinator) {
		return
	}
	c.cfg.Log.Warn("members not removed", "group", g.fsm.id, "err", err)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.timer != nil && g.fsm.state != dead {
		g.timer.Reset(retryFence)
	}
}
