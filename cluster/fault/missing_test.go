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
		if got := Missing(status); !slices.Equal(got, c.want) {
			t.Errorf("cut %v: %+v", c.cut, got)
		}
	}
}
