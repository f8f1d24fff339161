package fault

import (
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestACutFromAVoterImpairsTheBrokerWhicheverIsNamedFirst(t *testing.T) {
	apart := []admin.Missing{{ID: 1, Broker: true, Apart: true}}
	roles := map[string]cluster.Role{"broker-1": cluster.Broker, "controller-101": cluster.Controller, "controller-102": cluster.Controller}
	for _, c := range []struct {
		cut  []string
		want []admin.Missing
	}{
		{[]string{"broker-1", "controller-101"}, apart},
		{[]string{"controller-101", "broker-1"}, apart},
		{[]string{"controller-101", "broker-1", "controller-102"}, nil}, // the quorum goes on without it
	} {
		status := &cluster.Status{}
		for name, role := range roles {
			node := cluster.NodeStatus{Name: name, Role: role, ID: 1, State: cluster.Serving, Hurt: name == c.cut[0]}
			status.Nodes = append(status.Nodes, node)
		}
		for _, peer := range c.cut[1:] {
			status.Links = append(status.Links, cluster.Link{From: c.cut[0], To: peer, Cut: true})
		}
		for name, want := range map[string]bool{"broker-1": c.want != nil, "controller-101": c.want == nil} {
			if n, _ := status.Node(name); (Impairment(status, n) == cutOffWord) != want {
				t.Errorf("cut %v: %s is %q", c.cut, name, Impairment(status, n))
			}
		}
		if got := Missing(status); !slices.Equal(got, c.want) {
			t.Errorf("cut %v: %+v", c.cut, got)
		}
		for i := range status.Nodes { // as in the console's step before the fault
			status.Nodes[i].Hurt = false
		}
		if got := Missing(status); got != nil {
			t.Errorf("before cut %v: %+v", c.cut, got)
		}
	}
}
