package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// shareAPIs returns the requests for share groups (KIP-932).
func (b *Broker) shareAPIs() map[kmsg.Key]api {
	return map[kmsg.Key]api{
		kmsg.ShareGroupHeartbeat:       {b.whileOn(onFrom(b.shareGroupHeartbeat)), guard.Typed(guardShareGroupHeartbeat)},
		kmsg.ShareGroupDescribe:        {onFrom(b.shareGroupDescribe), guard.Typed(guardShareGroupDescribe)},
		kmsg.ShareFetch:                {b.whileOn(onFrom(b.shareFetch)), guard.Typed(guardShareFetch)},
		kmsg.ShareAcknowledge:          {b.whileOn(onFrom(b.shareAcknowledge)), guard.Typed(guardShareAcknowledge)},
		kmsg.DescribeShareGroupOffsets: {on(b.Groups.DescribeShareGroupOffsets), guard.Typed(guardDescribeShareGroupOffsets)},
		kmsg.AlterShareGroupOffsets:    {b.whileOn(on(b.Groups.AlterShareGroupOffsets)), guard.Typed(guardAlterShareGroupOffsets)},
		kmsg.DeleteShareGroupOffsets:   {b.whileOn(on(b.Groups.DeleteShareGroupOffsets)), guard.Typed(guardDeleteShareGroupOffsets)},

		// Between brokers. Others get an answer without topics.
		kmsg.InitializeShareGroupState:  {on(b.ShareStates.InitializeShareGroupState), guard.ClusterEach(toActForCluster, func(*kmsg.InitializeShareGroupStateRequest, *kmsg.InitializeShareGroupStateResponse) {})},
		kmsg.ReadShareGroupState:        {on(b.ShareStates.ReadShareGroupState), guard.ClusterEach(toActForCluster, func(*kmsg.ReadShareGroupStateRequest, *kmsg.ReadShareGroupStateResponse) {})},
		kmsg.WriteShareGroupState:       {on(b.ShareStates.WriteShareGroupState), guard.ClusterEach(toActForCluster, func(*kmsg.WriteShareGroupStateRequest, *kmsg.WriteShareGroupStateResponse) {})},
		kmsg.DeleteShareGroupState:      {on(b.ShareStates.DeleteShareGroupState), guard.ClusterEach(toActForCluster, func(*kmsg.DeleteShareGroupStateRequest, *kmsg.DeleteShareGroupStateResponse) {})},
		kmsg.ReadShareGroupStateSummary: {on(b.ShareStates.ReadShareGroupStateSummary), guard.ClusterEach(toActForCluster, func(*kmsg.ReadShareGroupStateSummaryRequest, *kmsg.ReadShareGroupStateSummaryResponse) {})},
	}
}

// ShareCoordinator returns the broker that coordinates a share group's state. Its topic is created if necessary.
func (b *Broker) ShareCoordinator(ctx context.Context, key string) (id int32, err error) {
	id, _, _, err = b.coordinator(ctx, b.Settings.InterBrokerListener, shareCoordinator, key)
	return id, err
}

// ShareState answers a request to the share coordinator that this process created itself.
func (b *Broker) ShareState(ctx context.Context, r kmsg.Request) kmsg.Response {
	switch r := r.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		return b.ShareStates.InitializeShareGroupState(ctx, r)
	case *kmsg.ReadShareGroupStateRequest:
		return b.ShareStates.ReadShareGroupState(ctx, r)
	case *kmsg.WriteShareGroupStateRequest:
		return b.ShareStates.WriteShareGroupState(ctx, r)
	case *kmsg.DeleteShareGroupStateRequest:
		return b.ShareStates.DeleteShareGroupState(ctx, r)
	case *kmsg.ReadShareGroupStateSummaryRequest:
		return b.ShareStates.ReadShareGroupStateSummary(ctx, r)
	}
	return nil
}

// whileOn refuses requests while the cluster's share.version is 0.
func (b *Broker) whileOn(next handler) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response {
		if !b.SharesOn() {
			return refusal.Response[kmsg.Response](r.Body, kerr.UnsupportedVersion.Code)
		}
		return next(ctx, r)
	}
}

