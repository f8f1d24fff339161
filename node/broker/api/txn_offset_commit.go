package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardTxnOffsetCommit(a guard.Requester, req *kmsg.TxnOffsetCommitRequest, serve func() *kmsg.TxnOffsetCommitResponse) *kmsg.TxnOffsetCommitResponse {
	refuse := func(resp *kmsg.TxnOffsetCommitResponse, topics []kmsg.TxnOffsetCommitRequestTopic, code int16) *kmsg.TxnOffsetCommitResponse {
		for _, t := range topics {
			topic := kmsg.NewTxnOffsetCommitResponseTopic()
			topic.Topic = t.Topic
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.TxnOffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: code})
			}
			resp.Topics = append(resp.Topics, topic)
		}
		return resp
	}
	none := answerOf[*kmsg.TxnOffsetCommitResponse](req)
	switch {
	case !a.MayTransaction(toWrite, req.TransactionalID):
		return refuse(none, req.Topics, transactionDenied)
	case !a.MayGroup(toRead, req.Group):
		return refuse(none, req.Topics, groupDenied)
	}
	yes, no := guard.Split(req.Topics, func(t *kmsg.TxnOffsetCommitRequestTopic) bool { return a.MayTopic(toRead, t.Topic) })
	if len(yes) == 0 && len(no) > 0 {
		return refuse(none, no, topicDenied)
	}
	req.Topics = yes
	return refuse(serve(), no, topicDenied)
}
