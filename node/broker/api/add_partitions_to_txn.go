package api

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
)

// guardAddPartitions adds all topics or none. From version 4 on, only brokers send this request, on behalf of
// producers.
func guardAddPartitions(a guard.Requester, req *kmsg.AddPartitionsToTxnRequest, serve func() *kmsg.AddPartitionsToTxnResponse) *kmsg.AddPartitionsToTxnResponse {
	if req.Version >= 4 {
		if a.MayCluster(toActForCluster) {
			return serve()
		}
		return refusal.Response[*kmsg.AddPartitionsToTxnResponse](req, clusterDenied)
	}
	known := a.MayTransaction(toWrite, req.TransactionalID)
	_, no := guard.Split(req.Topics, func(t *kmsg.AddPartitionsToTxnRequestTopic) bool { return a.MayTopic(toWrite, t.Topic) })
	if known && len(no) == 0 {
		return serve()
	}
	resp := answerOf[*kmsg.AddPartitionsToTxnResponse](req)
	for _, t := range req.Topics {
		code := kerr.OperationNotAttempted.Code
		switch {
		case !known:
			code = transactionDenied
		case !a.MayTopic(toWrite, t.Topic):
			code = topicDenied
		}
		topic := kmsg.NewAddPartitionsToTxnResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: p, ErrorCode: code})
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
