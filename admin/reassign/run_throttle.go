package reassign

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

func (r *run) setThrottle(ctx context.Context, batch []Reassignment) error {
	r.isThrottled = r.isThrottled || r.plan.Throttle > 0 && len(throttledReplicas(batch)) > 0 // also a failure can leave a part
	plan, err := r.throttle(ctx, batch, r.plan.Throttle)
	if err != nil {
		return err
	}
	r.withoutRate = plan.absent
	r.rate = r.plan.Throttle
	r.throttleRead = plan.values
	r.throttleAt = time.Now()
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

// keepThrottle applies a new rate of the plan, and sets the throttle again if another tool has removed or raised it.
func (r *run) keepThrottle(ctx context.Context) error {
	if r.rate != r.plan.Throttle {
		r.samples = r.samples[len(r.samples)-1:]
		return r.setThrottle(ctx, r.copies())
	}
	if !r.readThrottle(ctx) {
		return nil
	}
	lower, notice := findLowerRate(r.peekThrottleNote(r.plan.key), r.throttleRead, r.rate)
	if gap := r.throttleInForce().gap; gap != "" && lower == 0 {
		notice = gap + ", so kdrill sets it again. Another tool may have changed it."
	}
	if notice == "" {
		return nil
	}
	if notice != r.plan.Notice {
		r.send(r.Notify, notice)
	}
	err := r.plan.update(func(p *storedPlan) {
		p.Notice = notice
		if lower > 0 {
			p.Throttle = min(p.Throttle, lower)
		}
	})
	return cmp.Or(err, r.setThrottle(ctx, r.copies()))
}

// findLowerRate returns the lowest rate below a limit that has replaced a noted one. An operator who slows a move in an emergency must not
// be overruled.
func findLowerRate(noted []throttleChange, now throttleSettings, limit int64) (lowest int64, notice string) {
	slices.SortStableFunc(noted, func(a, b throttleChange) int { return compareKeys(a.throttleKey, b.throttleKey) })
	for _, change := range noted {
		value := now[change.throttleKey]
		if rate, _ := strconv.ParseInt(value, 10, 64); value != change.After && rate > 0 && rate < cmp.Or(lowest, limit) {
			lowest = rate
			const text = "Another tool set the throttle of %s to %s a second. The plan now uses that."
			notice = fmt.Sprintf(text, change.owner(), human.Bytes(rate))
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
	removal := ThrottleRemoval{OnlyNoted: true, topics: map[string]bool{}}
	for _, move := range r.plan.Moves { // a folder that cannot be written has no note
		removal.topics[move.Topic] = true
	}
	removed, err := r.RemoveThrottles(removing, removal)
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
