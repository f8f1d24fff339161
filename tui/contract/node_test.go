package contract

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestNodesOfAQuorumWhoseIDsBeginAt0(t *testing.T) {
	s := &admin.Snapshot{
		Mode: admin.ModeKRaft, Brokers: []admin.Broker{{ID: 1, Registered: true}},
		Coordinators: []admin.Coordinator{{ID: 0, Role: "leader"}, {ID: 1, Role: "follower"}},
	}
	nodes := Nodes(Data{Snapshot: s})
	if len(nodes) != 2 || nodes[0].Name != "broker-1" || nodes[1].Name != "controller-0" {
		t.Errorf("%+v", nodes)
	}
	status := &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "controller-0", Role: cluster.Controller, Address: "c0", State: cluster.Serving}}}
	if n := Nodes(Data{Snapshot: s, Status: status})[0]; n.Name != "controller-0" || n.Role != "leader" {
		t.Errorf("%+v", n)
	}
}
