package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// shareAPIs returns the requests for share groups (KIP-932).
func (b *Broker) shareAPIs() map[kmsg.Key]api {
	return map[kmsg.Key]api{
		kmsg.ShareGroupHeartbeat:       {b.whileOn(onFrom(b.shareGroupHeartbeat)), guarded(guardShareGroupHeartbeat)},
		kmsg.ShareGroupDescribe:        {onFrom(b.shareGroupDescribe), guarded(guardShareGroupDescribe)},
		kmsg.ShareFetch:                {b.whileOn(onFrom(b.shareFetch)), guarded(guardShareFetch)},
		kmsg.ShareAcknowledge:          {b.whileOn(onFrom(b.shareAcknowledge)), guarded(guardShareAcknowledge)},
		kmsg.DescribeShareGroupOffsets: {on(b.Groups.DescribeShareGroupOffsets), guarded(guardDescribeShareGroupOffsets)},
		kmsg.AlterShareGroupOffsets:    {b.whileOn(on(b.Groups.AlterShareGroupOffsets)), guarded(guardAlterShareGroupOffsets)},
		kmsg.DeleteShareGroupOffsets:   {b.whileOn(on(b.Groups.DeleteShareGroupOffsets)), guarded(guardDeleteShareGroupOffsets)},

		// Between brokers. Others get an answer without topics.
		kmsg.InitializeShareGroupState:  {on(b.ShareStates.InitializeShareGroupState), forClusterEach(toActForCluster, func(*kmsg.InitializeShareGroupStateRequest, *kmsg.InitializeShareGroupStateResponse) {})},
		kmsg.ReadShareGroupState:        {on(b.ShareStates.ReadShareGroupState), forClusterEach(toActForCluster, func(*kmsg.ReadShareGroupStateRequest, *kmsg.ReadShareGroupStateResponse) {})},
		kmsg.WriteShareGroupState:       {on(b.ShareStates.WriteShareGroupState), forClusterEach(toActForCluster, func(*kmsg.WriteShareGroupStateRequest, *kmsg.WriteShareGroupStateResponse) {})},
		kmsg.DeleteShareGroupState:      {on(b.ShareStates.DeleteShareGroupState), forClusterEach(toActForCluster, func(*kmsg.DeleteShareGroupStateRequest, *kmsg.DeleteShareGroupStateResponse) {})},
		kmsg.ReadShareGroupStateSummary: {on(b.ShareStates.ReadShareGroupStateSummary), forClusterEach(toActForCluster, func(*kmsg.ReadShareGroupStateSummaryRequest, *kmsg.ReadShareGroupStateSummaryResponse) {})},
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
			return denied[kmsg.Response](r.Body, kerr.UnsupportedVersion.Code)
		}
		return next(ctx, r)
	}
}

func (b *Broker) shareGroupHeartbeat(_ context.Context, r *wire.Request, req *kmsg.ShareGroupHeartbeatRequest) *kmsg.ShareGroupHeartbeatResponse {
	return b.Groups.ShareGroupHeartbeat(r.ClientID, "/"+r.Conn.Host(), req)
}

func guardShareGroupHeartbeat(a requester, req *kmsg.ShareGroupHeartbeatRequest, serve func() *kmsg.ShareGroupHeartbeatResponse) *kmsg.ShareGroupHeartbeatResponse {
	if !a.mayGroup(toRead, req.GroupID) {
		return denied[*kmsg.ShareGroupHeartbeatResponse](req, groupDenied)
	}
	if slices.ContainsFunc(req.SubscribedTopicNames, func(topic string) bool { return !a.mayTopic(toDescribe, topic) }) {
		return denied[*kmsg.ShareGroupHeartbeatResponse](req, topicDenied)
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
				g.AuthorizedOperations = a.groupOperations(g.GroupID)
			}
		}
	}
	return resp
}

