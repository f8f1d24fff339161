package api

import (
	"context"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// The kinds of coordinators.
const (
	groupCoordinator       = 0
	transactionCoordinator = 1
	shareCoordinator       = 2
)

// findCoordinator serves FindCoordinator, versions 0 to 6.
func (b *Broker) findCoordinator(ctx context.Context, r *wire.Request, req *kmsg.FindCoordinatorRequest) *kmsg.FindCoordinatorResponse {
	response := kmsg.NewPtrFindCoordinatorResponse()
	keys := req.CoordinatorKeys
	if req.Version < 4 {
		keys = []string{req.CoordinatorKey}
	}
	for _, key := range keys {
		answer := kmsg.NewFindCoordinatorResponseCoordinator()
		answer.Key, answer.NodeID, answer.Port = key, -1, -1
		id, host, port, err := b.coordinator(ctx, r.Conn.Listener, req.CoordinatorType, key)
		if err == nil {
			answer.NodeID, answer.Host, answer.Port = id, host, port
		}
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		if req.Version < 4 {
			response.NodeID, response.Host, response.Port = answer.NodeID, answer.Host, answer.Port
			response.ErrorCode, response.ErrorMessage = answer.ErrorCode, answer.ErrorMessage
			return response
		}
		response.Coordinators = append(response.Coordinators, answer)
	}
	return response
}

// coordinator returns the broker that leads a group's partition of the offsets topic, a transactional id's partition of the
// transactions topic, or the partition with the state of a share group.
func (b *Broker) coordinator(ctx context.Context, listener string, kind int8, key string) (id int32, host string, port int32, err error) {
	name := internaltopic.Offsets
	switch {
	case kind == transactionCoordinator && key == "":
		return -1, "", -1, refusal.New(kerr.InvalidRequest, "a transactional id cannot be empty")
	case kind == transactionCoordinator:
		name = internaltopic.Transactions
	case kind == shareCoordinator && b.Shares != nil:
		if strings.Count(key, ":") < 2 {
			return -1, "", -1, refusal.New(kerr.InvalidRequest, "%q is not the key of a share coordinator: group, topic id and partition", key)
		}
		name = internaltopic.ShareGroups
	case kind != groupCoordinator:
		return -1, "", -1, refusal.New(kerr.InvalidRequest, "unknown kind of coordinator %d", kind)
	}
	cluster := b.Cache.Current()
	topic := cluster.Topics[name]
	if topic == nil {
		if err := b.autoCreate(ctx, name); errors.Is(err, kerr.InvalidReplicationFactor) {
			return -1, "", -1, refusal.New(kerr.CoordinatorNotAvailable, "%s cannot be created: %v", name, err)
		}
		return -1, "", -1, refusal.New(kerr.CoordinatorNotAvailable, "%s is being created", name)
	}
	p, ok := topic.Partitions[b.Internals.PartitionFor(name, key)]
	if !ok {
		return -1, "", -1, kerr.CoordinatorNotAvailable
	}
	e, ok := cluster.Endpoint(p.Leader, listener)
	if !ok {
		return -1, "", -1, kerr.CoordinatorNotAvailable
	}
	return p.Leader, e.Host, e.Port, nil
}

func guardFindCoordinator(a guard.Requester, req *kmsg.FindCoordinatorRequest, serve func() *kmsg.FindCoordinatorResponse) *kmsg.FindCoordinatorResponse {
	may := func(key *string) bool { return a.MayGroup(toDescribe, *key) }
	code := groupDenied
	switch req.CoordinatorType {
	case transactionCoordinator:
		may = func(key *string) bool { return a.MayTransaction(toDescribe, *key) }
		code = transactionDenied
	case shareCoordinator:
		may = func(*string) bool { return a.MayCluster(toActForCluster) }
		code = clusterDenied
	}
	if req.Version < 4 {
		if may(&req.CoordinatorKey) {
			return serve()
		}
		resp := answerOf[*kmsg.FindCoordinatorResponse](req)
		resp.NodeID, resp.Port, resp.ErrorCode = -1, -1, code
		return resp
	}
	yes, no := guard.Split(req.CoordinatorKeys, may)
	req.CoordinatorKeys = yes
	resp := serve()
	for _, key := range no {
		resp.Coordinators = append(resp.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: key, NodeID: -1, Port: -1, ErrorCode: code})
	}
	return resp
}
