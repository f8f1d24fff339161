package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardListOffsets(a guard.Requester, req *kmsg.ListOffsetsRequest, serve func() *kmsg.ListOffsetsResponse) *kmsg.ListOffsetsResponse {
	no := guard.Keep(&req.Topics, func(t *kmsg.ListOffsetsRequestTopic) bool { return a.MayTopic(toDescribe, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewListOffsetsResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			part := kmsg.NewListOffsetsResponseTopicPartition()
			part.Partition, part.ErrorCode, part.OldStyleOffsets = p.Partition, topicDenied, []int64{}
			topic.Partitions = append(topic.Partitions, part)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
