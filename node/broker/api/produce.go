package api

import (
	"context"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/wire"
)

// errNotTaken ends the connection of a client that wants no acknowledgements.
var errNotTaken = errors.New("records sent without acknowledgement were refused")

// produce appends records. A client that asked a former leader is told the new one (KIP-951), so that it can continue
// without requesting metadata first. A client that wants no acks gets no answer; its connection is closed instead, so
// that it requests metadata again.
//
// With acks=-1, the connection's next request does not wait for the acks of all replicas.
func (b *Broker) produce(ctx context.Context, r *wire.Request) kmsg.Response {
	req := r.Body.(*kmsg.ProduceRequest)
	refused := takeInternal(req, r.ClientID)
	answer := b.Replicas.Append(ctx, req)
	if req.Acks == 0 {
		if answer() != nil || len(refused) > 0 {
			r.HangUp(errNotTaken)
		}
		return nil
	}
	finish := func() kmsg.Response {
		resp := answer()
		resp.Topics = append(resp.Topics, refused...)
		b.hint(resp, r.Conn.Listener)
		return resp
	}
	if req.Acks == -1 {
		r.Later(finish)
		return nil
	}
	return finish()
}

// hint adds the endpoints of the leaders that an answer names.
func (b *Broker) hint(resp *kmsg.ProduceResponse, listener string) {
	var leaders []int32
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if id := p.CurrentLeader.LeaderID; id >= 0 {
				leaders = append(leaders, id)
			}
		}
	}
	for id, e := range b.reached(leaders, listener) {
		resp.Brokers = append(resp.Brokers, kmsg.ProduceResponseBroker{NodeID: id, Host: e.Host, Port: e.Port, Rack: b.Cache.Current().Brokers[id].Rack})
	}
}

// internalClient may write to internal topics, by a convention of Kafka's tools.
const internalClient = "__admin_client"

// takeInternal removes internal topics from a request, because only coordinators write to them.
func takeInternal(req *kmsg.ProduceRequest, clientID string) (refused []kmsg.ProduceResponseTopic) {
	if clientID == internalClient {
		return nil
	}
	req.Topics = slices.DeleteFunc(req.Topics, func(t kmsg.ProduceRequestTopic) bool {
		if !internaltopic.Is(t.Topic) {
			return false
		}
		topic := kmsg.NewProduceResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			part := kmsg.NewProduceResponseTopicPartition()
			part.Partition, part.ErrorCode, part.BaseOffset = p.Partition, kerr.InvalidTopicException.Code, -1
			topic.Partitions = append(topic.Partitions, part)
		}
		refused = append(refused, topic)
		return true
	})
	return refused
}

// guardProduce does not use [guard.Typed], because requests with acks=0 have no answer.
func guardProduce(a guard.Requester, r *wire.Request, serve func() kmsg.Response) kmsg.Response {
	req := r.Body.(*kmsg.ProduceRequest)
	code := topicDenied
	yes, no := guard.Split(req.Topics, func(t *kmsg.ProduceRequestTopic) bool { return a.MayTopic(toWrite, t.Topic) })
	if isTransactional(req) && (req.TransactionID == nil || !a.MayTransaction(toWrite, *req.TransactionID)) {
		yes, no, code = nil, req.Topics, transactionDenied
	}
	if len(no) == 0 {
		return serve()
	}
	if req.Acks == 0 {
		r.HangUp(errNotTaken)
	}
	var resp kmsg.Response
	if len(yes) > 0 {
		req.Topics = yes
		resp = serve()
	} else if req.Acks != 0 {
		resp = answerOf[*kmsg.ProduceResponse](req)
	}
	return r.Amend(resp, func(resp kmsg.Response) { refuseProduce(resp.(*kmsg.ProduceResponse), no, code) })
}

func refuseProduce(resp *kmsg.ProduceResponse, topics []kmsg.ProduceRequestTopic, code int16) {
	for _, t := range topics {
		topic := kmsg.NewProduceResponseTopic()
		topic.Topic = t.Topic
		for _, p := range t.Partitions {
			part := kmsg.NewProduceResponseTopicPartition()
			part.Partition, part.ErrorCode, part.BaseOffset = p.Partition, code, -1
			topic.Partitions = append(topic.Partitions, part)
		}
		resp.Topics = append(resp.Topics, topic)
	}
}

// isTransactional reports whether any batch belongs to a transaction.
func isTransactional(req *kmsg.ProduceRequest) bool {
	const transactional = 1 << 4
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			for batch, err := range log.Batches(req.Topics[i].Partitions[j].Records) {
				if err != nil {
					break // the whole request will be refused
				}
				if batch.Attributes()&transactional != 0 {
					return true
				}
			}
		}
	}
	return false
}

func producedBytes(req *kmsg.ProduceRequest) (n int) {
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			n += len(req.Topics[i].Partitions[j].Records)
		}
	}
	return n
}

// awaitsAcks reports whether most of the elapsed time was spent waiting for followers.
func awaitsAcks(r *wire.Request, resp kmsg.Response) bool {
	req, ok := r.Body.(*kmsg.ProduceRequest)
	return ok && req.Acks == -1 && resp != nil
}
