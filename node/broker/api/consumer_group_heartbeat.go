package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// consumerGroupHeartbeat serves ConsumerGroupHeartbeat, versions 0 to 1. A regular expression matches only the topics that
// the sender may describe.
func (b *Broker) consumerGroupHeartbeat(_ context.Context, r *wire.Request, req *kmsg.ConsumerGroupHeartbeatRequest) *kmsg.ConsumerGroupHeartbeatResponse {
	a := b.requester(r).WithoutLog()
	return b.Groups.ConsumerGroupHeartbeat(r.ClientID, "/"+r.Conn.Host(), req, func(topic string) bool { return a.MayTopic(toDescribe, topic) })
}

func guardConsumerGroupHeartbeat(a guard.Requester, req *kmsg.ConsumerGroupHeartbeatRequest, serve func() *kmsg.ConsumerGroupHeartbeatResponse) *kmsg.ConsumerGroupHeartbeatResponse {
	if !a.MayGroup(toRead, req.Group) {
		return refusal.Response[*kmsg.ConsumerGroupHeartbeatResponse](req, groupDenied)
	}
	if slices.ContainsFunc(req.SubscribedTopicNames, func(topic string) bool { return !a.MayTopic(toDescribe, topic) }) {
		return refusal.Response[*kmsg.ConsumerGroupHeartbeatResponse](req, topicDenied)
	}
	return serve()
}

// consumerGroupDescribe serves ConsumerGroupDescribe, versions 0 to 1, including the operations that the sender may
// perform on each group.
func (b *Broker) consumerGroupDescribe(_ context.Context, r *wire.Request, req *kmsg.ConsumerGroupDescribeRequest) *kmsg.ConsumerGroupDescribeResponse {
	resp := b.Groups.ConsumerGroupDescribe(req)
	if req.IncludeAuthorizedOperations {
		a := b.requester(r)
		for i := range resp.Groups {
			if g := &resp.Groups[i]; g.ErrorCode == 0 {
				g.AuthorizedOperations = a.GroupOperations(g.Group)
			}
		}
	}
	return resp
}

// guardConsumerGroupDescribe also hides the members of a group that reads topics which the sender may not describe.
func guardConsumerGroupDescribe(a guard.Requester, req *kmsg.ConsumerGroupDescribeRequest, serve func() *kmsg.ConsumerGroupDescribeResponse) *kmsg.ConsumerGroupDescribeResponse {
	no := guard.Keep(&req.Groups, func(g *string) bool { return a.MayGroup(toDescribe, *g) })
	resp := serve()
	for i := range resp.Groups {
		if g := &resp.Groups[i]; slices.ContainsFunc(g.Members, func(m kmsg.ConsumerGroupDescribeResponseGroupMember) bool { return !mayDescribeAll(a, m) }) {
			hidden := kmsg.NewConsumerGroupDescribeResponseGroup()
			hidden.Group, hidden.ErrorCode = g.Group, topicDenied
			*g = hidden
		}
	}
	for _, g := range no {
		answer := kmsg.NewConsumerGroupDescribeResponseGroup()
		answer.Group, answer.ErrorCode = g, groupDenied
		resp.Groups = append(resp.Groups, answer)
	}
	return resp
}

// mayDescribeAll reports whether the sender may describe all topics of a member.
func mayDescribeAll(a guard.Requester, m kmsg.ConsumerGroupDescribeResponseGroupMember) bool {
	topics := slices.Clone(m.SubscribedTopics)
	for _, assigned := range [][]kmsg.AssignmentTopicPartition{m.Assignment.TopicPartitions, m.TargetAssignment.TopicPartitions} {
		for _, t := range assigned {
			topics = append(topics, t.Topic)
		}
	}
	return !slices.ContainsFunc(topics, func(topic string) bool { return !a.MayTopic(toDescribe, topic) })
}
