package contract

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestAGroupDoesNotKeepUpRightAfterItsRebalance(t *testing.T) {
	kill := failure.Target{
		Event: admin.Event{Subject: "reader-1", Detail: admin.Faulted{Verb: "kill"}}, Group: "g", End: failure.End{At: time.Unix(1000, 0)},
	}
	d := Data{Snapshot: &admin.Snapshot{}}
	d.Story = d.Story.Next(failure.Failure{Faults: []failure.Fault{{Targets: []failure.Target{kill}}}}, nil)
	for after, want := range map[time.Duration]string{2 * time.Second: "rebalanced", 11 * time.Second: "keeps up"} {
		d.Now = kill.End.At.Add(after)
		g := admin.Group{ID: "g", State: "Stable", Lag: 1000, At: d.Now}
		if got := d.Progress(&g, ui.Cell{Text: "keeps up", Role: themes.Dim}).Text; got != want {
			t.Errorf("after %s: got %q, want %q", after, got, want)
		}
	}
}

func TestAPausedFollowerThatLeadsIsNoPausedFollower(t *testing.T) {
	paused := cluster.NodeStatus{Name: "broker-2", ID: 2, Role: cluster.Broker, State: cluster.Serving, PID: 7}
	paused.PausedFollowers = []cluster.ReplicationPause{{Partition: "orders/0"}}
	for leader, want := range map[int32]string{1: "1 follower paused", 2: "pause has no effect"} {
		orders := &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Leader: leader, Replicas: []int32{1, 2}}}}
		d := Data{Snapshot: &admin.Snapshot{Topics: []*admin.Topic{orders}}, Status: &cluster.Status{Nodes: []cluster.NodeStatus{paused}}}
		if got := supervised(d, paused, nil).State; got != want {
			t.Errorf("with the leader %d: got %q, want %q", leader, got, want)
		}
	}
}
