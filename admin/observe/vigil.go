package observe

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// The names of these queries in observation.busy.
const (
	askMembers       = "members"
	askLeader        = "leader of the controllers"
	askRegistrations = "registrations"
)

// vigilEvery is the interval for reading the members during a vigil, and so the maximum error of their times.
const vigilEvery = 25 * time.Millisecond

// vigil determines exact times while an event is expected. Brokers do not announce changes, and reading all topics of a
// large cluster many times per second is impossible. But the list of brokers and the leader of the controllers can be
// read that often. A change of either starts a full refresh.
func (o *observation) vigil(ctx context.Context) {
	if !o.wanted().ExactTimes || o.world.announced() || o.world.bare {
		return
	}
	last := o.world.registeredIDs()
	o.start(ctx, askMembers, func(ctx context.Context, post func(func(*world))) {
		o.repeat(ctx, func() {
			resp, err := o.client.Brokers(ctx)
			at := time.Now()
			if err != nil {
				return
			}
			now := members(resp) // pass on this value, because the next reading replaces it
			if slices.Equal(now, last) {
				return
			}
			last = now
			if all, err := o.client.Metadata(ctx); err == nil {
				post(func(w *world) {
					w.brokerHistory.Glimpse(now, at)
					w.applyMetadata(all, time.Now())
				})
			}
		})
	})
	if o.world.mode != admin.ModeKRaft || o.world.quorum.isHidden {
		return
	}
	epoch, voters := o.world.quorum.controllerEpoch, o.world.voters()
	o.start(ctx, askLeader, func(ctx context.Context, post func(func(*world))) {
		o.repeat(ctx, func() {
			resp, err := quorum(ctx, o.client, voters)
			at := time.Now()
			if err != nil {
				return
			}
			if now := resp.Topics[0].Partitions[0].LeaderEpoch; now > epoch {
				epoch = now
				post(func(w *world) { w.applyQuorum(resp, at) })
			}
		})
	})
	if len(voters) > 0 { // a change that this misses is still dated by the brokers' answers
		o.start(ctx, askRegistrations, func(ctx context.Context, post func(func(*world))) {
			o.repeat(ctx, func() {
				_ = registrations(ctx, o.client, voters, func() bool { return o.wanted().ExactTimes }, func(broker int32, at time.Time) {
					post(func(w *world) { w.brokerHistory.DecidedAt[broker] = at })
				})
			})
		})
	}
}

// repeat calls look at intervals until the vigil is over.
func (o *observation) repeat(ctx context.Context, look func()) {
	again := time.NewTicker(vigilEvery)
	defer again.Stop()
	for o.wanted().ExactTimes {
		look()
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		}
	}
}

// members returns the ids of the cluster's registered brokers.
func members(resp *kmsg.MetadataResponse) []int32 {
	ids := make([]int32, 0, len(resp.Brokers))
	for _, b := range resp.Brokers {
		ids = append(ids, b.NodeID)
	}
	slices.Sort(ids)
	return ids
}

// fenced returns when the controller removed a missing broker from a partition, or zero if it did not. The controller
// removes it from all partitions at once.
func (w *world) fenced(before *admin.Partition, leader int32, isr []int32) time.Time {
	if before.Leader < 0 && len(before.ISR) == 0 { // as in every partition at its first reading
		return time.Time{}
	}

	for _, b := range w.Brokers {
		led, was := before.Leader == b.ID && leader != b.ID, slices.Contains(before.ISR, b.ID) && !slices.Contains(isr, b.ID)
		if (led || was) && !b.Registered {
			return b.GoneAt
		}
	}
	return time.Time{}
}
