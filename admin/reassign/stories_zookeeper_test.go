package reassign_test

import (
	"slices"
	"testing"

	"kdrill/admin/reassign/model"
)

// cancelLeader lets another tool cancel a move while only its new replica on broker-4 is in sync. Then an old broker starts.
func cancelLeader(t *testing.T, c *model.Cluster, p *model.Partition) {
	t.Helper()
	c.Kill(2)
	c.Drop(2)
	reassignInModel(t, c, p, on(4, 2))
	for range 5 {
		c.Tick()
	}
	c.Kill(3)
	c.Drop(3)
	if p.Leader != 4 {
		t.Fatalf("the new replica does not lead: leader %d, ISR %v", p.Leader, p.ISR)
	}
	reassignInModel(t, c, p, nil)
	c.Start(2)
}

func reassignInModel(t *testing.T, c *model.Cluster, p *model.Partition, target []int32) {
	t.Helper()
	if err := c.Reassign(p.TopicPartition, target); err != nil {
		t.Fatal(err)
	}
}

func TestAfterItsLeaderIsCancelledAPartitionWaitsUntilThatBrokerFails(t *testing.T) {
	tell(t, model.ZooKeeper39, 4, func(s story) {
		topic := s.topic("ledger", 1, on(2, 3))
		topic.AllowsUnclean = true
		p := topic.Partitions[0]
		cancelLeader(s.t, s.cluster, p)
		if p.Leader >= 0 || !slices.Equal(p.ISR, on(4)) {
			s.t.Errorf("after the start of an old broker: leader %d, ISR %v", p.Leader, p.ISR)
		}
		s.cluster.Kill(1)
		s.cluster.Drop(1)
		if p.Leader >= 0 {
			s.t.Errorf("after the failure of another broker: leader %d, ISR %v", p.Leader, p.ISR)
		}
		s.cluster.Kill(4)
		s.cluster.Drop(4)
		if p.Leader != 2 {
			s.t.Errorf("after the failure of the cancelled leader: leader %d, ISR %v", p.Leader, p.ISR)
		}
	})
}

func TestNoMoveReturnsToADeletedReplicaInTheISR(t *testing.T) {
	tell(t, model.ZooKeeper39, 4, func(s story) {
		p := s.topic("ledger", 1, on(2, 3)).Partitions[0]
		cancelLeader(s.t, s.cluster, p)
		for _, target := range [][]int32{on(4), on(2, 4)} {
			s.ends(s.move(moveTo("ledger", 0, target...)), "^error: a deleted replica of ledger/0 on broker-4 is still in the ISR")
		}
		reassignInModel(s.t, s.cluster, p, on(4))
		if p.End > 0 {
			s.t.Errorf("the refused move would have lost nothing: leader %d, ISR %v", p.Leader, p.ISR)
		}
	})
}
