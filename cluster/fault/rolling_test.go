package fault

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/cluster"
)

func TestAQuorumKeepsItsMajority(t *testing.T) {
	t.Parallel()
	node := func(name string, role cluster.Role, state cluster.State, voter bool) cluster.NodeStatus {
		return cluster.NodeStatus{Name: name, Role: role, State: state, Voter: voter}
	}
	coordinators := func(states ...cluster.State) (nodes []cluster.NodeStatus) {
		nodes = append(nodes, node("broker-1", cluster.Broker, cluster.Exited, false))
		for i, s := range states {
			nodes = append(nodes, node(fmt.Sprintf("coordinator-%d", i+1), cluster.Coordinator, s, false))
		}
		return nodes
	}
	const up, down, halted = cluster.Serving, cluster.Exited, cluster.Paused
	tests := []struct {
		name  string
		nodes []cluster.NodeStatus
		take  int
		want  string
	}{
		{"all serve", coordinators(up, up, up), 1, ""},
		{"the only one", coordinators(up), 1, ""},
		{"one of three is down", coordinators(up, up, down), 1, "the quorum, 2 of 3 serve"},
		{"one of three is halted", coordinators(up, up, halted), 2, "the quorum, 2 of 3 serve"},
		{"one of five is down", coordinators(up, up, up, up, down), 1, ""},
		{"two of five are down", coordinators(up, up, up, down, down), 1, "the quorum, 3 of 5 serve"},
		{"a broker does not vote", coordinators(up, up, down), 0, ""},
		{"brokers that vote", []cluster.NodeStatus{
			node("broker-1", cluster.Broker, up, true), node("broker-2", cluster.Broker, up, true),
			node("broker-3", cluster.Broker, down, true), node("broker-4", cluster.Broker, up, false),
		}, 1, "the quorum, 2 of 3 serve"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := strings.Join(quorumNeeds(cluster.Status{Nodes: tt.nodes}, tt.nodes[tt.take]), ", "); got != tt.want {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}
