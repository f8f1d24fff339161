package supervise

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/host"
	"kdrill/cluster/host/relay"

	"kdrill/cluster/testkit/hollow"
	"kdrill/internal/testkit/synctest"
)

// fakeHost simulates the processes of nodes. The goroutine that owns the nodes calls all its methods, except serves and the functions that wait for an exit.
type fakeHost struct {
	next        int
	processes   map[int]*fakeProcess
	startErrors map[string]error // by node
	notServing  sync.Map         // names of nodes that do not serve
	ignoresTERM bool             // processes ignore SIGTERM
	ignoresKILL bool             // processes ignore SIGKILL, too
	log         []string         // all calls that affect processes, in order
}

type fakeProcess struct {
	node   string
	exit   chan host.Exit
	halted bool
}

func newFakeHost() *fakeHost {
	return &fakeHost{processes: map[int]*fakeProcess{}, startErrors: map[string]error{}}
}

func (h *fakeHost) Start(p host.Plan) (host.Process, func() host.Exit, error) {
	if err := h.startErrors[p.Node]; err != nil {
		return host.Process{}, nil, err
	}
	h.next++
	started := &fakeProcess{node: p.Node, exit: make(chan host.Exit, 1)}
	h.processes[h.next] = started
	h.log = append(h.log, "start "+p.Node)
	return host.Process{PID: h.next, Identity: fmt.Sprint(h.next)}, func() host.Exit { return <-started.exit }, nil
}

func (h *fakeHost) Signal(p host.Process, sig syscall.Signal) error {
	target := h.processes[p.PID]
	if target == nil {
		return host.ErrGone
	}
	h.log = append(h.log, fmt.Sprintf("%d to %s", sig, target.node))
	switch {
	case sig == syscall.SIGKILL && !h.ignoresKILL:
		h.end(p.PID, host.Exit{Known: true, Signal: 9})
	case sig == syscall.SIGTERM && !h.ignoresTERM:
		h.end(p.PID, host.Exit{Known: true})
	case sig == syscall.SIGSTOP:
		target.halted = true
	case sig == syscall.SIGCONT:
		target.halted = false
	}
	return nil
}

func (h *fakeHost) Starve(p host.Process, share int) (func(), error) {
	name := h.processes[p.PID].node
	h.log = append(h.log, fmt.Sprintf("%s runs %d%%", name, share))
	return func() { h.log = append(h.log, name+" runs") }, nil
}

func (h *fakeHost) Limit(p host.Process, full bool) error {
	if h.processes[p.PID] == nil {
		return host.ErrGone
	}
	h.log = append(h.log, fmt.Sprintf("%s full: %t", h.processes[p.PID].node, full))
	return nil
}

func (h *fakeHost) Relay(o relay.Order) error {
	var links []string
	for _, l := range o.Links {
		links = append(links, l.From+">"+l.To)
	}
	h.log = append(h.log, strings.TrimSpace("links "+strings.Join(links, " ")))
	return nil
}

func (h *fakeHost) end(pid int, e host.Exit) {
	h.processes[pid].exit <- e
	delete(h.processes, pid)
}

func (h *fakeHost) Look(pids ...int) map[int]host.Vital {
	found := map[int]host.Vital{}
	for _, pid := range pids {
		if p := h.processes[pid]; p != nil {
			found[pid] = host.Vital{Identity: fmt.Sprint(pid), Halted: p.halted}
		}
	}
	return found
}

func (h *fakeHost) serves(ctx context.Context, n cluster.Node) error {
	host.Wait(ctx, 100*time.Millisecond)
	if _, mute := h.notServing.Load(n.Name); mute {
		return errors.New("mute")
	}
	return ctx.Err()
}

func (h *fakeHost) Reason(node string) string { return node + " has failed" }

// The session timeout and the time to stop with brisk timing.
const (
	session = 2 * time.Second
	grace   = 8 * time.Second
)

// fixture is a supervisor on a fake host, in a synctest bubble. It has no API.
type fixture struct {
	t *testing.T
	*Supervisor
	host *fakeHost
}

