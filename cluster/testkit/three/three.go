// Package three describes a healthy cluster of three brokers and three ZooKeeper nodes, for tests that need no processes.
package three

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// Cluster returns its status and its snapshot just before a time. Its topic orders has three partitions.
func Cluster(at time.Time) (status cluster.Status, now admin.Snapshot) {
	now = admin.Snapshot{At: at.Add(-time.Second / 2), Mode: admin.ModeZooKeeper, Controller: 1, ControllerEpoch: 1}
	for id := range int32(3) {
		id++
		broker, coordinator := admin.NodeName(id), "coordinator-"+admin.NodeName(id)[7:]
		address := "z" + broker[7:]
		now.Brokers = append(now.Brokers, admin.Broker{ID: id, Registered: true, Epoch: int64(10 * id), Answered: at.Add(-time.Second)})
		now.Coordinators = append(now.Coordinators, admin.Coordinator{Address: address, Role: "follower", Answered: at.Add(-time.Second)})
		status.Nodes = append(status.Nodes,
			cluster.NodeStatus{Name: broker, Role: cluster.Broker, ID: int(id), State: cluster.Serving, Session: 2 * time.Second, Since: at.Add(-time.Minute)},
			cluster.NodeStatus{Name: coordinator, Role: cluster.Coordinator, ID: int(id), Address: address, State: cluster.Serving, Since: at.Add(-time.Minute)})
	}
	now.Coordinators[1].Role = "leader"
	t := &admin.Topic{Name: "orders", MinISR: 2}
	for id, replicas := range [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}} {
		t.Partitions = append(t.Partitions, admin.Partition{ID: int32(id), Leader: replicas[0], Replicas: replicas, ISR: replicas, ChangedAt: at.Add(-time.Minute)})
	}
	now.Topics = []*admin.Topic{t}
	return status, now
}
