package e2e_test

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/shared/failover"
)

func TestTheMarginNamesItsTopicIfOthersDiffer(t *testing.T) {
	short := []admin.Partition{{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}}}
	for minISR, want := range map[int]string{1: "min ISR 2 in topic orders.", 2: "min ISR 2."} {
		topics := []*admin.Topic{{Name: "clicks", MinISR: minISR, Partitions: short}, {Name: "orders", MinISR: 2, Partitions: short}}
		got := new(failover.Story).Meaning(&admin.Snapshot{Topics: topics}, admin.Health{UnderReplicated: 2}, nil).Value
		if !strings.HasPrefix(got, "2 replicas in sync, "+want+" If one more replica fails, acks=all is refused.") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestABrokerThatOnlyReachesZooKeeperAgainCanStillLoseRecords(t *testing.T) {
	cut := admin.Event{Kind: admin.KindFault, Subject: "broker-2", New: string(cluster.Cut), At: time.Now()}
	elected := admin.Event{Kind: admin.KindLeader, Subject: "bills/1", Old: "broker-2", New: "broker-3", At: cut.At.Add(time.Second)}
	clocks := []recovery.Clock{{Fault: cut, Broker: 2, Times: recovery.Times{Returned: time.Minute}}}
	story := new(failover.Story).Next(clocks, []admin.Event{elected}, outage.History{})
	brokers := []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}
	s := &admin.Snapshot{Mode: admin.ModeZooKeeper, Controller: 1, Brokers: brokers}
	apart := s.Without(admin.Missing{ID: 2, Broker: true, Apart: true, Peer: 1, HasPeer: true})
	if got := story.Safety(apart).Name + " " + story.DescribeReturn(); got != "Records can be lost: still faulty: 0 of 0 in sync" {
		t.Errorf("during the cut: %q", got)
	}
	story.Resumed = 2 * time.Minute
	if got := story.Safety(s).Name + story.DescribeReturn(); got != "catching up: 0 of 0 in sync" {
		t.Errorf("after the repair: %q", got)
	}
}
