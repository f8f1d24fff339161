package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
)

func guardOffsetDelete(a guard.Requester, req *kmsg.OffsetDeleteRequest, serve func() *kmsg.OffsetDeleteResponse) *kmsg.OffsetDeleteResponse {
	if !a.MayGroup(toDelete, req.Group) {
		return refusal.Response[*kmsg.OffsetDeleteResponse](req, groupDenied)
	}
	no := guard.Keep(&req.Topics, func(t *kmsg.OffsetDeleteRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewOffsetDeleteResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetDeleteResponseTopicPartition{Partition: p.Partition, ErrorCode: topicDenied})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
