package play

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// leaderOfOrders answers for a partition with the high watermark 10.
func leaderOfOrders(end int64, errorCode int16) kclient.Sender {
	return func(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
		partitions := []kmsg.ListOffsetsResponseTopicPartition{{Offset: end, ErrorCode: errorCode}}
		if req.(*kmsg.ListOffsetsRequest).ReplicaID == -1 {
			partitions[0].Offset = 10
		}
		return &kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: partitions}}}, nil
	}
}

func TestAStoppedFollowerOfAnIdlePartitionIsNoOutage(t *testing.T) {
	t.Parallel()
	stopped := []admin.Missing{{ID: 1, Broker: true}}
	for _, tt := range []struct {
		name         string
		missing      []admin.Missing
		leader       kclient.Sender
		minISR       int
		hasZooKeeper bool
		outages      int
	}{
		{"idle", stopped, leaderOfOrders(10, 0), 2, true, 0},
		{"the broker starts again", nil, leaderOfOrders(10, 0), 2, true, 0},
		{"a record waits", stopped, leaderOfOrders(11, 0), 2, true, 1},
		{"unknown offsets", stopped, leaderOfOrders(10, kerr.NotLeaderForPartition.Code), 2, true, 1},
		{"too few replicas are left", nil, leaderOfOrders(10, 0), 3, true, 1},
		{"the ISR may be unable to shrink", stopped, leaderOfOrders(10, 0), 2, false, 1},
	} {
		s := ordersOn(tt.minISR, 2, 1, 3)
		s.Mode = admin.ModeZooKeeper
		s.Watching = tt.hasZooKeeper
		s.Brokers[0].Registered = false
		s = s.Without(tt.missing...)
		idle := map[admin.TopicPartition]bool{}
		findIdle(t.Context(), tt.leader, awaitingGoneFollowers(s)[2], idle)
		s = withServingISR(s, idle)
		log := newLimitJudge(time.Second)
		log.add(s, tt.missing, time.Unix(1, 0))
		log.add(s, tt.missing, time.Unix(60, 0))
		if got := log.result(); len(got.Outages) != tt.outages || len(got.Unknown) > 0 {
			t.Errorf("%s: %+v", tt.name, got)
		}
	}
}
