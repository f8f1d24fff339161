package controller

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

func TestABrokerGetsReplicasAfterItsControlledShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one, two := c.start(1, 1, -1), c.start(2, 1, -1)
		c.create("first", nil, []int32{2, 1})
		two.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.WantShutdown = true })
		c.live(time.Minute, one)

		req := kmsg.NewPtrCreateTopicsRequest()
		req.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "second", NumPartitions: 1, ReplicationFactor: 2}}
		if got := send[*kmsg.CreateTopicsResponse](c, req).Topics[0]; got.ErrorCode != 0 {
			t.Errorf("error %d, want none", got.ErrorCode)
		}
	})
}
