package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/guard"
)

// deleteRecords serves DeleteRecords, versions 0 to 2. It refuses internal topics, whose records belong to the
// coordinators.
func (b *Broker) deleteRecords(ctx context.Context, req *kmsg.DeleteRecordsRequest) *kmsg.DeleteRecordsResponse {
	internal, others := guard.Split(req.Topics, func(t *kmsg.DeleteRecordsRequestTopic) bool { return internaltopic.Is(t.Topic) })
	req.Topics = others
	resp := b.Replicas.DeleteRecords(ctx, req)
	for _, t := range internal {
		refused := kmsg.NewDeleteRecordsResponseTopic()
		refused.Topic = t.Topic
		for _, p := range t.Partitions {
			part := kmsg.NewDeleteRecordsResponseTopicPartition()
			part.Partition, part.LowWatermark, part.ErrorCode = p.Partition, -1, kerr.InvalidTopicException.Code
			refused.Partitions = append(refused.Partitions, part)
		}
		resp.Topics = append(resp.Topics, refused)
	}
	return resp
}

func guardDeleteRecords(a guard.Requester, req *kmsg.DeleteRecordsRequest, serve func() *kmsg.DeleteRecordsResponse) *kmsg.DeleteRecordsResponse {
	no := guard.Keep(&req.Topics, func(t *kmsg.DeleteRecordsRequestTopic) bool { return a.MayTopic(toDelete, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewDeleteRecordsResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.DeleteRecordsResponseTopicPartition{Partition: p.Partition, LowWatermark: -1, ErrorCode: topicDenied})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
