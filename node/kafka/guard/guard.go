// Package guard checks the requests of clients against the access control lists, for brokers and KRaft controllers.
//
// A [Guard] runs before the handler of a request. It removes the parts that the sender is not allowed to use, passes on the
// rest, and adds the refusals to the response. This package has the guards of the requests that both kinds of node serve.
package guard

import (
	"errors"
	"log/slog"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sameuser"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// Requester is the sender of a request with the rules that apply to it.
type Requester struct {
	Rules *authorizer.Rules // nil: everything is allowed except cluster actions
	Who   authorizer.Who
	conn  *wire.ConnInfo
	log   *slog.Logger // for refusals; nil if a refusal only shortens a list
}

// Sender returns the client of a connection. The rules are nil without an authorizer.
func Sender(conn *wire.ConnInfo, rules *authorizer.Rules, log *slog.Logger) Requester {
	a := Requester{Rules: rules, conn: conn, log: log}
	if rules != nil {
		a.Who = authorizer.Who{Principal: conn.Principal, Host: conn.Host()}
	}
	return a
}

// WithoutLog returns a requester that does not log refusals.
func (a Requester) WithoutLog() Requester {
	a.log = nil
	return a
}

// May reports whether the sender may perform an operation on a resource.
func (a Requester) May(op kmsg.ACLOperation, kind kmsg.ACLResourceType, name string) bool {
	allowed := a.Rules == nil || a.Rules.Allowed(a.Who, op, kind, name)
	if !allowed && a.log != nil {
		a.log.Info("denied", "principal", a.Who.Principal, "host", a.Who.Host, "operation", op, "resource", kind.String()+":"+name)
	}
	return allowed
}

// MayTopic is May for a topic.
func (a Requester) MayTopic(op kmsg.ACLOperation, name string) bool {
	return a.May(op, kmsg.ACLResourceTypeTopic, name)
}

// MayGroup is May for a group.
func (a Requester) MayGroup(op kmsg.ACLOperation, name string) bool {
	return a.May(op, kmsg.ACLResourceTypeGroup, name)
}

// MayTransaction is May for a transactional id.
func (a Requester) MayTransaction(op kmsg.ACLOperation, id string) bool {
	return a.May(op, kmsg.ACLResourceTypeTransactionalId, id)
}

// MayCluster is May for the cluster. Without an authorizer, only a process that could be a broker may perform cluster
// actions, see package sameuser.
func (a Requester) MayCluster(op kmsg.ACLOperation) bool {
	if a.Rules == nil && op == kmsg.ACLOperationClusterAction {
		return a.couldBeBroker()
	}
	return a.May(op, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
}

func (a Requester) couldBeBroker() bool {
	err := a.conn.SameUser()
	if err != nil && a.log != nil && !errors.Is(err, sameuser.ErrClosed) {
		a.log.Warn("denied: only brokers may send this request", "client", a.conn.Remote, "err", err)
	}
	return err == nil
}

// ClusterOperations returns the operations that the sender may perform on the cluster. Only users that may describe the
// cluster learn them.
func (a Requester) ClusterOperations() int32 {
	if !a.WithoutLog().MayCluster(kmsg.ACLOperationDescribe) {
		return 0
	}
	return a.Rules.Operations(a.Who, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
}

// TopicOperations returns the operations that the sender may perform on a topic.
func (a Requester) TopicOperations(name string) int32 {
	return a.Rules.Operations(a.Who, kmsg.ACLResourceTypeTopic, name)
}

// GroupOperations returns the operations that the sender may perform on a group.
func (a Requester) GroupOperations(name string) int32 {
	return a.Rules.Operations(a.Who, kmsg.ACLResourceTypeGroup, name)
}

// Guard checks a request. It calls serve for the allowed part, which it leaves in the request.
type Guard func(a Requester, r *wire.Request, serve func() kmsg.Response) kmsg.Response

// Typed converts a rule for a typed request into a guard.
func Typed[Q kmsg.Request, R kmsg.Response](rule func(a Requester, req Q, serve func() R) R) Guard {
	return func(a Requester, r *wire.Request, serve func() kmsg.Response) kmsg.Response {
		return rule(a, r.Body.(Q), func() R { return serve().(R) })
	}
}

// Split divides a list into allowed and refused items. The allowed list is never nil, because nil means everything in
// requests.
func Split[T any](all []T, allowed func(*T) bool) (yes, no []T) {
	yes = make([]T, 0, len(all))
	for i := range all {
		if allowed(&all[i]) {
			yes = append(yes, all[i])
		} else {
			no = append(no, all[i])
		}
	}
	return yes, no
}

// Keep removes the refused items from a list in a request, and returns them.
func Keep[T any](list *[]T, allowed func(*T) bool) (refused []T) {
	*list, refused = Split(*list, allowed)
	return refused
}

// Cluster guards a request that needs an operation on the cluster.
func Cluster(op kmsg.ACLOperation) Guard {
	return func(a Requester, r *wire.Request, serve func() kmsg.Response) kmsg.Response {
		if a.MayCluster(op) {
			return serve()
		}
		return refusal.Response[kmsg.Response](r.Body, kerr.ClusterAuthorizationFailed.Code)
	}
}

// ClusterEach is Cluster for responses that only have error codes per item; refuse sets them.
func ClusterEach[Q kmsg.Request, R kmsg.Response](op kmsg.ACLOperation, refuse func(req Q, resp R)) Guard {
	return Typed(func(a Requester, req Q, serve func() R) R {
		if a.MayCluster(op) {
			return serve()
		}
		resp := req.ResponseKind().(R)
		refuse(req, resp)
		return resp
	})
}
