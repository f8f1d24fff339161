package fault

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestALateSnapshotDoesNotEndAnOutageWhenItsBrokerResumes(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1_800_000_000+second, 0) }
	var o Outages
	add := func(now time.Time, node cluster.NodeStatus, p admin.Partition) {
		p.Leader = 1
		p.Replicas = []int32{1, 2}
		s := &admin.Snapshot{
			At:      now,
			Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}},
			Topics:  []*admin.Topic{{Name: "orders", MinISR: 2, Partitions: []admin.Partition{p}}},
		}
		o.Add(s, s, &cluster.Status{Nodes: []cluster.NodeStatus{node}})
	}
	add(at(0), cluster.NodeStatus{Name: "broker-2", State: cluster.Paused}, admin.Partition{ISR: []int32{1}})
	resumed := cluster.NodeStatus{Name: "broker-2", State: cluster.Serving, Since: at(20)}
	add(at(22), resumed, admin.Partition{ISR: []int32{1, 2}, ChangedAt: at(21)})
	if got := o.Total().Longest(); got != 21*time.Second {
		t.Errorf("the outage lasted %s, but the broker was in sync after 21s", got)
	}
}
