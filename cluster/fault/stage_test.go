package fault

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/testkit/three"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// after returns a time in seconds after the fault.
func after(seconds float64) time.Time {
	return start.Add(time.Duration(seconds * float64(time.Second)))
}

// stage is a cluster before a fault.
type stage struct {
	status cluster.Status
	now    admin.Snapshot
}

func newStage() *stage {
	s := &stage{}
	s.status, s.now = three.Cluster(start)
	return s
}

// node changes the status of a node.
func (s *stage) node(name string, state cluster.State, since float64) {
	i := slices.IndexFunc(s.status.Nodes, func(n cluster.NodeStatus) bool { return n.Name == name })
	s.status.Nodes[i].State, s.status.Nodes[i].Since = state, after(since)
}

// withGroup adds two readers of the group billing.
func (s *stage) withGroup() {
	g := admin.Group{ID: "billing", State: "Stable", At: s.now.At}
	for _, name := range []string{"reader-1", "reader-2"} {
		s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{Name: name, Role: cluster.Measuring, State: cluster.Serving, Group: g.ID, Session: 45 * time.Second, PID: 11})
		g.Members = append(g.Members, admin.Member{ID: name, ClientID: name, Assigned: map[string][]int32{"orders": {0, 1}}})
	}
	s.now.Groups, s.now.GroupsAt = []admin.Group{g}, s.now.At
}