func (b *Broker) shareGroupHeartbeat(_ context.Context, r *wire.Request, req *kmsg.ShareGroupHeartbeatRequest) *kmsg.ShareGroupHeartbeatResponse {
	return b.Groups.ShareGroupHeartbeat(r.ClientID, "/"+r.Conn.Host(), req)
}

func guardShareGroupHeartbeat(a guard.Requester, req *kmsg.ShareGroupHeartbeatRequest, serve func() *kmsg.ShareGroupHeartbeatResponse) *kmsg.ShareGroupHeartbeatResponse {
	if !a.MayGroup(toRead, req.GroupID) {
		return refusal.Response[*kmsg.ShareGroupHeartbeatResponse](req, groupDenied)
	}
	if slices.ContainsFunc(req.SubscribedTopicNames, func(topic string) bool { return !a.MayTopic(toDescribe, topic) }) {
		return refusal.Response[*kmsg.ShareGroupHeartbeatResponse](req, topicDenied)
	}
	return serve()
}

// shareGroupDescribe includes the operations that the sender may perform on each group.
func (b *Broker) shareGroupDescribe(_ context.Context, r *wire.Request, req *kmsg.ShareGroupDescribeRequest) *kmsg.ShareGroupDescribeResponse {
	resp := b.Groups.ShareGroupDescribe(req)
	if req.IncludeAuthorizedOperations {
		a := b.requester(r)
		for i := range resp.Groups {
			if g := &resp.Groups[i]; g.ErrorCode == 0 {
				g.AuthorizedOperations = a.GroupOperations(g.GroupID)
			}
		}
	}
	return resp
}

// guardShareGroupDescribe also hides the members of a group that reads topics which the sender may not describe.
func guardShareGroupDescribe(a guard.Requester, req *kmsg.ShareGroupDescribeRequest, serve func() *kmsg.ShareGroupDescribeResponse) *kmsg.ShareGroupDescribeResponse {
	no := guard.Keep(&req.GroupIDs, func(g *string) bool { return a.MayGroup(toDescribe, *g) })
	resp := serve()
	refuse := func(id string, code int16) kmsg.ShareGroupDescribeResponseGroup {
		answer := kmsg.NewShareGroupDescribeResponseGroup()
		answer.GroupID, answer.ErrorCode = id, code
		return answer
	}
	hidden := func(topic string) bool { return !a.MayTopic(toDescribe, topic) }
	for i := range resp.Groups {
		if g := &resp.Groups[i]; slices.ContainsFunc(g.Members, func(m kmsg.ShareGroupDescribeResponseGroupMember) bool {
			return slices.ContainsFunc(m.SubscribedTopicNames, hidden)
		}) {
			*g = refuse(g.GroupID, topicDenied)
		}
	}
	for _, g := range no {
		resp.Groups = append(resp.Groups, refuse(g, groupDenied))
	}
	return resp
}

// mayRead returns the filter for the topics that a sender may read.
func (b *Broker) mayRead(r *wire.Request) func(topic string) bool {
	a := b.requester(r)
	return func(topic string) bool { return a.MayTopic(toRead, topic) }
}

// shareFetch adds the new leader to the answer if this broker no longer leads a partition.
func (b *Broker) shareFetch(ctx context.Context, r *wire.Request, req *kmsg.ShareFetchRequest) *kmsg.ShareFetchResponse {
	resp, waited := b.Shares.ShareFetch(ctx, req, b.mayRead(r))
	r.Waited = waited
	var leaders []int32
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			if p := &resp.Topics[i].Partitions[j]; p.ErrorCode == kerr.NotLeaderForPartition.Code {
				p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = b.leaderOf(resp.Topics[i].TopicID, p.Partition)
				leaders = append(leaders, p.CurrentLeader.LeaderID)
			}
		}
	}
	for id, e := range b.reached(leaders, r.Conn.Listener) {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.ShareFetchResponseNodeEndpoint{NodeID: id, Host: e.Host, Port: e.Port, Rack: b.Cache.Current().Brokers[id].Rack})
	}
	return resp
}

