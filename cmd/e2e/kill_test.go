package e2e

import (
	"testing"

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
		verb  cluster.Verb
		state cluster.State
		has   func(recovery.Clock) bool
	}{
		{cluster.Kill, cluster.Exited, func(c recovery.Clock) bool { return c.Exited > 0 }},
		{cluster.Start, cluster.Serving, func(c recovery.Clock) bool { return c.Started > 0 }},
	} {
		if err := client.Do(t.Context(), "broker-1", cluster.Order{Verb: step.verb, By: "test"}); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Await(t.Context(), "broker-1", func(n cluster.NodeStatus) bool { return n.State == step.state }); err != nil {
			t.Fatal(err)
		}
		status, err := client.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if clocks := recovery.Clocks(&status); len(clocks) != 1 || !step.has(clocks[0]) {
			t.Errorf("%s: %s", step.verb, status.Faults)
		}
		if whole, err := client.StatusWithSpans(t.Context()); err != nil || len(whole.Story) == 0 || len(status.Story) > 0 {
			t.Errorf("%s: the story is %q on request, and %q otherwise: %v", step.verb, whole.Story, status.Story, err)
		}
	}
}