// withFixture runs a test with a cluster of 3 ZooKeeper nodes and 2 brokers.
func withFixture(t *testing.T, change func(*cluster.Spec, *fakeHost), test func(*fixture)) {
	stateDir := filepath.Join(t.TempDir(), "kdrill")
	spec := cluster.NewSpec("trial", 3, 2, cluster.Brisk)
	for i := range spec.Nodes {
		for j, port := range spec.Nodes[i].Ports() {
			*port = 20000 + 10*i + j
		}
	}
	fake := newFakeHost()
	if change != nil {
		change(&spec, fake)
	}
	if _, err := control.Create(t.Context(), stateDir, spec); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		b := &fixture{t: t, host: fake, Supervisor: New(Config{StateDir: stateDir, Name: "trial", Log: slog.New(slog.DiscardHandler)})}
		b.Supervisor.host, b.serves = fake, fake.serves
		if _, err := b.load(); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		go b.loop(ctx)
		test(b)
		b.must(func() error { // end the goroutines that wait
			for pid := range fake.processes {
				fake.end(pid, host.Exit{})
			}
			for _, m := range b.members {
				if m.cancel != nil {
					m.cancel()
				}
			}
			return nil
		})
		stop()
		synctest.Wait()
		b.timeline.close()
		time.Sleep(time.Hour) // virtual: every timer has run
	})
}

func (b *fixture) must(f func() error) {
	b.t.Helper()
	if b.down {
		return
	}
	if err := b.ask(context.Background(), f); err != nil && !errors.Is(err, errEnded) {
		b.t.Fatal(err)
	}
}

func (b *fixture) verb(node string, verb cluster.Verb) {
	b.t.Helper()
	b.must(func() error {
		return b.do(b.member(node), cluster.Order{Verb: verb, Nodes: []string{node}, By: "test"})
	})
}

// later advances the virtual time by d, and returns the status of a node.
func (b *fixture) later(d time.Duration, node string) cluster.NodeStatus {
	time.Sleep(d)
	synctest.Wait()
	s := b.Status()
	return nodeOf(s, node)
}

func TestBrokersWaitForAQuorum(t *testing.T) {
	change := func(_ *cluster.Spec, h *fakeHost) {
		h.notServing.Store("coordinator-1", true)
		h.notServing.Store("coordinator-2", true)
	}
	withFixture(t, change, func(b *fixture) {
		b.must(b.up)
		if n := b.later(time.Minute, "broker-1"); n.State != cluster.Waiting || n.Reason != "waiting for a quorum: only 1 of 3 ZooKeeper nodes serve" {
			t.Errorf("%+v", n)
		}
		b.host.notServing.Delete("coordinator-2")
		if n := b.later(time.Second, "broker-1"); n.State != cluster.Serving {
			t.Errorf("with a quorum it is %s", n.State)
		}
	})
}

func TestApachesBrokerLeavesItsSessionOpenWhenItFails(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		hollow.Kafka(b.t, cluster.Engines(b.stateDir))
		b.must(func() error {
			b.spec.Engines = map[cluster.Role]string{cluster.Broker: "apache-3.9.1"}
			return b.up()
		})
		b.later(time.Second, "")
		b.must(func() error {
			b.host.end(b.member("broker-1").Process.PID, host.Exit{Known: true, Status: 1})
			return nil
		})
		b.later(session/4, "")
		b.must(func() error { return b.heal(cluster.Request{}) })
		if n := b.later(session/2, "broker-1"); n.State != cluster.Waiting {
			t.Errorf("during its old session it is %s", n.State)
		}
		if n := b.later(session, "broker-1"); n.State != cluster.Serving {
			t.Errorf("after its session it is %s", n.State)
		}
	})
}

// Apache's broker exits at once if its last session is still open.
func TestAKilledJVMWaitsForTheEndOfItsSession(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		hollow.Kafka(b.t, cluster.Engines(b.stateDir))
		b.must(func() error {
			b.spec.Engines = map[cluster.Role]string{cluster.Broker: "apache-3.9.1"}
			return b.up()
		})
		b.later(time.Second, "broker-1")
		b.verb("broker-1", cluster.Kill)
		b.verb("broker-2", cluster.Stop)
		b.later(time.Second, "broker-1")
		b.verb("broker-1", cluster.Start)
		b.verb("broker-2", cluster.Start)
		if n := b.later(session-time.Second-time.Millisecond, "broker-1"); n.State != cluster.Waiting || n.Reason != "waiting for the end of its last session" {
			t.Errorf("killed: %+v", n)
		}
		s := b.Status()
		if n := nodeOf(s, "broker-2"); n.State != cluster.Serving {
			t.Errorf("a stopped broker has closed its session and need not wait: %+v", n)
		}
		if n := b.later(time.Second, "broker-1"); n.State != cluster.Serving || n.Restarts != 1 {
			t.Errorf("after its session: %+v", n)
		}
		b.verb("broker-1", cluster.Kill)
		b.later(0, "broker-1")
		b.verb("broker-1", cluster.Start)
		b.verb("broker-1", cluster.Stop)
		if n := b.later(time.Minute, "broker-1"); n.State != cluster.Stopped {
			t.Errorf("stopped while it waited: %+v", n)
		}
	})
}

