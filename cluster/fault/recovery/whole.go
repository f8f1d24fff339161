package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/host"
)

// pollEvery is the time between two looks at a cluster that is not healthy yet.
const pollEvery = 200 * time.Millisecond

// AwaitHealthy waits until all nodes serve, all replicas are in sync and no fault is open. If ctx ends first, or if the user has to restart a node,
// the error says what is missing.
func AwaitHealthy(ctx context.Context, supervisor fault.Nodes) error {
	var missing error
	for missing == nil || ctx.Err() == nil {
		status, err := supervisor.Status(ctx)
		if err != nil && missing != nil && ctx.Err() != nil {
			break
		} else if err != nil {
			return err
		}
		status.Nodes = slices.DeleteFunc(slices.Clone(status.Nodes), cluster.NodeStatus.Finished)
		for _, n := range status.Nodes {
			if fault.IsDown(n.State) || n.State == cluster.Paused {
				return fmt.Errorf("the cluster is not healthy: %s is %s", n.Name, n.State)
			}
		}
		switch now := notHealthy(ctx, status); {
		case now == nil:
			return nil
		case missing == nil || !expired(ctx): // a look that was cut short finds no broker
			missing = now
		}
		host.Wait(ctx, pollEvery)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return ctx.Err()
	}
	return fmt.Errorf("the cluster is not healthy: %w", missing)
}

// expired reports whether the time of ctx is over. A connection may notice that before ctx does.
func expired(ctx context.Context) bool {
	deadline, has := ctx.Deadline()
	return ctx.Err() != nil || has && !time.Now().Before(deadline)
}

// isHarmlessMark reports whether a healthy cluster has had the time to notice a marked fault. Its clock may never see a recovery.
func (c *Clock) isHarmlessMark() bool { return c.Marked() && time.Since(c.Fault.At) > c.Session }

// notHealthy returns why a cluster is not healthy, nil if it is.
func notHealthy(ctx context.Context, status cluster.Status) error {
	for _, n := range status.Nodes {
		if n.State != cluster.Serving {
			return fmt.Errorf("%s is %s", n.Name, n.State)
		}
	}
	s := fault.Look(ctx, status)
	if s == nil {
		return errors.New("no broker answers")
	}
	if h := health.Check(s); h.Impaired() {
		return errors.New(h.Why)
	}
	for _, c := range Clocks(&status) {
		switch {
		case c.Open() && !c.isHarmlessMark():
			return fmt.Errorf("%s: %s", c.What(), (&Record{Clock: c}).Pending(status.At).Long())
		case len(c.Stalled) > 0:
			return fmt.Errorf("%s still cannot write to %s", c.Stalled[0].By, c.Stalled[0].Of)
		}
	}
	return nil
}
