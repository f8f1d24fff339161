package api

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
)

// requester returns the sender of a request with the rules that apply to it.
func (b *Broker) requester(r *wire.Request) guard.Requester {
	return guard.Sender(r.Conn, b.ACLs.Current(), b.Log)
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
	toWriteIdempotent = kmsg.ACLOperationIdempotentWrite
)

// The error codes of refusals.
var (
	topicDenied       = kerr.TopicAuthorizationFailed.Code
	groupDenied       = kerr.GroupAuthorizationFailed.Code
	clusterDenied     = kerr.ClusterAuthorizationFailed.Code
	transactionDenied = kerr.TransactionalIDAuthorizationFailed.Code
)

// answerOf returns an empty response to a request.
func answerOf[R kmsg.Response](req kmsg.Request) R { return req.ResponseKind().(R) }
