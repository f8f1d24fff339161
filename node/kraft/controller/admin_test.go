package controller

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/settings"
)

func (c *cluster) reassign(topic string, partition int32, replicas []int32) int16 {
	c.Helper()
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	wish := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	wish.Partition, wish.Replicas = partition, replicas
	req.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: topic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{wish}}}
	return send[*kmsg.AlterPartitionAssignmentsResponse](c, req).Topics[0].Partitions[0].ErrorCode
}

func TestAListWithACordonedBrokerIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(s *Settings) { s.Rebalance = 0 })
		c.start(1, 1, -1)
		c.start(2, 1, -1)
		three := c.start(3, 1, -1)
		cordon := func(dirs ...[16]byte) {
			three.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.CordonedLogDirs = append([][16]byte{}, dirs...) })
		}
		expect := func(what string, got, want int16) {
			if got != want {
				t.Errorf("%s: error %d, want %d", what, got, want)
			}
		}
		rejected := kerr.InvalidReplicaAssignment.Code
		c.create("orders", nil, []int32{2, 3})
		cordon(dirOf(3))
		expect("it keeps its replica", c.reassign("orders", 0, []int32{1, 3}), rejected)
		expect("another order", c.reassign("orders", 0, []int32{3, 2}), rejected)
		expect("a new topic", c.create("scans", nil, []int32{1, 3}), rejected)
		expect("it loses its replica", c.reassign("orders", 0, []int32{2, 1}), 0)
		expect("a cancellation", c.reassign("orders", 0, nil), 0)
		cordon()
		expect("after the cordon", c.reassign("orders", 0, []int32{1, 3}), 0)
	})
}

