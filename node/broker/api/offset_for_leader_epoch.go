package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardOffsetForLeaderEpoch(a guard.Requester, req *kmsg.OffsetForLeaderEpochRequest, serve func() *kmsg.OffsetForLeaderEpochResponse) *kmsg.OffsetForLeaderEpochResponse {
	if a.WithoutLog().MayCluster(toActForCluster) {
		return serve()
	}
	no := guard.Keep(&req.Topics, func(t *kmsg.OffsetForLeaderEpochRequestTopic) bool { return a.MayTopic(toDescribe, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewOffsetForLeaderEpochResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetForLeaderEpochResponseTopicPartition{
				Partition: p.Partition, LeaderEpoch: -1, EndOffset: -1, ErrorCode: topicDenied,
			})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
