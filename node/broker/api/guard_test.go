package api

import (
	"log/slog"
	"net"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
)

// Every request has a guard, or asks the rules itself, or may be asked by everybody.
func TestEveryRequestIsGuarded(t *testing.T) {
	asksItself := []kmsg.Key{
		kmsg.Fetch, kmsg.Metadata, kmsg.DeleteTopics, kmsg.DescribeCluster,
		kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken, kmsg.DescribeDelegationToken,
	}
	forEverybody := []kmsg.Key{kmsg.SASLHandshake, kmsg.ApiVersions, kmsg.SASLAuthenticate} // who one is comes before what one may
	for key, api := range new(Broker).apis() {
		other := slices.Contains(slices.Concat(asksItself, forEverybody), key)
		if guarded := api.guard != nil; guarded == other {
			t.Errorf("%s: guarded %v, otherwise %v", key.Name(), guarded, other)
		}
	}
}

// Members of consumer groups need the right to read the group, and to describe the topics that they name.
func TestConsumerGroupsNeedRights(t *testing.T) {
	a := guard.Sender(&wire.ConnInfo{Remote: &net.TCPAddr{}}, authorizer.New(authorizer.Settings{}), nil)
	heartbeat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	heartbeat.Group, heartbeat.SubscribedTopicNames = "g", []string{"orders"}
	served := false
	serve := func() *kmsg.ConsumerGroupHeartbeatResponse {
		served = true
		return kmsg.NewPtrConsumerGroupHeartbeatResponse()
	}
	if got := guardConsumerGroupHeartbeat(a, heartbeat, serve); got.ErrorCode != groupDenied || served {
		t.Errorf("heartbeat without a right: %+v", got)
	}
	describe := kmsg.NewPtrConsumerGroupDescribeRequest()
	describe.Groups = []string{"g"}
	got := guardConsumerGroupDescribe(a, describe, kmsg.NewPtrConsumerGroupDescribeResponse)
	if len(describe.Groups) != 0 || len(got.Groups) != 1 || got.Groups[0].ErrorCode != groupDenied {
		t.Errorf("describe without a right: %+v", got)
	}
	a.Rules = nil // everything is allowed, which is also the case for each topic of a member
	member := kmsg.NewConsumerGroupDescribeResponseGroupMember()
	if member.SubscribedTopics = []string{"orders"}; !mayDescribeAll(a, member) {
		t.Error("a member is hidden, though everything is allowed")
	}
	a.Rules = authorizer.New(authorizer.Settings{})
	if mayDescribeAll(a, member) {
		t.Error("a member is shown, though its topic is hidden")
	}
}

// A request that needs a right on the cluster is answered with the code of its refusal, and goes no further.
func TestWhatNeedsTheClusterIsRefused(t *testing.T) {
	lists := new(state.ACLs)
	lists.Rules.Store(authorizer.New(authorizer.Settings{})) // nothing is allowed
	b := New(Broker{ACLs: lists, Log: slog.New(slog.DiscardHandler)})
	for _, key := range []kmsg.Key{
		kmsg.LeaderAndISR, kmsg.StopReplica, kmsg.UpdateMetadata, kmsg.ControlledShutdown, kmsg.AlterPartition, kmsg.AllocateProducerIDs,
		kmsg.ElectLeaders, kmsg.AlterPartitionAssignments, kmsg.ListPartitionReassignments, kmsg.DescribeLogDirs, kmsg.UpdateFeatures,
		kmsg.DescribeACLs, kmsg.DescribeClientQuotas, kmsg.DescribeUserSCRAMCredentials,
	} {
		body := kmsg.RequestForKey(int16(key))
		body.SetVersion(body.MaxVersion())
		from := &wire.ConnInfo{Remote: &net.TCPAddr{}, Principal: "User:eve"}
		answer := b.handlers[int16(key)](t.Context(), &wire.Request{Key: int16(key), Body: body, Conn: from})
		if code := reflect.ValueOf(answer).Elem().FieldByName("ErrorCode").Int(); int16(code) != clusterDenied {
			t.Errorf("%s: code %d, want %d", key.Name(), code, clusterDenied)
		}
	}
}
