package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardOffsetCommit(a guard.Requester, req *kmsg.OffsetCommitRequest, serve func() *kmsg.OffsetCommitResponse) *kmsg.OffsetCommitResponse {
	refuse := func(resp *kmsg.OffsetCommitResponse, topics []kmsg.OffsetCommitRequestTopic, code int16) *kmsg.OffsetCommitResponse {
		for _, t := range topics {
			topic := kmsg.NewOffsetCommitResponseTopic()
			topic.Topic = t.Topic
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: code})
			}
			resp.Topics = append(resp.Topics, topic)
		}
		return resp
	}
	if !a.MayGroup(toRead, req.Group) {
		return refuse(answerOf[*kmsg.OffsetCommitResponse](req), req.Topics, groupDenied)
	}
	yes, no := guard.Split(req.Topics, func(t *kmsg.OffsetCommitRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	if len(yes) == 0 && len(no) > 0 {
		return refuse(answerOf[*kmsg.OffsetCommitResponse](req), no, topicDenied)
	}
	req.Topics = yes
	return refuse(serve(), no, topicDenied)
}
