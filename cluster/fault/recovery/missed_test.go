package recovery

import (
	"context"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/testkit/synctest"
)

// attached makes targets in Docker of the nodes of a stage. Their brokers report no epochs, as in KRaft mode.
func attached(s *stage) *stage {
	undated(s)
	s.status.Attached, s.now.Watching = &cluster.Attached{}, true
	for i := range s.status.Nodes {
		s.status.Nodes[i].Docker = s.status.Nodes[i].Name
	}
	return s
}

// answer sends a snapshot in which all nodes have just answered.
func (s *stage) answer(at float64) {
	s.look(at, func() {
		for i := range s.now.Brokers {
			s.now.Brokers[i].Answered = after(at)
		}
		for i := range s.now.Coordinators {
			s.now.Coordinators[i].Answered = after(at)
		}
	})
}

func TestAFaultIsClosedIfItsEndWasNotObserved(t *testing.T) {
	for _, tt := range []struct {
		name, node string
		verb       cluster.Verb
		then       func(*stage)
		open       bool
	}{
		{"a killed broker serves", "broker-2", cluster.Kill, func(s *stage) { s.node("broker-2", cluster.Serving, 100) }, false},
		{"a paused broker serves", "broker-2", cluster.Pause, func(s *stage) { s.node("broker-2", cluster.Serving, 100) }, false},
		{"a ZooKeeper node serves, but was not asked", "coordinator-1", cluster.Pause, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 100)
			s.now.Coordinators = nil
		}, false},
		{"it is still down", "broker-2", cluster.Kill, func(*stage) {}, true},
		{"its host is unreachable", "broker-2", cluster.Pause, func(s *stage) { s.node("broker-2", cluster.Unseen, 100) }, true},
		{"it has served since before the fault", "broker-2", cluster.Stop, func(s *stage) { s.node("broker-2", cluster.Serving, -60) }, true},
		{"it serves, but is behind", "broker-2", cluster.Kill, func(s *stage) {
			s.node("broker-2", cluster.Serving, 100)
			s.look(100, func() { s.partition(0, 100, 1, 1, 3) })
		}, true},
		{"it serves, but does not answer", "broker-2", cluster.Kill, func(s *stage) {
			s.node("broker-2", cluster.Serving, 100)
			s.look(100, func() { s.now.Brokers[1].Error = "did not answer" })
		}, true},
		{"it serves, but is not registered", "broker-2", cluster.Kill, func(s *stage) {
			s.node("broker-2", cluster.Serving, 100)
			s.look(100, func() { s.now.Brokers[1].Registered = false })
		}, true},
		{"a ZooKeeper node serves with an error", "coordinator-1", cluster.Pause, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 100)
			s.look(100, func() { s.now.Coordinators[0].Error = "is not serving" })
		}, true},
		{"it serves, but no broker answers", "broker-2", cluster.Kill, func(s *stage) {
			s.node("broker-2", cluster.Serving, 100)
			s.now.Problem = "no broker answers"
		}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := attached(newStage())
			s.fault(0, tt.node, tt.verb)
			tt.then(s)
			if s.answer(101); s.recovery(tt.node) != "" {
				t.Fatalf("closed before events could arrive: %+v", s.recorded)
			}
			s.answer(105)
			s.answer(106)
			want := map[bool]string{false: ": kdrill did not observe how " + tt.node + " returned"}[tt.open]
			if got := s.recovery(tt.node); got != want || (len(s.shownClocks()) > 0) != tt.open || len(s.recorded) > 1 {
				t.Errorf("recorded %+v with %d clocks, want %q", s.recorded, len(s.clocks), want)
			}
		})
	}
}

func TestAFaultOfARemovedBrokerIsClosed(t *testing.T) {
	s := newStage()
	s.status = cluster.Status{Attached: &cluster.Attached{}}
	s.look(0, func() { s.now.Brokers = append(s.now.Brokers, admin.Broker{ID: 4, GoneAt: after(0)}) })
	for _, node := range []string{"broker-3", "broker-4", "broker-5"} { // with replicas, without, and unknown to this observer
		s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: node, New: string(cluster.Mark), By: byRecording})
	}
	if s.look(30, func() { s.now.Brokers[2].Registered = false }); len(s.recorded) > 0 {
		t.Errorf("after 30 s: %+v", s.recorded)
	}
	s.look(61, nothing)
	if all := s.shownClocks(); len(all) != 1 || all[0].Broker != 3 || !strings.Contains(s.recovery("broker-4"), "removed") {
		t.Errorf("after 61 s: %+v", s.recorded)
	}
}

func TestAnUnmeasuredRecoveryHasNoTime(t *testing.T) {
	events := []admin.Event{
		{At: after(0), Kind: admin.KindFault, Subject: "broker-2", New: string(cluster.Kill), Fault: "f1"},
		{At: after(900), Kind: admin.KindRecovered, Subject: "broker-2", Note: "nothing observed it", Fault: "f1"},
	}
	s := newStage()
	for _, e := range events {
		s.onEvent(e)
	}
	if i := s.Story().Records[0]; len(s.shownClocks()) > 0 || i.Open() || i.Abandoned != "nothing observed it" {
		t.Errorf("%d clocks, %+v", len(s.clocks), i)
	}
}

// The supervisor records the exit of such a node with the time of its fault.
func TestAZooKeeperNodeThatDiedRecovers(t *testing.T) {
	s := newStage()
	s.event(0, admin.KindFault, "coordinator-1", "", cluster.KindExit)
	s.event(0, admin.KindExit, "coordinator-1", "", "signal 9")
	s.node("coordinator-1", cluster.Serving, 4)
	s.answer(5)
	const want = "4.0 s: all 3 partitions stayed writable; running again after 4.0 s"
	if got := s.recovery("coordinator-1"); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// expiring is a supervisor whose second status arrives when the time is over.
type expiring struct {
	fault.Nodes
	calls int
	end   func()
}

func (e *expiring) Status(context.Context) (cluster.Status, error) {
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
func TestAClusterWithANodeThatIsDownOrStandsStillIsNotWaitedFor(t *testing.T) {
	for _, state := range []cluster.State{cluster.Exited, cluster.Stopped, cluster.Paused} {
		synctest.Test(t, func(t *testing.T) {
			p := standing{nodes: []cluster.NodeStatus{{Name: "broker-1", State: cluster.Serving}, {Name: "broker-2", State: state}}}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			begun := time.Now()
			err := AwaitHealthy(ctx, p)
			if waited := time.Since(begun); waited > 0 || err == nil || err.Error() != "the cluster is not healthy: broker-2 is "+string(state) {
				t.Errorf("%s: %v after %v", state, err, waited)
			}
		})
	}
}

// standing is a supervisor whose nodes never change.
type standing struct {
	fault.Nodes
	nodes []cluster.NodeStatus
}

func (s standing) Status(context.Context) (cluster.Status, error) {
	return cluster.Status{Nodes: s.nodes}, nil
}
