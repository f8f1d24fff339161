package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/metadata"
	"kdrill/node/kafka/wire"
)

// fetch reads records. Like produce, it adds the new leader to the answer if this broker no longer leads a partition.
func (b *Broker) fetch(ctx context.Context, r *wire.Request) kmsg.Response {
	req := r.Body.(*kmsg.FetchRequest)
	resp, waited, done := b.Replicas.FetchLent(ctx, req, b.mayFetch(r, req))
	r.Waited = waited
	r.Written(func(kmsg.Response) { done() })
	var leaders []int32
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			if id := resp.Topics[i].Partitions[j].CurrentLeader.LeaderID; id >= 0 {
				leaders = append(leaders, id)
			}
		}
	}
	for id, e := range b.reached(leaders, r.Conn.Listener) {
		resp.Brokers = append(resp.Brokers, kmsg.FetchResponseBroker{NodeID: id, Host: e.Host, Port: e.Port, Rack: b.Cache.Current().Brokers[id].Rack})
	}
	return resp
}

// reached returns the endpoints of the live brokers among ids, for the clients of a listener.
func (b *Broker) reached(ids []int32, listener string) map[int32]metadata.Endpoint {
	if len(ids) == 0 {
		return nil
	}
	found := map[int32]metadata.Endpoint{}
	for _, id := range ids {
		if e, ok := b.Cache.Current().Endpoint(id, listener); ok {
			found[id] = e
		}
	}
	return found
}

// mayFetch returns the filter for the topics that a request may read, or nil for all topics. Followers may read
// everything if the sender is a broker.
func (b *Broker) mayFetch(r *wire.Request, req *kmsg.FetchRequest) func(topic string) bool {
	a := b.requester(r)
	follower := req.ReplicaID >= 0
	if req.Version >= 15 {
		follower = req.ReplicaState.ID >= 0
	}
	if follower {
		if a.MayCluster(toActForCluster) {
			return nil
		}
		return func(string) bool { return false }
	}
	if a.Rules == nil {
		return nil
	}
	return func(topic string) bool { return a.MayTopic(toRead, topic) }
}

func isFollower(r *wire.Request) bool {
	req, ok := r.Body.(*kmsg.FetchRequest)
	return ok && (r.Version < 15 && req.ReplicaID >= 0 || r.Version >= 15 && req.ReplicaState.ID >= 0)
}

func fetchedBytes(resp *kmsg.FetchResponse) (n int) {
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			n += len(resp.Topics[i].Partitions[j].RecordBatches)
		}
	}
	return n
}
