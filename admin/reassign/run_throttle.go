package reassign

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// throttleEvery is the time between two checks of the brokers' rates.
const throttleEvery = 5 * time.Second

func (r *run) setThrottle(ctx context.Context, batch []Reassignment) error {
	r.isThrottled = r.isThrottled || r.plan.Throttle > 0 && len(throttledReplicas(batch)) > 0 // also a failure can leave a part
	plan, err := r.throttle(ctx, batch, r.plan.Throttle)
	if err != nil {
		return err
	}
	r.withoutRate = plan.absent
	r.rate = r.plan.Throttle
	r.rateAt = time.Now()
	return nil
}

// requireRates returns an error if a receiver has returned since the throttle was set. The next step sets it again.
func (r *run) requireRates(batch []Reassignment) error {
	for _, id := range r.withoutRate {
		if slices.ContainsFunc(batch, func(m Reassignment) bool { return slices.Contains(m.receivers(), id) }) {
			return fmt.Errorf("%s was away when the throttle was set", admin.NodeName(id))
		}
	}
	return nil
}

// keepThrottle applies a new rate of the plan, and notices changes by other tools.
func (r *run) keepThrottle(ctx context.Context) error {
	if r.rate != r.plan.Throttle {
		r.samples = r.samples[len(r.samples)-1:]
		return r.setThrottle(ctx, r.inState(MoveCopying))
	}
	if !r.isThrottled || time.Since(r.rateAt) < throttleEvery {
		return nil
	}
	r.rateAt = time.Now()
	now := throttleSettings{}
	if _, err := r.readRates(ctx, now); err != nil {
		return nil // the move does not depend on this check
	}
	rate, notice := foreignRate(r.peekThrottleNote(r.plan.key), now)
	if notice == "" || notice == r.plan.Notice {
		return nil
	}
	r.send(r.Notify, notice)
	return r.plan.update(func(p *storedPlan) {
		p.Notice = notice
		if rate > 0 {
			p.Throttle, r.rate = rate, rate
		}
	})
}

// foreignRate returns the lowest rate that has replaced a noted one. An operator who slows a move in an emergency must not be
// overruled by its next batch.
func foreignRate(noted []throttleChange, now throttleSettings) (lowest int64, notice string) {
	slices.SortStableFunc(noted, func(a, b throttleChange) int { return int(a.Broker - b.Broker) })
	for _, change := range noted {
		value, isKnown := now[change.throttleKey]
		if !isKnown || value == change.After {
			continue
		}
		name := admin.NodeName(change.Broker)
		if rate, _ := strconv.ParseInt(value, 10, 64); rate > 0 && (lowest == 0 || rate < lowest) {
			lowest = rate
			notice = fmt.Sprintf("Another tool set the throttle of %s to %s a second. Later batches use that.", name, human.Bytes(rate))
		}
		if value == "" && notice == "" {
			notice = "Another tool removed the throttle of " + name + ". The next batch sets it again."
		}
	}
	return lowest, notice
}

func (r *run) unthrottle(ctx context.Context) error {
	if !r.isThrottled {
		return nil
	}
	removing, stop := withGrace(ctx)
	defer stop()
	removed, err := r.RemoveThrottles(removing, ThrottleRemoval{OnlyNoted: true})
	r.isThrottled = err != nil
	r.rate = 0
	r.postponed = removed.describePostponed()
	return err
}

// removeLastThrottle also restores the rates that had to stay at the end of a batch, or names them.
func (r *run) removeLastThrottle(ctx context.Context) error {
	r.postponed = ""
	r.isThrottled = r.isThrottled || len(r.peekThrottleNote(r.plan.key)) > 0 && r.plan.Throttle > 0
	err := r.unthrottle(ctx)
	r.warn(r.postponed)
	return err
}
