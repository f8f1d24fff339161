package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
)

// processes are nodes that carry out each order immediately, except for the broken one.
type processes struct {
	nodes  []cluster.NodeStatus
	broken string
}

func (p *processes) Status(context.Context) (cluster.Status, error) {
	return cluster.Status{Nodes: slices.Clone(p.nodes)}, nil
}

func (p *processes) node(name string) *cluster.NodeStatus {
	return &p.nodes[slices.IndexFunc(p.nodes, func(n cluster.NodeStatus) bool { return n.Name == name })]
}

func (p *processes) Do(_ context.Context, node string, o cluster.Order) error {
	n, verb := p.node(node), o.Verb
	switch {
	case node == p.broken:
		return errors.New(node + " is broken")
	case verb == cluster.Resume && n.State != cluster.Paused:
		return fmt.Errorf("%s is not paused: it is %s", node, n.State)
	case verb == cluster.Resume:
		n.State = cluster.Serving
	case verb == cluster.Kill:
		n.State, n.PID = cluster.Exited, 0
	case verb == cluster.Restart:
		n.State, n.PID = cluster.Serving, n.PID+100
	}
	return nil
}

func (p *processes) Await(_ context.Context, node string, holds func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	if n := *p.node(node); holds(n) {
		return n, nil
	}
	return cluster.NodeStatus{}, errors.New(node + " did not do it")
}

func TestAllNodesOfAKillDieBeforeTheFirstIsAwaited(t *testing.T) {
	p := &processes{nodes: []cluster.NodeStatus{
		{Name: "broker-1", State: cluster.Serving, PID: 11}, {Name: "broker-2", State: cluster.Serving, PID: 12},
	}}
	var second []cluster.State
	note := func(Step) { second = append(second, p.node("broker-2").State) }
	err := cause(t.Context(), p, cluster.Order{Verb: cluster.Kill, Nodes: namesOf(p.nodes)}, note)
	if err != nil || !slices.Equal(second, []cluster.State{cluster.Exited, cluster.Exited}) {
		t.Errorf("at the two reports, broker-2 was %v: %v", second, err)
	}
}

// hanging are nodes whose supervisor freezes each at once, and responds only when filled is closed.
type hanging struct {
	processes
	frozen chan cluster.Order
	filled chan struct{}
}

func (h *hanging) Do(_ context.Context, _ string, o cluster.Order) error {
	h.frozen <- o
	<-h.filled
	return nil
}

func (h *hanging) Await(_ context.Context, node string, _ func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	return cluster.NodeStatus{Name: node, State: cluster.Paused}, nil
}

func TestAllNodesOfAHangFreezeBeforeThePortsOfTheFirstAreSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &hanging{frozen: make(chan cluster.Order, 2), filled: make(chan struct{})}
		h.nodes = []cluster.NodeStatus{{Name: "broker-2", State: cluster.Serving}, {Name: "coordinator-2", State: cluster.Serving}}
		order, result := cluster.Order{Verb: cluster.Hang, Nodes: namesOf(h.nodes), Words: []string{"host:2"}}, make(chan error)
		go func() { result <- cause(t.Context(), h, order, func(Step) {}) }()

		synctest.Wait()
		frozen := len(h.frozen)
		close(h.filled)
		if err := <-result; err != nil || frozen != 2 {
			t.Fatalf("%d of 2 nodes froze at once: %v", frozen, err)
		}
		if first, second := <-h.frozen, <-h.frozen; first.AllNodes != "host:2" || second.AllNodes != "host:2" {
			t.Errorf("the orders name %q and %q", first.AllNodes, second.AllNodes)
		}
	})
}

func TestAnOrderForSeveralNodesIsDoneToAllThatNeedIt(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name    string
		verb    cluster.Verb
		states  []cluster.State
		reports string
		err     string
	}{
		{"all need it", cluster.Resume, []cluster.State{cluster.Paused, cluster.Paused}, "broker-1 resumed (pid 11), broker-2 resumed (pid 12)", ""},
		{"the first does not", cluster.Resume, []cluster.State{cluster.Serving, cluster.Paused}, "broker-2 resumed (pid 12), broker-1 is not paused: it is serving", ""},
		{"none does", cluster.Resume, []cluster.State{cluster.Serving, cluster.Exited}, "", "broker-1 is not paused: it is serving; broker-2 is not paused: it is exited"},
		{"one fails", cluster.Kill, []cluster.State{cluster.Serving, cluster.Serving, cluster.Serving}, "broker-1 killed (pid 11), broker-2 killed (pid 12)", "broker-3 is broken"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := &processes{broken: "broker-3"}
			for i, s := range tt.states {
				p.nodes = append(p.nodes, cluster.NodeStatus{Name: fmt.Sprintf("broker-%d", i+1), State: s, PID: 11 + i})
			}
			var reports []string
			order := cluster.Order{Verb: tt.verb, Nodes: namesOf(p.nodes)}
			err := cause(t.Context(), p, order, func(s Step) { reports = append(reports, s.Text) })
			if text := fmt.Sprint(err); strings.Join(reports, ", ") != tt.reports || err == nil != (tt.err == "") || err != nil && text != tt.err {
				t.Errorf("reported %q, error %q", reports, text)
			}
		})
	}
}

// slow has a node that waits during its start.
type slow struct{ processes }

func (s *slow) Await(_ context.Context, node string, holds func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	now := *s.node(node)
	before := now
	before.State, before.Reason = cluster.Starting, "waiting for the end of its last session"
	for _, n := range []cluster.NodeStatus{before, before, now} {
		if holds(n) {
			return n, nil
		}
	}
	return before, errors.New("the wait did not end")
}

func TestRestartReportsWhatNodeWaitsFor(t *testing.T) {
	t.Parallel()
	s := &slow{processes{nodes: []cluster.NodeStatus{{Name: "broker-1", State: cluster.Exited}}}}
	var reports []string
	err := cause(t.Context(), s, cluster.Order{Verb: cluster.Restart, Nodes: []string{"broker-1"}}, func(s Step) {
		reports = append(reports, fmt.Sprint(s.Text, " ", s.Waits))
	})
	want := []string{"broker-1 is waiting for the end of its last session true", "broker-1 restarted (pid 100) false"}
	if err != nil || !slices.Equal(reports, want) {
		t.Errorf("reported %q, want %q: %v", reports, want, err)
	}
}

// Clients do not miss nodes that do not serve, and other nodes may wait for them.
func TestNodesThatAreDownAreRestartedFirst(t *testing.T) {
	t.Parallel()
	p := &processes{}
	for i, state := range []cluster.State{cluster.Serving, cluster.Exited, cluster.Serving, cluster.Exited} {
		p.nodes = append(p.nodes, cluster.NodeStatus{Name: fmt.Sprintf("coordinator-%d", i+1), Role: cluster.Coordinator, State: state, PID: 11 + i})
	}
	var order []string
	err := cause(t.Context(), p, cluster.Order{Verb: cluster.Restart, Nodes: namesOf(p.nodes)}, func(s Step) {
		if s.Done != nil {
			order = append(order, s.Done.Name)
		}
	})
	if want := []string{"coordinator-2", "coordinator-4", "coordinator-1", "coordinator-3"}; err != nil || !slices.Equal(order, want) {
		t.Errorf("%v, want %v: %v", order, want, err)
	}
}
