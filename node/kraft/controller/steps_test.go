package controller

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// The records of Apache 4.4's controllers after the same steps, in the same order. Only streams.version is left out.
func TestSameRecordsAsApache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(s *Settings) { s.Rebalance = 0 })
		c.expect("a new log", `
			BeginTransaction Name="Bootstrap records"
			FeatureLevel Name="metadata.version" Level=33
			FeatureLevel Name="eligible.leader.replicas.version" Level=1
			FeatureLevel Name="group.version" Level=1
			FeatureLevel Name="share.version" Level=2
			FeatureLevel Name="transaction.version" Level=2
			Config ResourceType=4 Name="min.insync.replicas" Value="1"
			EndTransaction`)

		one, _, three := c.start(1, 1, -1), c.start(2, 1, -1), c.start(3, 1, -1)
		c.expect("three brokers start", `
			RegisterBroker BrokerID=1 BrokerEpoch=8 Fenced=true LogDirs=[1]
			BrokerRegistrationChange BrokerID=1 BrokerEpoch=8 Fenced=-1
			BrokerRegistrationChange BrokerID=1 BrokerEpoch=8 CordonedLogDirs=[]
			RegisterBroker BrokerID=2 BrokerEpoch=11 Fenced=true LogDirs=[2]
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=11 Fenced=-1
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=11 CordonedLogDirs=[]
			RegisterBroker BrokerID=3 BrokerEpoch=14 Fenced=true LogDirs=[3]
			BrokerRegistrationChange BrokerID=3 BrokerEpoch=14 Fenced=-1
			BrokerRegistrationChange BrokerID=3 BrokerEpoch=14 CordonedLogDirs=[]`)

		c.create("orders", map[string]string{"retention.ms": "3600000", "min.insync.replicas": "2"}, []int32{2, 3, 1}, []int32{3, 1, 2}, []int32{1, 2, 3})
		c.expect("CreateTopics", `
			Topic Name="orders" TopicID="orders"
			Config ResourceType=2 ResourceName="orders" Name="min.insync.replicas" Value="2"
			Config ResourceType=2 ResourceName="orders" Name="retention.ms" Value="3600000"
			ClearELR TopicName="orders"
			Partition PartitionID=0 TopicID="orders" Replicas=[2,3,1] ISR=[2,3,1] Leader=2 Directories=[2,3,1]
			Partition PartitionID=1 TopicID="orders" Replicas=[3,1,2] ISR=[3,1,2] Leader=3 Directories=[3,1,2]
			Partition PartitionID=2 TopicID="orders" Replicas=[1,2,3] ISR=[1,2,3] Leader=1 Directories=[1,2,3]`)

		ids := kmsg.NewPtrAllocateProducerIDsRequest()
		ids.BrokerID, ids.BrokerEpoch = 3, three.epoch
		send[*kmsg.AllocateProducerIDsResponse](c, ids)
		c.expect("a block of producer ids", `
			ProducerIDs BrokerID=3 BrokerEpoch=14 NextProducerID=1000`)

		c.live(20*time.Second, one, three)
		c.expect("kill -9 of broker 2", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[3,1] Leader=3
			PartitionChange PartitionID=1 TopicID="orders" ISR=[3,1]
			PartitionChange PartitionID=2 TopicID="orders" ISR=[1,3]
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=11 Fenced=1`)

		two := c.start(2, 2, -1)
		c.alterISR("orders", 0, 1, 2, 3)
		c.expect("broker 2 starts again", c.epochs(`
			RegisterBroker BrokerID=2 BrokerEpoch=# Fenced=true LogDirs=[2]
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=# Fenced=-1
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=# CordonedLogDirs=[]
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1,2,3]`, two))
		c.alterISR("orders", 1, 1, 2, 3)
		c.alterISR("orders", 2, 1, 2, 3)
		c.recent()

		elect := kmsg.NewPtrElectLeadersRequest()
		elect.Topics = nil
		send[*kmsg.ElectLeadersResponse](c, elect)
		c.expect("ElectLeaders of all partitions", `
			PartitionChange PartitionID=0 TopicID="orders" Leader=2`)

		stop := func(req *kmsg.BrokerHeartbeatRequest) { req.WantShutdown = true }
		if resp := two.beat(stop); resp.ShouldShutdown {
			t.Error("a leader may end at once")
		}
		one.beat(nil)
		if resp := two.beat(stop); resp.ShouldShutdown {
			t.Error("broker 2 may end before broker 3 knows that")
		}
		three.beat(nil)
		if resp := two.beat(stop); !resp.ShouldShutdown {
			t.Error("broker 2 may not end")
		}
		c.expect("controlled shutdown of broker 2", c.epochs(`
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=# InControlledShutdown=1
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1,3] Leader=3
			PartitionChange PartitionID=1 TopicID="orders" ISR=[1,3]
			PartitionChange PartitionID=2 TopicID="orders" ISR=[1,3]
			BrokerRegistrationChange BrokerID=2 BrokerEpoch=# Fenced=1`, two))

		eligibleLeaders(c, one)
	})
}

