package e2e

import (
	"testing"

	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault/recovery"
)

// A program that has seen the effect of a fault finds the fault in the next status.
func TestStatusIncludesFaultsBeforeTheRequest(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "1", "--coordinators", "1")
	client, err := control.Open(c.State, cluster.DefaultName)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		verb   cluster.Verb
		state  cluster.State
		isDead bool
	}{
		{cluster.Kill, cluster.Exited, true},
		{cluster.Start, cluster.Serving, false},
	} {
		if err := client.Do(t.Context(), "broker-1", cluster.Order{Verb: step.verb, By: "test"}); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Await(t.Context(), "broker-1", func(n cluster.NodeStatus) bool { return n.State == step.state }); err != nil {
			t.Fatal(err)
		}
		whole, err := client.StatusWithSpans(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		f := recovery.Of(&whole)
		if dead := f.Spans.Of("broker-1").In(failure.Dead); len(f.Faults) != 1 || len(dead) != 1 || dead[0].IsOpen() != step.isDead {
			t.Errorf("%s: %+v", step.verb, f)
		}
		if status, err := client.Status(t.Context()); err != nil || len(status.LatestFaults) != 1 || len(status.Spans) > 0 {
			t.Errorf("%s: a plain status has the faults %+v, and the spans %s: %v", step.verb, status.LatestFaults, status.Spans, err)
		}
	}
}
