package controller

import (
	"context"
	"sync/atomic"
	"time"
)

// Status has the cluster's numbers, as known to the active controller.
type Status struct {
	Topics, Partitions int // including topics that are being deleted
	Deleting           int // number of topics
	Brokers            int
	Offline            int // partitions without a live leader
	Away               int // partitions not led by their preferred leader
	Reassigning        int // number of partitions
}

// Status returns the status of the active controller. ok is false if this broker is not the controller, or if there is
// no answer before ctx ends.
func (c *Controller) Status(ctx context.Context) (Status, bool) {
	return ask(ctx, c, func(t *term) (Status, error) { return t.view.status(), nil })
}

func (v *view) status() Status {
	s := Status{Topics: len(v.topics), Brokers: len(v.brokers)}
	for _, topic := range v.topics {
		s.Partitions += len(topic.partitions)
		if topic.deletion != nil {
			s.Deleting++
			continue
		}
		for _, p := range topic.partitions {
			if len(p.adding)+len(p.removing) > 0 {
				s.Reassigning++
			}
			switch {
			case p.state == nil || v.leaderless(p):
				s.Offline++
			case len(p.replicas) > 0 && p.state.Leader != p.replicas[0]:
				s.Away++
			}
		}
	}
	return s
}

// Elections counts the elections in all terms of this broker as controller.
type Elections struct {
	Unclean int64         // leaders elected outside of the isr
	Handled int64         // how often partitions without a leader were handled
	Took    time.Duration // total time for that
}

// elections holds the counters for [Elections].
type elections struct{ unclean, count, nanos atomic.Int64 }

func (e *elections) handled(took time.Duration) {
	e.count.Add(1)
	e.nanos.Add(int64(took))
}

// Elections returns the counts so far, which never decrease.
func (c *Controller) Elections() Elections {
	return Elections{c.elections.unclean.Load(), c.elections.count.Load(), time.Duration(c.elections.nanos.Load())}
}