// guardShareGroupDescribe also hides the members of a group that reads topics which the sender may not describe.
func guardShareGroupDescribe(a requester, req *kmsg.ShareGroupDescribeRequest, serve func() *kmsg.ShareGroupDescribeResponse) *kmsg.ShareGroupDescribeResponse {
	yes, no := split(req.GroupIDs, func(g *string) bool { return a.mayGroup(toDescribe, *g) })
	req.GroupIDs = yes
	resp := serve()
	refuse := func(id string, code int16) kmsg.ShareGroupDescribeResponseGroup {
		answer := kmsg.NewShareGroupDescribeResponseGroup()
		answer.GroupID, answer.ErrorCode = id, code
		return answer
	}
	hidden := func(topic string) bool { return !a.mayTopic(toDescribe, topic) }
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
	return func(topic string) bool { return a.mayTopic(toRead, topic) }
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

func guardShareFetch(a requester, req *kmsg.ShareFetchRequest, serve func() *kmsg.ShareFetchResponse) *kmsg.ShareFetchResponse {
	if req.GroupID != nil && !a.mayGroup(toRead, *req.GroupID) {
		return denied[*kmsg.ShareFetchResponse](req, groupDenied)
	}
	return serve()
}

func guardShareAcknowledge(a requester, req *kmsg.ShareAcknowledgeRequest, serve func() *kmsg.ShareAcknowledgeResponse) *kmsg.ShareAcknowledgeResponse {
	if req.GroupID != nil && !a.mayGroup(toRead, *req.GroupID) {
		return denied[*kmsg.ShareAcknowledgeResponse](req, groupDenied)
	}
	return serve()
}

// guardDescribeShareGroupOffsets leaves out topics that the sender may not describe.
func guardDescribeShareGroupOffsets(a requester, req *kmsg.DescribeShareGroupOffsetsRequest, serve func() *kmsg.DescribeShareGroupOffsetsResponse) *kmsg.DescribeShareGroupOffsetsResponse {
	yes, no := split(req.Groups, func(g *kmsg.DescribeShareGroupOffsetsRequestGroup) bool { return a.mayGroup(toDescribe, g.GroupID) })
	req.Groups = yes
	resp := serve()
	for i := range resp.Groups {
		resp.Groups[i].Topics, _ = split(resp.Groups[i].Topics, func(t *kmsg.DescribeShareGroupOffsetsResponseGroupTopic) bool { return a.mayTopic(toDescribe, t.Topic) })
	}
	for _, g := range no {
		answer := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
		answer.GroupID, answer.ErrorCode = g.GroupID, groupDenied
		resp.Groups = append(resp.Groups, answer)
	}
	return resp
}

func guardAlterShareGroupOffsets(a requester, req *kmsg.AlterShareGroupOffsetsRequest, serve func() *kmsg.AlterShareGroupOffsetsResponse) *kmsg.AlterShareGroupOffsetsResponse {
	if !a.mayGroup(toRead, req.GroupID) {
		return denied[*kmsg.AlterShareGroupOffsetsResponse](req, groupDenied)
	}
	yes, no := split(req.Topics, func(t *kmsg.AlterShareGroupOffsetsRequestTopic) bool { return a.mayTopic(toRead, t.Topic) })
	req.Topics = yes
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

func guardDeleteShareGroupOffsets(a requester, req *kmsg.DeleteShareGroupOffsetsRequest, serve func() *kmsg.DeleteShareGroupOffsetsResponse) *kmsg.DeleteShareGroupOffsetsResponse {
	if !a.mayGroup(toDelete, req.GroupID) {
		return denied[*kmsg.DeleteShareGroupOffsetsResponse](req, groupDenied)
	}
	yes, no := split(req.Topics, func(t *kmsg.DeleteShareGroupOffsetsRequestTopic) bool { return a.mayTopic(toRead, t.Topic) })
	req.Topics = yes
	resp := serve()
	for _, t := range no {
		resp.Topics = append(resp.Topics, kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: t.Topic, ErrorCode: topicDenied})
	}
	return resp
}
