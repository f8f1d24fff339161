package fault

import (
	"context"
	"errors"
	"strings"
	"testing"

	"kdrill/cluster"
)

// ending has nodes that exit while they are healed.
type ending struct{ processes }

func (e *ending) Heal(context.Context, cluster.Request) error {
	for i := range e.nodes {
		e.nodes[i].State, e.nodes[i].Exit, e.nodes[i].Since = cluster.Exited, "status 1", after(1)
	}
	return nil
}

func TestNodesThatExitWhileTheyAreHealed(t *testing.T) {
	t.Parallel()
	node := func(role cluster.Role, state cluster.State) cluster.NodeStatus {
		return cluster.NodeStatus{Name: string(role) + "-" + string(state), Role: role, State: state, Since: after(0)}
	}
	tests := []struct {
		name               string
		nodes              []cluster.NodeStatus
		fails, onlyClients bool
	}{
		{"a running client", []cluster.NodeStatus{node(cluster.Measuring, cluster.Serving)}, false, false},
		{"a paused client", []cluster.NodeStatus{node(cluster.Measuring, cluster.Paused)}, false, false},
		{"a restarted client", []cluster.NodeStatus{node(cluster.Measuring, cluster.Exited)}, true, true},
		{"a running broker", []cluster.NodeStatus{node(cluster.Broker, cluster.Serving)}, true, false},
		{"a restarted client and a broker", []cluster.NodeStatus{node(cluster.Measuring, cluster.Exited), node(cluster.Broker, cluster.Exited)}, true, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			paused, reported := tt.nodes[0].State == cluster.Paused, ""
			err := healAll(t.Context(), &ending{processes{nodes: tt.nodes}}, "test", func(s Step) { reported += s.Text })
			if paused != (reported != "") || paused && !strings.HasSuffix(reported, " resumed, and then ended with status 1") {
				t.Errorf("reported %q", reported)
			}
			if _, onlyClients := errors.AsType[ClientsEnded](err); err != nil != tt.fails || onlyClients != tt.onlyClients {
				t.Errorf("error %v; only clients have ended: %v", err, onlyClients)
			}
		})
	}
}

// dying is a supervisor that ends while its nodes start.
type dying struct{ ending }

func (*dying) Await(context.Context, string, func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	return cluster.NodeStatus{}, errors.New("the supervisor ended")
}

func TestHealReportsTheEndOfTheSupervisor(t *testing.T) {
	t.Parallel()
	nodes := []cluster.NodeStatus{{Name: "broker-1", Role: cluster.Broker, State: cluster.Exited}}
	err := healFaults(t.Context(), &dying{ending{processes{nodes: nodes}}}, "test", func(Step) {})
	if err == nil || err.Error() != "the supervisor ended" {
		t.Errorf("got %v, want the end of the supervisor", err)
	}
}
