package recovery

import (
	"context"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
)

// expiring is a supervisor whose second status arrives when the time is over.
type expiring struct {
	calls int
	end   func()
}

func (e *expiring) StatusWithSpans(context.Context) (cluster.Status, error) {
	if e.calls++; e.calls == 1 {
		return cluster.Status{Nodes: []cluster.NodeStatus{{Name: "broker-1", State: cluster.Starting}}}, nil
	}
	e.end()
	return cluster.Status{}, nil
}

// overdue is a context that reports a missed deadline when it is canceled.
type overdue struct{ context.Context }

func (o overdue) Err() error {
	if o.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

func TestTheEndOfTheTimeIsNotTheReason(t *testing.T) {
	ctx, end := context.WithTimeout(t.Context(), time.Hour)
	defer end()
	err := AwaitHealthy(overdue{ctx}, &expiring{end: end})
	if want := "the cluster is not healthy: broker-1 is starting"; err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
}

// Such a node does not start again by itself.
func TestAClusterWithANodeThatIsDownOrPausedIsNotWaitedFor(t *testing.T) {
	for _, state := range []cluster.State{cluster.Exited, cluster.Stopped, cluster.Paused} {
		synctest.Test(t, func(t *testing.T) {
			p := standing{nodes: []cluster.NodeStatus{{Name: "broker-1", State: cluster.Serving}, {Name: "broker-2", State: state}}}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			begun := time.Now()
			err := AwaitHealthy(ctx, p)
			if waited := time.Since(begun); waited > 0 || err == nil || err.Error() != "the cluster is not healthy: "+state.Of("broker-2") {
				t.Errorf("%s: %v after %v", state, err, waited)
			}
		})
	}
}

// standing is a supervisor whose nodes never change.
type standing struct {
	nodes []cluster.NodeStatus
}

func (s standing) StatusWithSpans(context.Context) (cluster.Status, error) {
	return cluster.Status{Nodes: s.nodes}, nil
}
