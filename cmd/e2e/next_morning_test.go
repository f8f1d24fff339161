package e2e

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/measure"
)

func TestARebootIsNoFault(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1")
	processes := cluster.Processes(c.Status().Directory)
	began := time.Now()
	for _, signal := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGKILL} { // so that none sees the end of another
		for _, p := range processes {
			if err := p.Signal(signal); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, p := range processes {
		p.Await(t.Context())
	}

	s := c.openTerminalConsole()
	s.waitFor("Started cluster default again")
	s.waitFor("healthy")
	for _, e := range c.Events(began) {
		if e.Kind() == admin.KindFault || e.Kind() == admin.KindExit {
			t.Errorf("got %+v, want no fault", e)
		}
	}
}

func TestAMeasurementEndsAtItsLimitAndKeepsItsResult(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "1", "--coordinators", "1")
	c.Run("topic", "create", "orders")
	client, err := control.Open(c.State, cluster.DefaultName)
	if err != nil {
		t.Fatal(err)
	}
	clients := measure.ByHand{Team: measure.Team{Cluster: client, By: "console", Timeout: ample}, Limit: 10 * time.Second}
	if _, err := clients.Start(t.Context(), measure.Choice{Topic: "orders", Itself: true}); err != nil {
		t.Fatal(err)
	}
	haveEnded := func() bool {
		measures := func(n cluster.NodeStatus) bool { return n.Role == cluster.Measuring && !n.Finished() }
		return !slices.ContainsFunc(c.Status().Nodes, measures)
	}
	eventually(t, "the clients have ended", haveEnded)

	c.Run("down")
	c.Run("up", "--wait")
	if !haveEnded() {
		t.Errorf("got %+v, want no running client after a restart", c.Status().Nodes)
	}
	v, err := clients.Stop(t.Context())
	isJudged := v.Verdict == measure.Held || v.Disturbance != "" // by a busy computer
	if err != nil || !isJudged || v.Acknowledged == 0 || v.Lost > 0 {
		t.Errorf("got %v, %v; want records, and none lost", v.String(), err)
	}
}
