package api

import (
	"context"
	"errors"
	"log/slog"
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sameuser"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/wire"
)

// With an authorizer, a guard runs before the handler of each key. It removes the parts of a request that the sender is
// not allowed to use, passes on the rest, and adds the refusals to the answer. Without an authorizer there are guards
// only for requests between brokers: they must come from a process that could be a broker, see package sameuser.

// requester is the sender of a request with the rules that apply to it.
type requester struct {
	rules *authorizer.Rules // nil: everything is allowed except cluster actions
	who   authorizer.Who
	conn  *wire.ConnInfo
	log   *slog.Logger // for refusals; nil if a refusal only shortens a list
}

func (b *Broker) requester(r *wire.Request) requester {
	a := requester{conn: r.Conn, log: b.Log}
	if b.ACLs != nil {
		a.rules, a.who = b.ACLs.Rules.Load(), authorizer.Who{Principal: r.Conn.Principal, Host: r.Conn.Host()}
	}
	return a
}

// withoutLog returns a requester that does not log refusals.
func (a requester) withoutLog() requester {
	a.log = nil
	return a
}

func (a requester) may(op kmsg.ACLOperation, kind kmsg.ACLResourceType, name string) bool {
	allowed := a.rules == nil || a.rules.Allowed(a.who, op, kind, name)
	if !allowed && a.log != nil {
		a.log.Info("denied", "principal", a.who.Principal, "host", a.who.Host, "operation", op, "resource", kind.String()+":"+name)
	}
	return allowed
}

func (a requester) mayTopic(op kmsg.ACLOperation, name string) bool {
	return a.may(op, kmsg.ACLResourceTypeTopic, name)
}

func (a requester) mayGroup(op kmsg.ACLOperation, name string) bool {
	return a.may(op, kmsg.ACLResourceTypeGroup, name)
}

func (a requester) mayTransaction(op kmsg.ACLOperation, id string) bool {
	return a.may(op, kmsg.ACLResourceTypeTransactionalId, id)
}

func (a requester) mayCluster(op kmsg.ACLOperation) bool {
	if a.rules == nil && op == toActForCluster {
		return a.couldBeBroker()
	}
	return a.may(op, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
}

func (a requester) couldBeBroker() bool {
	err := a.conn.SameUser()
	if err != nil && a.log != nil && !errors.Is(err, sameuser.ErrClosed) {
		a.log.Warn("denied: only brokers may send this request", "client", a.conn.Remote, "err", err)
	}
	return err == nil
}

// clusterOperations returns the operations that the sender may perform on the cluster. Only users that may describe the
// cluster learn them.
func (a requester) clusterOperations() int32 {
	if !a.withoutLog().mayCluster(kmsg.ACLOperationDescribe) {
		return 0
	}
	return a.rules.Operations(a.who, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
}

func (a requester) topicOperations(name string) int32 {
	return a.rules.Operations(a.who, kmsg.ACLResourceTypeTopic, name)
}

func (a requester) groupOperations(name string) int32 {
	return a.rules.Operations(a.who, kmsg.ACLResourceTypeGroup, name)
}

// Shorter names of operations.
const (
	toRead            = kmsg.ACLOperationRead
	toWrite           = kmsg.ACLOperationWrite
	toCreate          = kmsg.ACLOperationCreate
	toDelete          = kmsg.ACLOperationDelete
	toAlter           = kmsg.ACLOperationAlter
	toDescribe        = kmsg.ACLOperationDescribe
	toActForCluster   = kmsg.ACLOperationClusterAction
	toDescribeConfigs = kmsg.ACLOperationDescribeConfigs
	toAlterConfigs    = kmsg.ACLOperationAlterConfigs
	toWriteIdempotent = kmsg.ACLOperationIdempotentWrite
)

// The error codes of refusals.
var (
	topicDenied       = kerr.TopicAuthorizationFailed.Code
	groupDenied       = kerr.GroupAuthorizationFailed.Code
	clusterDenied     = kerr.ClusterAuthorizationFailed.Code
	transactionDenied = kerr.TransactionalIDAuthorizationFailed.Code
)

// guard wraps a handler with a rule. The rule calls serve with the allowed part.
type guard func(b *Broker, next handler) handler

// guarded converts a rule for a typed request into a guard.
func guarded[Q kmsg.Request, R kmsg.Response](rule func(a requester, req Q, serve func() R) R) guard {
	return func(b *Broker, next handler) handler {
		return func(ctx context.Context, r *wire.Request) kmsg.Response {
			return rule(b.requester(r), r.Body.(Q), func() R { return next(ctx, r).(R) })
		}
	}
}

// split divides a list into allowed and refused items. The allowed list is never nil, because nil means everything in
// requests.
func split[T any](all []T, allowed func(*T) bool) (yes, no []T) {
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

// answerOf returns an empty response to a request.
func answerOf[R kmsg.Response](req kmsg.Request) R { return req.ResponseKind().(R) }

// denied refuses a whole request with one error code.
func denied[R kmsg.Response](req kmsg.Request, code int16) R {
	resp := req.ResponseKind()
	reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").SetInt(int64(code))
	return resp.(R)
}

// forCluster guards a request that needs an operation on the cluster.
func forCluster(op kmsg.ACLOperation) guard {
	return func(b *Broker, next handler) handler {
		return func(ctx context.Context, r *wire.Request) kmsg.Response {
			if b.requester(r).mayCluster(op) {
				return next(ctx, r)
			}
			return denied[kmsg.Response](r.Body, clusterDenied)
		}
	}
}

// forClusterEach is forCluster for responses that only have error codes per item; refuse sets them.
func forClusterEach[Q kmsg.Request, R kmsg.Response](op kmsg.ACLOperation, refuse func(req Q, resp R)) guard {
	return guarded(func(a requester, req Q, serve func() R) R {
		if a.mayCluster(op) {
			return serve()
		}
		resp := answerOf[R](req)
		refuse(req, resp)
		return resp
	})
}
