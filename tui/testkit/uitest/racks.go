package uitest

import (
	"fmt"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// Racks is a cluster with five brokers in three racks. Rack b is a risk, and broker-2 leads a partition for broker-1.
func Racks() contract.Data {
	d := Healthy()
	s := d.Snapshot
	for id := int32(4); id <= 5; id++ {
		b := s.Brokers[0]
		b.ID, b.Port, b.LogBytes = id, 9091+id, int64(id)*9_000_000
		s.Brokers = append(s.Brokers, b)
		d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{Name: fmt.Sprint("broker-", id), Role: cluster.Broker, ID: int(id), State: cluster.Serving, PID: 41209 + int(id)})
	}
	for i, rack := range []string{"a", "a", "b", "b", "c"} {
		s.Brokers[i].Rack = rack
	}
	placed := func(name string, minISR int, partitions ...[]int32) *admin.Topic {
		t := Topic(name, len(partitions), 1, false)
		if t.MinISR = minISR; name != "orders" && name != "payments" {
			t.PerSecond = 0
		}
		for i, replicas := range partitions {
			p := &t.Partitions[i]
			p.Leader, p.Replicas, p.ISR = replicas[0], replicas, replicas
		}
		return t
	}
	s.Topics = []*admin.Topic{
		s.Topics[0],
		placed("audit.log", 1, []int32{1}, []int32{4}),
		placed("ledger.entries", 3, []int32{5, 2, 4}),
		placed("orders", 2, []int32{1, 3, 5}, []int32{3, 5, 2}, []int32{5, 1, 4}),
		placed("payments", 2, []int32{1, 2, 5}, []int32{2, 4, 5}, []int32{4, 5, 1}, []int32{5, 2, 3}),
		placed("sessions.state", 1, []int32{3, 4}),
	}
	s.Topics[4].Partitions[0].Leader = 2
	d.SetSnapshot(s)
	return d
}
