package contract

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestOnlyThePartitionsOfADeadConsumerWait(t *testing.T) {
	d := Data{Status: &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "dead", Group: "g"}, {Name: "alive", Group: "g", PID: 7}}}}
	d.Health.Level = admin.Healthy
	g := admin.Group{ID: "g", State: "Stable", Members: []admin.Member{{ID: "1", ClientID: "dead"}, {ID: "2", ClientID: "alive"}}}
	all := []admin.GroupLag{{Member: "1"}, {Member: "2"}, {Member: "2"}}
	for want, partitions := range map[string][]admin.GroupLag{"1 of 3 unread": all, "cannot read": all[:1], "has a reader": all[1:]} {
		g.Partitions = partitions
		if got := d.describeUnread(&g).Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
