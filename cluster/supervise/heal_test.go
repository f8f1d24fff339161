package supervise

import (
	"fmt"
	"net"
	"slices"
	"syscall"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/testkit/need"
)

func TestHealRestoresPausedKilledAndStoppingNodes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	before := up(t, c)
	do(t, c, "broker-1", cluster.Pause)
	do(t, c, "broker-2", cluster.Stop) // may still be stopping
	do(t, c, "coordinator-1", cluster.Kill)
	do(t, c, "coordinator-2", cluster.Stop)
	if err := c.Heal(t.Context(), cluster.Request{By: "test", Nodes: []string{"broker-9"}}); err == nil {
		t.Error("an unknown node was healed")
	}
	if err := c.Heal(t.Context(), cluster.Request{By: "test"}); err != nil {
		t.Fatal(err)
	}
	now := await(t, c, "every node serves", func(s cluster.Status) bool {
		return nodeOf(s, "coordinator-1").PID != nodeOf(before, "coordinator-1").PID && // a killed node serves until its exit is noticed
			!slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.State != cluster.Serving })
	})
	for _, n := range now.Nodes {
		if same := n.PID == nodeOf(before, n.Name).PID; same != (n.Name == "broker-1") {
			t.Errorf("%s has pid %d", n.Name, n.PID)
		}
	}
}

// A paused node still gets new connections. One that hangs does not, until it resumes.
func TestANodeThatHangsAcceptsNothing(t *testing.T) {
	need.Long(t, "waiting for a timeout")
	t.Parallel()
	c := newCluster(t, nil)
	nodes := up(t, c)
	connects := func(node string) bool {
		conn, err := net.DialTimeout("tcp", nodeOf(nodes, node).Address, 500*time.Millisecond)
		if err == nil {
			conn.Close()
		}
		return err == nil
	}
	do(t, c, "broker-1", cluster.Pause)
	do(t, c, "broker-2", cluster.Hang)
	do(t, c, "coordinator-1", cluster.Hang)
	if !connects("broker-1") || connects("broker-2") || connects("coordinator-1") {
		t.Error("only the paused node must accept connections")
	}
	if fault := events(t, c, admin.KindFault); len(fault) != 3 || fault[1].Words().New != "hang" ||
		fault[1].Words().Note != "kdrill hang broker-2 --cluster trial" {
		t.Errorf("%+v", fault)
	}
	do(t, c, "broker-2", cluster.Resume)
	if err := c.Heal(t.Context(), cluster.Request{By: "test"}); err != nil {
		t.Fatal(err)
	}
	await(t, c, "both accept connections again", func(cluster.Status) bool { return connects("broker-2") && connects("coordinator-1") })
}

func TestNoNodeIsLeftHaltedWhenItsSupervisorDies(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	before := up(t, c)
	starved := nodeOf(before, "broker-1").PID
	if err := c.Do(t.Context(), "broker-1", cluster.Order{Verb: cluster.Starve, Extent: cluster.Extent{Share: 1}, By: "test"}); err != nil {
		t.Fatal(err)
	}
	expectRunning := func() { // a starved node also runs now and then, so the node must run in many checks in a row
		t.Helper()
		limit, inRow := time.After(testTimeout), 0
		for tick := time.NewTicker(11 * time.Millisecond); inRow < 20; {
			select {
			case <-tick.C:
			case <-limit:
				t.Fatal("the node is halted")
			}
			if inRow++; host.Look(starved)[starved].Halted {
				inRow = 0
			}
		}
	}
	if err := syscall.Kill(before.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	expectRunning()
	// The next supervisor continues the fault, and heals it on request.
	if n := awaitState(t, c, "broker-1", cluster.Serving); n.Share != 1 {
		t.Errorf("the fault was lost: %+v", n)
	}
	if err := c.Heal(t.Context(), cluster.Request{By: "test"}); err != nil {
		t.Fatal(err)
	}
	expectRunning()
}

func TestEachPauseOfAFollowerEndsByItself(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	up(t, c)
	order := func(verb cluster.Verb, id string, partitions ...string) error {
		return c.Do(t.Context(), "broker-2", cluster.Order{Verb: verb, Fault: id, Extent: cluster.Extent{Partitions: partitions}})
	}
	expect := func(err error, want ...string) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		await(t, c, fmt.Sprint("the pauses are ", want), func(s cluster.Status) bool {
			isOf := func(p cluster.ReplicationPause, name string) bool { return p.Partition == name }
			return slices.EqualFunc(nodeOf(s, "broker-2").PausedFollowers, want, isOf)
		})
	}

	expect(order(cluster.PauseReplication, "", "pay/0"), "pay/0")
	expect(order(cluster.PauseReplication, "", "pay/0", "pay/1"), "pay/0", "pay/1")
	expect(order(cluster.Undo, "f2"), "pay/0")
	expect(order(cluster.PauseReplication, "", "payments/0", "payments/1"), "pay/0", "payments/0", "payments/1")
	expect(order(cluster.Resume, "", "payments/1"), "pay/0", "payments/0")
	expect(c.Heal(t.Context(), cluster.Request{By: "test"}))

	var healed []string
	for _, e := range events(t, c, admin.KindHealed) {
		healed = append(healed, e.Fault)
	}
	if want := []string{"f2", "f1", "f3"}; !slices.Equal(healed, want) {
		t.Errorf("healed %v, want %v", healed, want)
	}
}
