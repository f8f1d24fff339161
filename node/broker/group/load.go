package group

import (
	"fmt"
	"time"
)

// load reads the groups of a partition.
func (c *Coordinator) load(p *partition) (install func(), err error) {
	m := newMemory()
	if err := p.Replay(c.cfg.Store.Read(p.Number), m.read); err != nil {
		return nil, fmt.Errorf("load groups of __consumer_offsets/%d: %w", p.Number, err)
	}
	return func() { c.install(p, m) }, nil
}

// install creates groups from the records read.
func (c *Coordinator) install(p *partition, m *memory) {
	now := time.Now()
	for id, value := range m.groups {
		g := c.add(p, id)
		g.mu.Lock()
		if err := g.fsm.restore(value, now); err != nil {
			c.cfg.Log.Error("unreadable group metadata, the group starts from scratch", "group", id, "err", err)
		}
		if n, most := len(g.fsm.members), c.cfg.Settings.MaxSize; n > most {
			c.cfg.Log.Warn("group has more members than group.max.size, the last ones to rejoin are removed", "group", id, "members", n, "max", most)
			g.fsm.rebalance(now)
		}
		c.arm(g)
		g.mu.Unlock()
	}
	for id, modern := range m.modern {
		modern.Session, _ = c.cfg.Settings.Consumer.Times(id)
		if modern.Loaded(now); modern.Epoch == 0 {
			continue // it was deleted
		}
		g := c.add(p, id)
		g.mu.Lock()
		g.modern = modern
		c.arm(g)
		g.mu.Unlock()
	}
	for id, members := range m.shared {
		if members.Epoch > 0 && c.cfg.Shares != nil {
			c.installShared(c.add(p, id), members, now)
		}
	}
	for id, offsets := range m.commits {
		if len(offsets) > 0 {
			c.add(p, id).offsets = offsets
		}
	}
	for producerID, groups := range m.undecided {
		for id, offsets := range groups {
			c.add(p, id).undecided.put(producerID, offsets)
		}
	}
}
