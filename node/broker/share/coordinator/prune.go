package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/kafka/log"
)

// prune deletes the states of deleted topics, and the records before the oldest snapshot of each partition. So that old
// snapshots do not hold it back, it renews them where other states have changed.
func (c *Coordinator) prune(now time.Time) {
	all, _ := c.led.All()
	partitions := map[*partition][]*item{}
	for _, it := range all {
		if c.cfg.Known(it.key.Topic, it.key.Partition) {
			partitions[it.partition] = append(partitions[it.partition], it)
			continue
		}
		c.update(it, func(*state) *log.Record { r := it.key.record(snapshotType, nil, now); return &r })
	}
	changed := map[*partition]bool{}
	for p, items := range partitions {
		updates := 0
		for _, it := range items {
			c.update(it, func(s *state) *log.Record { updates += s.updates; return nil })
		}
		if updates == 0 {
			continue
		}
		changed[p] = true
		for _, it := range items {
			c.update(it, func(s *state) *log.Record {
				if now.Sub(time.UnixMilli(s.written)) < c.cfg.Settings.PruneInterval {
					return nil
				}
				r := s.renew(it.key, now)
				return &r
			})
		}
	}
	oldest := map[*partition]int64{}
	all, _ = c.led.All() // again: a state that was created meanwhile may have an older snapshot than the renewed ones
	for _, it := range all {
		c.update(it, func(s *state) *log.Record {
			if at, known := oldest[it.partition]; !known || s.at < at {
				oldest[it.partition] = s.at
			}
			return nil
		})
	}
	for p, at := range oldest {
		if !changed[p] {
			continue
		}
		if err := c.cfg.Store.Prune(p.Ctx, p.Number, at); err != nil && p.Ctx.Err() == nil {
			c.cfg.Log.Warn("old records of share groups not deleted", "partition", p.Number, "err", err)
		}
	}
}

// update changes a state if it exists. change may modify its copy, and returns the record for it. Without a value, the record
// deletes the state.
func (c *Coordinator) update(it *item, change func(s *state) *log.Record) {
	err := c.replace(it, func(now *state, _ time.Time) (*state, *log.Record, error) {
		if now == nil {
			return nil, nil, nil
		}
		next := *now
		r := change(&next)
		if r != nil && r.Value == nil {
			return nil, r, nil
		}
		return &next, r, nil
	})
	if err != nil && !is(err, kerr.NotCoordinator) {
		c.cfg.Log.Warn("state of a share group not renewed", "state", it.key, "err", err)
	}
}