// The same steps as in the recording of Apache 4.4, on a partition with the same history.
func TestReassignments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(s *Settings) { s.Rebalance = 0 })
		for id := range int32(3) {
			c.start(id+1, 1, -1)
		}
		c.create("orders", nil, []int32{3, 1, 2})
		c.reassign("orders", 0, []int32{1, 2, 3})
		c.recent()

		c.reassign("orders", 0, []int32{1, 2})
		c.expect("fewer replicas", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1,2] Leader=1 Replicas=[1,2] Directories=[1,2]`)
		c.reassign("orders", 0, []int32{3, 1})
		c.expect("a new replica, and an old one goes", `
			PartitionChange PartitionID=0 TopicID="orders" Replicas=[3,1,2] RemovingReplicas=[2] AddingReplicas=[3] Directories=[3,1,2]`)
		list := kmsg.NewPtrListPartitionReassignmentsRequest()
		list.Topics = nil
		if moving := send[*kmsg.ListPartitionReassignmentsResponse](c, list).Topics; len(moving) != 1 || moving[0].Partitions[0].AddingReplicas[0] != 3 {
			t.Errorf("reassignments: %+v", moving)
		}
		c.alterISR("orders", 0, 1, 2, 3)
		c.expect("the new replica is in sync", `
			PartitionChange PartitionID=0 TopicID="orders" ISR=[1,3] Leader=1 Replicas=[3,1] RemovingReplicas=[] AddingReplicas=[] Directories=[3,1]`)
		if code := c.reassign("orders", 0, nil); code != kerr.NoReassignmentInProgress.Code {
			t.Errorf("nothing to cancel: %d", code)
		}
		c.reassign("orders", 0, []int32{1, 2, 3})
		c.expect("back", `
			PartitionChange PartitionID=0 TopicID="orders" Replicas=[1,2,3] AddingReplicas=[2] Directories=[1,2,3]`)
		c.reassign("orders", 0, nil)
		c.expect("cancelled", `
			PartitionChange PartitionID=0 TopicID="orders" Leader=1 Replicas=[1,3] AddingReplicas=[] Directories=[1,3]`)
		if code := c.reassign("orders", 0, []int32{1, 9}); code != kerr.InvalidReplicaAssignment.Code {
			t.Errorf("an unknown broker: %d", code)
		}
	})
}

func TestUsersAndPermissions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(s *Settings) {
			s.Values, _ = settings.NewValues(map[string]string{"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"})
		})
		c.recent()
		create := kmsg.NewPtrCreateACLsRequest()
		create.Creations = []kmsg.CreateACLsRequestCreation{{
			ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "orders", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
			Principal: "User:alice", Host: "*", Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeAllow,
		}}
		send[*kmsg.CreateACLsResponse](c, create)
		send[*kmsg.CreateACLsResponse](c, create)
		c.expect("CreateAcls, twice", `
			AccessControlEntry ID="?" ResourceType=2 ResourceName="orders" PatternType=3 Principal="User:alice" Host="*" Operation=3 PermissionType=3`)
		remove := kmsg.NewPtrDeleteACLsRequest()
		remove.Filters = []kmsg.DeleteACLsRequestFilter{{
			ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: new("orders"), ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
			Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
		}}
		if resp := send[*kmsg.DeleteACLsResponse](c, remove); len(resp.Results[0].MatchingACLs) != 1 {
			t.Errorf("%+v", resp.Results)
		}
		c.expect("DeleteAcls", `RemoveAccessControlEntry ID="?"`)

		scram := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
		scram.Upsertions = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{{Name: "alice", Mechanism: 1, Iterations: 4096, Salt: []byte("salt"), SaltedPassword: []byte("password")}}
		if resp := send[*kmsg.AlterUserSCRAMCredentialsResponse](c, scram); resp.Results[0].ErrorCode != 0 || c.Image().Credentials.Len() != 1 {
			t.Errorf("%+v", resp.Results)
		}
		scram.Upsertions, scram.Deletions = nil, []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "alice", Mechanism: 1}, {Name: "bob", Mechanism: 1}}
		if resp := send[*kmsg.AlterUserSCRAMCredentialsResponse](c, scram); resp.Results[0].ErrorCode != 0 || resp.Results[1].ErrorCode != kerr.ResourceNotFound.Code {
			t.Errorf("%+v", resp.Results)
		}
		c.recent()

		quota := kmsg.NewPtrAlterClientQuotasRequest()
		quota.Entries = []kmsg.AlterClientQuotasRequestEntry{{
			Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user", Name: new("alice")}},
			Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1048576}},
		}}
		send[*kmsg.AlterClientQuotasResponse](c, quota)
		c.expect("AlterClientQuotas", `
			ClientQuota Entity=[{"EntityType":"user","EntityName":"alice"}] Key="producer_byte_rate" Value=1048576`)
	})
}

func TestFeatures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.start(1, 1, -1)
		c.recent()
		update := func(name string, level int16, kind int8) int16 {
			req := kmsg.NewPtrUpdateFeaturesRequest()
			req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: name, MaxVersionLevel: level, UpgradeType: kind}}
			return send[*kmsg.UpdateFeaturesResponse](c, req).ErrorCode
		}
		for _, refused := range []struct {
			name  string
			level int16
			kind  int8
		}{{"share.version", 3, 1}, {"share.version", 1, 1}, {"metadata.version", 30, 2}, {"unknown", 1, 1}} {
			if code := update(refused.name, refused.level, refused.kind); code != kerr.InvalidUpdateVersion.Code {
				t.Errorf("%+v: error %d", refused, code)
			}
		}
		if code := update("share.version", 1, 2); code != 0 {
			t.Errorf("error %d", code)
		}
		if code := update(elrVersion, 0, 2) + update(elrVersion, 1, 1); code != 0 {
			t.Errorf("error %d", code)
		}
		c.expect("UpdateFeatures", `
			FeatureLevel Name="share.version" Level=1
			FeatureLevel Name="eligible.leader.replicas.version"
			FeatureLevel Name="eligible.leader.replicas.version" Level=1`)
	})
}

// A controller that was removed from the quorum blocks the upgrade of a feature until its registration is gone, too.
func TestUnregisterController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		level := func(level int16, kind int8) int16 {
			req := kmsg.NewPtrUpdateFeaturesRequest()
			req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: "share.version", MaxVersionLevel: level, UpgradeType: kind}}
			return send[*kmsg.UpdateFeaturesResponse](c, req).ErrorCode
		}
		unregister := func(id int32) int16 {
			req := kmsg.NewPtrUnregisterControllerRequest()
			req.ControllerID = id
			return send[*kmsg.UnregisterControllerResponse](c, req).ErrorCode
		}
		level(1, 2)
		old := kmsg.NewPtrControllerRegistrationRequest()
		old.ControllerID, old.Features = 101, Supported()
		for i := range old.Features {
			if f := &old.Features[i]; f.Name == "share.version" {
				f.MaxSupportedVersion = 1
			}
		}
		send[*kmsg.ControllerRegistrationResponse](c, old)
		if code := level(2, 1); code != kerr.InvalidUpdateVersion.Code {
			t.Errorf("upgrade while controller 101 is registered: error %d", code)
		}
		c.recent()
		if code := unregister(101); code != 0 {
			t.Errorf("unregister controller 101: error %d", code)
		}
		if code := level(2, 1); code != 0 {
			t.Errorf("upgrade without controller 101: error %d", code)
		}
		c.expect("unregister controller 101", `
			UnregisterController ControllerID=101
			FeatureLevel Name="share.version" Level=2`)
		for id, want := range map[int32]*kerr.Error{101: kerr.ControllerIDNotRegistered, 100: kerr.InvalidRequest} {
			if code := unregister(id); code != want.Code {
				t.Errorf("unregister controller %d: error %d, want %d", id, code, want.Code)
			}
		}
	})
}