// eligibleLeaders stops brokers 3 and 1, and starts them again.
func eligibleLeaders(c *cluster, one *broker) {
	c.live(20*time.Second, one)
	c.expect("kill -9 of broker 3: now the ELR fills", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1] Leader=1 EligibleLeaderReplicas=[3]
			PartitionChange PartitionID=1 TopicID="orders" ISR=[1] Leader=1 EligibleLeaderReplicas=[3]
			PartitionChange PartitionID=2 TopicID="orders" ISR=[1] EligibleLeaderReplicas=[3]
			BrokerRegistrationChange BrokerID=3 BrokerEpoch=14 Fenced=1`)

	c.live(20 * time.Second)
	c.expect("kill -9 of the last broker", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[] Leader=-1 EligibleLeaderReplicas=[1,3] LastKnownELR=[1]
			PartitionChange PartitionID=1 TopicID="orders" ISR=[] Leader=-1 EligibleLeaderReplicas=[1,3] LastKnownELR=[1]
			PartitionChange PartitionID=2 TopicID="orders" ISR=[] Leader=-1 EligibleLeaderReplicas=[1,3] LastKnownELR=[1]
			BrokerRegistrationChange BrokerID=1 BrokerEpoch=8 Fenced=1`)

	three := c.start(3, 2, -1)
	c.expect("broker 3 starts alone, after an unclean stop", c.epochs(`
			PartitionChange PartitionID=0 TopicID="orders" EligibleLeaderReplicas=[1]
			PartitionChange PartitionID=1 TopicID="orders" EligibleLeaderReplicas=[1]
			PartitionChange PartitionID=2 TopicID="orders" EligibleLeaderReplicas=[1]
			RegisterBroker BrokerID=3 BrokerEpoch=# Fenced=true LogDirs=[3]
			BrokerRegistrationChange BrokerID=3 BrokerEpoch=# Fenced=-1
			BrokerRegistrationChange BrokerID=3 BrokerEpoch=# CordonedLogDirs=[]`, three))

	one = c.start(1, 2, -1)
	c.expect("the last leader starts", c.epochs(`
			PartitionChange PartitionID=0 TopicID="orders" EligibleLeaderReplicas=[]
			PartitionChange PartitionID=1 TopicID="orders" EligibleLeaderReplicas=[]
			PartitionChange PartitionID=2 TopicID="orders" EligibleLeaderReplicas=[]
			RegisterBroker BrokerID=1 BrokerEpoch=# Fenced=true LogDirs=[1]
			BrokerRegistrationChange BrokerID=1 BrokerEpoch=# Fenced=-1
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1] Leader=1 LeaderRecoveryState=1 LastKnownELR=[]
			PartitionChange PartitionID=1 TopicID="orders" ISR=[1] Leader=1 LeaderRecoveryState=1 LastKnownELR=[]
			PartitionChange PartitionID=2 TopicID="orders" ISR=[1] Leader=1 LeaderRecoveryState=1 LastKnownELR=[]
			BrokerRegistrationChange BrokerID=1 BrokerEpoch=# CordonedLogDirs=[]`, one))

	if code := c.alterISR("orders", 0, 1, 3); code != 0 {
		c.Errorf("error %d", code)
	}
	c.expect("AlterPartition after the recovery", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1,3] LeaderRecoveryState=0`)

	remove := kmsg.NewPtrDeleteTopicsRequest()
	remove.Topics = append(remove.Topics, kmsg.DeleteTopicsRequestTopic{Topic: new("orders")})
	send[*kmsg.DeleteTopicsResponse](c, remove)
	c.expect("DeleteTopics", `
			RemoveTopic TopicID="?"`)
}