func TestANodeThatKeepsFailingIsRestartedAfterGrowingDelays(t *testing.T) {
	change := func(s *cluster.Spec, h *fakeHost) {
		s.Restart = cluster.RestartOnFailure
		h.notServing.Store("coordinator-3", true)
	}
	withFixture(t, change, func(b *fixture) {
		b.must(b.up)
		var delays []time.Duration
		for range 8 {
			synctest.Wait()
			b.must(func() error {
				b.host.end(b.member("coordinator-3").Process.PID, host.Exit{Known: true, Status: 1})
				return nil
			})
			if n := b.later(0, "coordinator-3"); n.State != cluster.BackOff || n.Reason != "coordinator-3 has failed" {
				t.Fatalf("%+v", n)
			}
			from := time.Now()
			for b.later(10*time.Millisecond, "coordinator-3").State == cluster.BackOff {
			}
			delays = append(delays, time.Since(from))
		}
		want := []time.Duration{100, 100, 100, 100, 200, 400, 800, 1600}
		for i := range want {
			want[i] *= time.Millisecond
		}
		if !slices.Equal(delays, want) {
			t.Errorf("delays %v, want %v", delays, want)
		}
		if n := b.later(0, "coordinator-3"); n.Restarts != 8 {
			t.Errorf("%d restarts", n.Restarts)
		}
	})
}

func TestStopCancelsARestartThatIsDue(t *testing.T) {
	withFixture(t, func(s *cluster.Spec, _ *fakeHost) { s.Restart = cluster.RestartAlways }, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "broker-1")
		b.verb("broker-1", cluster.Kill)
		if n := b.later(0, "broker-1"); n.State != cluster.BackOff {
			t.Fatalf("%+v", n)
		}
		b.verb("broker-1", cluster.Stop)
		if n := b.later(time.Minute, "broker-1"); n.State != cluster.Stopped {
			t.Errorf("%+v", n)
		}
	})
}

// A process may exit on its own just before a request to stop or restart it.
func TestOrdersForANodeThatHasJustExited(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		b.must(b.up)
		for order, want := range map[cluster.Verb]cluster.State{cluster.Stop: cluster.Stopped, cluster.Restart: cluster.Serving} {
			b.later(time.Second, "broker-1")
			var exited *fakeProcess
			b.must(func() error {
				pid := b.member("broker-1").Process.PID
				exited = b.host.processes[pid]
				delete(b.host.processes, pid)
				return nil
			})
			b.verb("broker-1", order)
			exited.exit <- host.Exit{Known: true, Status: 1}
			if n := b.later(time.Second, "broker-1"); n.State != want {
				t.Errorf("%s: %+v", order, n)
			}
			b.must(b.up)
		}
	})
}

func TestANodeThatIgnoresSIGTERMIsKilled(t *testing.T) {
	withFixture(t, func(_ *cluster.Spec, h *fakeHost) { h.ignoresTERM = true }, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "broker-1")
		b.verb("broker-1", cluster.Stop)
		if n := b.later(grace-time.Millisecond, "broker-1"); n.State != cluster.Stopping {
			t.Errorf("before its grace is over it is %s", n.State)
		}
		if n := b.later(time.Millisecond, "broker-1"); n.State != cluster.Stopped || n.Exit != "signal 9" {
			t.Errorf("%+v", n)
		}
	})
}

func TestDownStopsBrokersBeforeCoordinators(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		b.verb("broker-2", cluster.Pause)
		b.must(func() error { b.host.log = nil; return nil })
		result := make(chan error, 1)
		b.must(func() error { b.goDown(result); return nil })
		if err := <-result; err != nil {
			t.Fatal(err)
		}
		<-b.ended
		want := []string{
			"15 to broker-1", "15 to broker-2", "18 to broker-2",
			"15 to coordinator-1", "15 to coordinator-2", "15 to coordinator-3",
		}
		// A fake process ends at once with SIGTERM, so a paused one gets no SIGCONT.
		want = slices.Delete(want, 2, 3)
		if !slices.Equal(b.host.log, want) {
			t.Errorf("%q, want %q", b.host.log, want)
		}
	})
}

