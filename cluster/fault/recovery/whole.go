package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/host"
)

// pollEvery is the time between two looks at a cluster that is not healthy yet.
const pollEvery = 200 * time.Millisecond

// Observed is the client of a supervisor.
type Observed interface {
	StatusWithSpans(context.Context) (cluster.Status, error)
}

// AwaitHealthy waits until all nodes serve, all replicas are in sync and no fault is open. If ctx ends first, or if the user has to
// restart a node, the error says what is missing.
func AwaitHealthy(ctx context.Context, supervisor Observed) error {
	var missing error
	for missing == nil || ctx.Err() == nil {
		status, err := supervisor.StatusWithSpans(ctx)
		if err != nil && missing != nil && ctx.Err() != nil {
			break
		} else if err != nil {
			return err
		}
		status.Nodes = slices.DeleteFunc(slices.Clone(status.Nodes), cluster.NodeStatus.Finished)
		for _, n := range status.Nodes {
			if fault.IsDown(n.State) || n.State == cluster.Paused {
				return fmt.Errorf("the cluster is not healthy: %s", n.State.Of(n.Name))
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

// isHarmlessMark reports whether a healthy cluster has had the time to notice a marked fault, which may never see a recovery.
func isHarmlessMark(t *failure.Target) bool {
	return impact.IsMarked(t) && time.Since(t.Event.At) > t.Session
}

// notHealthy returns why a cluster is not healthy, nil if it is.
func notHealthy(ctx context.Context, status cluster.Status) error {
	for _, n := range status.Nodes {
		if n.State != cluster.Serving {
			return errors.New(n.State.Of(n.Name))
		}
	}
	s := fault.Look(ctx, status)
	if s == nil {
		return errors.New("no broker answers")
	}
	if h := health.Check(s); h.Impaired() {
		return errors.New(h.Why)
	}

	f := Of(&status)
	for i := range f.Faults {
		if slices.ContainsFunc(f.Faults[i].Targets, func(t failure.Target) bool { return t.IsOpen() && !isHarmlessMark(&t) }) {
			return fmt.Errorf("%s: %s", impact.What(&f.Faults[i]), cmp.Or(impact.Hindrance(&f.Faults[i]), "it has not recovered yet"))
		}
	}
	for _, w := range f.Spans.In(failure.CannotWrite).Open().Waits(f.AsOf) {
		if n, _ := status.Node(w.Client); n.Role == cluster.Measuring {
			return fmt.Errorf("%s still cannot write to %s", w.Client, w.Partition)
		}
	}
	return nil
}
