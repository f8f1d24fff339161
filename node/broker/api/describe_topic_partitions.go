package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/wire"
)

// describeTopicPartitions serves DescribeTopicPartitions, version 0. The response has the topics in the order of their
// names. If the limit leaves out some partitions, the cursor has the first of them, and the client asks again from there.
func (b *Broker) describeTopicPartitions(_ context.Context, r *wire.Request, req *kmsg.DescribeTopicPartitionsRequest) *kmsg.DescribeTopicPartitionsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeTopicPartitionsResponse)
	fail := func(topic string, code int16) {
		t := kmsg.NewDescribeTopicPartitionsResponseTopic()
		t.Topic, t.ErrorCode, t.IsInternal = &topic, code, code != topicDenied && internaltopic.Is(topic)
		resp.Topics = append(resp.Topics, t)
	}
	im, a, all := b.Image(), b.requester(r), len(req.Topics) == 0
	if all {
		a = a.WithoutLog()
	}
	var from kmsg.DescribeTopicPartitionsRequestCursor
	if req.Cursor != nil {
		from = *req.Cursor
	}
	names := requestedTopics(im, req, from.Topic)
	if req.Cursor != nil && (from.Partition < 0 || !all && !slices.Contains(names, from.Topic)) {
		for _, t := range req.Topics {
			fail(t.Topic, kerr.InvalidRequest.Code)
		}
		return resp
	}
	left := max(1, min(int(b.Settings.Int("max.request.partition.size.limit")), int(req.ResponsePartitionLimit)))
	for _, name := range names {
		topic := im.Topic(name)
		switch {
		case !a.MayTopic(toDescribe, name):
			if !all {
				fail(name, topicDenied)
			}
			continue
		case left == 0:
			resp.NextCursor = &kmsg.DescribeTopicPartitionsResponseNextCursor{Topic: name}
			return resp
		case topic == nil && check.TopicName(name) != nil:
			fail(name, kerr.InvalidTopicException.Code)
			continue
		case topic == nil:
			fail(name, kerr.UnknownTopicOrPartition.Code)
			continue
		}
		resp.Topics = append(resp.Topics, kmsg.NewDescribeTopicPartitionsResponseTopic())
		answer := &resp.Topics[len(resp.Topics)-1]
		answer.Topic, answer.TopicID, answer.IsInternal = &topic.Name, topic.ID, internaltopic.Is(name)
		answer.AuthorizedOperations = a.TopicOperations(name)
		first := int32(0)
		if name == from.Topic {
			first = from.Partition
		}
		for id, p := range topic.Partitions.From(first) {
			if left == 0 {
				resp.NextCursor = &kmsg.DescribeTopicPartitionsResponseNextCursor{Topic: name, Partition: id}
				return resp
			}
			left--
			answer.Partitions = append(answer.Partitions, describePartition(im, r.Conn.Listener, p))
		}
	}
	return resp
}

// requestedTopics returns the sorted names of the topics in a request, or of all topics if it has none. Names before from
// are left out.
func requestedTopics(im *image.Image, req *kmsg.DescribeTopicPartitionsRequest, from string) (names []string) {
	if len(req.Topics) == 0 {
		for name := range im.TopicIDs.From(from) {
			names = append(names, name)
		}
		return names
	}
	for _, t := range req.Topics {
		if t.Topic >= from {
			names = append(names, t.Topic)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func describePartition(im *image.Image, listener string, p *record.Partition) kmsg.DescribeTopicPartitionsResponseTopicPartition {
	answer := kmsg.NewDescribeTopicPartitionsResponseTopicPartition()
	answer.Partition, answer.LeaderID, answer.LeaderEpoch, answer.Replicas, answer.ISR = p.PartitionID, -1, p.LeaderEpoch, p.Replicas, p.ISR
	answer.EligibleLeaderReplicas, answer.LastKnownELR = append([]int32{}, p.EligibleLeaderReplicas...), append([]int32{}, p.LastKnownELR...) // never null, as from Apache's brokers
	for i, id := range p.Replicas {
		broker := im.Brokers.Get(id)
		_, reachable := broker.Endpoint(listener)
		if reachable && id == p.Leader {
			answer.LeaderID = id
		}
		if !reachable || broker.Fenced || !broker.Online(p.Directories[i]) {
			answer.OfflineReplicas = append(answer.OfflineReplicas, id)
		}
	}
	return answer
}