func TestPurgeKillsNodesAtOnce(t *testing.T) {
	withFixture(t, func(_ *cluster.Spec, h *fakeHost) { h.ignoresTERM = true }, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		result, began := make(chan error, 1), time.Now()
		b.must(func() error { b.purging = true; b.goDown(result); return nil })
		if err := <-result; err != nil || time.Since(began) > 0 {
			t.Errorf("after %s: %v", time.Since(began), err)
		}
		<-b.ended
	})
}

func TestDownNamesProcessesThatCannotBeStopped(t *testing.T) {
	withFixture(t, func(_ *cluster.Spec, h *fakeHost) { h.ignoresTERM, h.ignoresKILL = true, true }, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		result := make(chan error, 1)
		b.must(func() error { b.goDown(result); return nil })
		err := <-result
		if want := "still running after SIGKILL: broker-1 (pid 4), broker-2 (pid 5)"; err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
		b.must(func() error { b.host.ignoresKILL = false; return nil })
		b.verb("broker-1", cluster.Kill) // the supervisor still carries out orders
		b.later(time.Second, "")
	})
}

func TestSignalsOfOtherProgramsAreDetected(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		halt := func(halted bool) {
			b.must(func() error { b.host.processes[b.member("broker-1").Process.PID].halted = halted; return nil })
		}
		halt(true)
		if n := b.later(host.PollEvery, "broker-1"); n.State != cluster.Paused {
			t.Errorf("after SIGSTOP it is %s", n.State)
		}
		halt(false)
		if n := b.later(host.PollEvery, "broker-1"); n.State != cluster.Serving {
			t.Errorf("after SIGCONT it is %s", n.State)
		}
	})
}

// A busy machine takes a moment to halt all threads of a process. Until then the process does not count as resumed.
func TestANodeIsPausedBeforeItsProcessIsHalted(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		halted := func(halted bool) {
			b.must(func() error { b.host.processes[b.member("broker-1").Process.PID].halted = halted; return nil })
		}
		b.verb("broker-1", cluster.Pause)
		halted(false)
		if n := b.later(host.PollEvery, "broker-1"); n.State != cluster.Paused {
			t.Errorf("before its process is halted it is %s", n.State)
		}
		halted(true)
		b.later(host.PollEvery, "broker-1")
		halted(false)
		if n := b.later(host.PollEvery, "broker-1"); n.State != cluster.Serving {
			t.Errorf("after SIGCONT it is %s", n.State)
		}
	})
}

func TestAFailedStartHasAReason(t *testing.T) {
	change := func(_ *cluster.Spec, h *fakeHost) {
		h.startErrors["coordinator-2"] = errors.New("no space left on device")
	}
	withFixture(t, change, func(b *fixture) {
		b.must(b.up)
		if n := b.later(time.Second, "coordinator-2"); n.State != cluster.Exited || n.Reason != "no space left on device" {
			t.Errorf("%+v", n)
		}
		if n := b.later(0, "broker-1"); n.State != cluster.Serving {
			t.Errorf("two of three coordinators are a quorum, but broker-1 is %s", n.State)
		}
	})
}