// leaderOf returns the leader of a partition, or -1 if it is unknown.
func (b *Broker) leaderOf(topic [16]byte, partition int32) (id, epoch int32) {
	cluster := b.Cache.Current()
	if name, ok := cluster.TopicName(topic); ok {
		if p, ok := cluster.Partition(name, partition); ok {
			return p.Leader, p.LeaderEpoch
		}
	}
	return -1, -1
}

func (b *Broker) shareAcknowledge(ctx context.Context, r *wire.Request, req *kmsg.ShareAcknowledgeRequest) *kmsg.ShareAcknowledgeResponse {
	return b.Shares.ShareAcknowledge(ctx, req, b.mayRead(r))
}

func guardShareFetch(a guard.Requester, req *kmsg.ShareFetchRequest, serve func() *kmsg.ShareFetchResponse) *kmsg.ShareFetchResponse {
	if req.GroupID != nil && !a.MayGroup(toRead, *req.GroupID) {
		return refusal.Response[*kmsg.ShareFetchResponse](req, groupDenied)
	}
	return serve()
}

func guardShareAcknowledge(a guard.Requester, req *kmsg.ShareAcknowledgeRequest, serve func() *kmsg.ShareAcknowledgeResponse) *kmsg.ShareAcknowledgeResponse {
	if req.GroupID != nil && !a.MayGroup(toRead, *req.GroupID) {
		return refusal.Response[*kmsg.ShareAcknowledgeResponse](req, groupDenied)
	}
	return serve()
}

// guardDescribeShareGroupOffsets leaves out topics that the sender may not describe.
func guardDescribeShareGroupOffsets(a guard.Requester, req *kmsg.DescribeShareGroupOffsetsRequest, serve func() *kmsg.DescribeShareGroupOffsetsResponse) *kmsg.DescribeShareGroupOffsetsResponse {
	no := guard.Keep(&req.Groups, func(g *kmsg.DescribeShareGroupOffsetsRequestGroup) bool { return a.MayGroup(toDescribe, g.GroupID) })
	resp := serve()
	for i := range resp.Groups {
		resp.Groups[i].Topics, _ = guard.Split(resp.Groups[i].Topics, func(t *kmsg.DescribeShareGroupOffsetsResponseGroupTopic) bool { return a.MayTopic(toDescribe, t.Topic) })
	}
	for _, g := range no {
		answer := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
		answer.GroupID, answer.ErrorCode = g.GroupID, groupDenied
		resp.Groups = append(resp.Groups, answer)
	}
	return resp
}

func guardAlterShareGroupOffsets(a guard.Requester, req *kmsg.AlterShareGroupOffsetsRequest, serve func() *kmsg.AlterShareGroupOffsetsResponse) *kmsg.AlterShareGroupOffsetsResponse {
	if !a.MayGroup(toRead, req.GroupID) {
		return refusal.Response[*kmsg.AlterShareGroupOffsetsResponse](req, groupDenied)
	}
	no := guard.Keep(&req.Topics, func(t *kmsg.AlterShareGroupOffsetsRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewAlterShareGroupOffsetsResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: topicDenied})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

func guardDeleteShareGroupOffsets(a guard.Requester, req *kmsg.DeleteShareGroupOffsetsRequest, serve func() *kmsg.DeleteShareGroupOffsetsResponse) *kmsg.DeleteShareGroupOffsetsResponse {
	if !a.MayGroup(toDelete, req.GroupID) {
		return refusal.Response[*kmsg.DeleteShareGroupOffsetsResponse](req, groupDenied)
	}
	no := guard.Keep(&req.Topics, func(t *kmsg.DeleteShareGroupOffsetsRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	resp := serve()
	for _, t := range no {
		resp.Topics = append(resp.Topics, kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: t.Topic, ErrorCode: topicDenied})
	}
	return resp
}
