package replica

import (
	"slices"
	"time"
)

// Confirmation is a state of a partition that the controller has changed without a new leader epoch. The controllers of
// KRaft do so when the isr shrinks, and when a reassignment begins.
type Confirmation struct {
	Topic          string
	Partition      int32
	LeaderEpoch    int32
	PartitionEpoch int32
	Replicas, ISR  []int32
}

// Confirm applies changes of partitions whose leaders stay. Those that are already known, or that are older than the
// replica's leader epoch, change nothing.
func (r *Replicas) Confirm(all ...Confirmation) {
	r.roles.Lock()
	defer r.roles.Unlock()
	for _, c := range all {
		if p := r.lookup(key{Topic: c.Topic, Partition: c.Partition}); p != nil {
			p.confirm(c, time.Now())
		}
	}
}

func (p *partition) confirm(c Confirmation, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.LeaderEpoch != p.leaderEpoch || c.PartitionEpoch <= p.partitionEpoch {
		return
	}
	p.partitionEpoch = c.PartitionEpoch
	if p.lead == nil {
		return
	}
	l := p.lead
	l.confirmed = now
	l.replicas, l.isr, l.proposed, l.stalled, l.refusals = slices.Clone(c.Replicas), slices.Clone(c.ISR), nil, 0, 0
	for id := range l.followers {
		if !slices.Contains(l.replicas, id) {
			delete(l.followers, id)
		}
	}
	for _, id := range l.replicas {
		if _, known := l.followers[id]; !known && id != l.self {
			l.followers[id] = unknownFollower(slices.Contains(l.isr, id), now)
		}
	}
	p.r.log.Info("isr set by the controller", "partition", p.String(), "isr", l.isr, "replicas", l.replicas, "partitionEpoch", p.partitionEpoch)
	p.advance(now)
	p.settleAcks()
	p.notifyFeeds(false)
	wake(p.deletions)
}
