package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardDescribeProducers(a guard.Requester, req *kmsg.DescribeProducersRequest, serve func() *kmsg.DescribeProducersResponse) *kmsg.DescribeProducersResponse {
	no := guard.Keep(&req.Topics, func(t *kmsg.DescribeProducersRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	resp := serve()
	for _, t := range no {
		topic := kmsg.NewDescribeProducersResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.DescribeProducersResponseTopicPartition{Partition: p, ErrorCode: topicDenied})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