func TestFaultsHoldUntilTheyAreHealed(t *testing.T) {
	relayed := func(s *cluster.Spec, _ *fakeHost) {
		s.Nodes = append(s.Nodes, cluster.Node{Name: "relay-1", Role: cluster.Relaying, ID: 1})
	}
	withFixture(t, relayed, func(b *fixture) {
		b.must(b.up)
		b.later(time.Second, "")
		harm := func(node string, verb cluster.Verb, e cluster.Extent) {
			b.must(func() error {
				return b.do(b.member(node), cluster.Order{Verb: verb, Nodes: []string{node}, Extent: e, By: "test"})
			})
		}
		steps := []struct {
			what string
			do   func()
			want []string
		}{
			{"one link", func() { harm("broker-1", cluster.Cut, cluster.Extent{Peers: []string{"broker-2"}}) }, []string{"links broker-1>broker-2 broker-2>broker-1"}},
			{"one way", func() {
				harm("broker-2", cluster.Slow, cluster.Extent{Peers: []string{cluster.AllQuorumNodes}, OneWay: true, Delay: 1})
			}, []string{
				"links broker-1>broker-2 broker-2>broker-1 broker-2>coordinator-1 broker-2>coordinator-2 broker-2>coordinator-3",
			}},
			{"a slow node", func() { harm("broker-1", cluster.Starve, cluster.Extent{Share: 10}) }, []string{"broker-1 runs 10%"}},
			{"slower", func() { harm("broker-1", cluster.Starve, cluster.Extent{Share: 5}) }, []string{"broker-1 runs", "broker-1 runs 5%"}},
			{"a full disk", func() { harm("broker-2", cluster.Fill, cluster.Extent{}) }, []string{"broker-2 full: true"}},
			{"both apply to the next process, too", func() {
				for _, node := range []string{"broker-1", "broker-2"} {
					b.verb(node, cluster.Kill)
					b.later(time.Second, "")
				}
				b.verb("broker-1", cluster.Start)
				b.verb("broker-2", cluster.Start)
			}, []string{
				"9 to broker-1", "broker-1 runs", "9 to broker-2", "start broker-1", "broker-1 runs 5%", "start broker-2", "broker-2 full: true",
			}},
			{"one is healed", func() { b.must(func() error { return b.heal(cluster.Request{Nodes: []string{"broker-2"}}) }) }, []string{"broker-2 full: false", "links"}},
			{"all are healed", func() { b.must(func() error { return b.heal(cluster.Request{}) }) }, []string{"broker-1 runs"}},
			{"a paused relay is resumed first", func() {
				harm("broker-1", cluster.Cut, cluster.Extent{Peers: []string{"coordinator-1"}, OneWay: true})
				b.verb("relay-1", cluster.Pause)
				b.must(func() error { return b.heal(cluster.Request{}) })
			}, []string{"links broker-1>coordinator-1", "19 to relay-1", "18 to relay-1", "links"}},
		}
		for _, s := range steps {
			b.must(func() error { b.host.log = nil; return nil })
			s.do()
			b.later(time.Second, "")
			var got []string
			b.must(func() error { got = b.host.log; return nil })
			if !slices.Equal(got, s.want) {
				t.Errorf("%s: %q, want %q", s.what, got, s.want)
			}
		}
		for _, wrong := range []struct {
			node string
			verb cluster.Verb
			e    cluster.Extent
			want string
		}{
			{"coordinator-1", cluster.Cut, cluster.Extent{Peers: []string{"coordinator-2"}}, "cut coordinator-1: the link between coordinator-1 and coordinator-2 cannot be disturbed: one end must be a broker or a controller"},
			{"broker-1", cluster.Cut, cluster.Extent{Peers: []string{"broker-9"}}, `cut broker-1: cluster trial has no node "broker-9", it has relay-1, coordinator-1, coordinator-2, coordinator-3, broker-1, broker-2`},
			{"broker-1", cluster.Slow, cluster.Extent{}, "slow broker-1: add a delay, such as 100ms"},
			{"relay-1", cluster.Cut, cluster.Extent{}, "cut relay-1: relay-1 has no links that can be disturbed: only brokers, ZooKeeper nodes and controllers have"},
		} {
			var err error
			b.must(func() error {
				err = b.do(b.member(wrong.node), cluster.Order{Verb: wrong.verb, Nodes: []string{wrong.node}, Extent: wrong.e, By: "test"})
				return nil
			})
			if err == nil || err.Error() != wrong.want {
				t.Errorf("%v, want %s", err, wrong.want)
			}
		}
	})
}

// The race detector fails this test if a log is found through nodes that their owner changes meanwhile.
func TestLogsAreReadWhileClientsAreAdded(t *testing.T) {
	withFixture(t, nil, func(b *fixture) {
		var readers sync.WaitGroup
		defer readers.Wait()
		for range 3 {
			readers.Go(func() {
				for line, err := range b.Log(t.Context(), "broker-2", -1, false) {
					t.Errorf("a node that wrote nothing has the line %q, error %v", line, err)
				}
			})
			b.must(func() error {
				_, err := b.add(cluster.Request{Client: map[string]string{}, By: "test"})
				return err
			})
		}
	})
}
