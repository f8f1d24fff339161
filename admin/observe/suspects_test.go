package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// No high watermark is read here, so only the comparisons show that the follower stopped while it was in the ISR.
func TestADroppedFollowerStaysStuckUntilItFetches(t *testing.T) {
	start := time.Now()
	at := admin.TopicPartition{Topic: "orders"}
	sets := []replicaSet{{TopicPartition: at, leader: 1, replicas: []int32{1, 2}}}
	w := newWorld(kclient.Config{})
	for _, step := range []struct {
		after    time.Duration
		isr      []int32
		follower int64
		isStuck  bool
	}{
		{0, []int32{1, 2}, 10, false},
		{3 * time.Second, []int32{1, 2}, 10, true},
		{6 * time.Second, []int32{1}, 10, true},
		{9 * time.Second, []int32{1}, 15, false},
		{12 * time.Second, []int32{1}, 15, false}, // outside of the ISR, it delays no writes
	} {
		w.change(at.Topic, 0, func(p *admin.Partition) {
			*p = admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: step.isr, End: 10}
		})
		w.noteComparisons(sets, logEnds{1: {at: 20}, 2: {at: step.follower}}, start.Add(step.after))
		if got := w.partitionHistory.Comparisons.Of(at, 1).IsStuck(2); got != step.isStuck {
			t.Errorf("after %s: stuck is %v, want %v", step.after, got, step.isStuck)
		}
	}
}
