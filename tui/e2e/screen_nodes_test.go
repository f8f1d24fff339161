package e2e_test

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/screens/nodes"
	"kdrill/tui/widgets/ui"
)

// The supervisor knows the nodes before the first broker has answered.
func TestMarksSurviveTheFirstSnapshot(t *testing.T) {
	s := nodes.New()
	status := &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "broker-1", Role: cluster.Broker, ID: 1}, {Name: "broker-2", Role: cluster.Broker, ID: 2}}}
	now := time.Unix(1000, 0)
	s.Update(contract.Data{Now: now, Status: status})
	mark, _ := ui.Find(s.Keys(), "space")
	mark.Press()
	mark.Press()
	s.Update(contract.Data{Now: now, Status: status, Snapshot: &admin.Snapshot{At: now}})
	if chosen := s.Chosen(); !slices.Equal(chosen, []string{"broker-1", "broker-2"}) {
		t.Errorf("%v", chosen)
	}
}
