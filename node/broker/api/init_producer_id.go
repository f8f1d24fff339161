package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

// guardInitProducerID allows an idempotent producer to every user that may write to any topic (KIP-679).
func guardInitProducerID(a guard.Requester, req *kmsg.InitProducerIDRequest, serve func() *kmsg.InitProducerIDResponse) *kmsg.InitProducerIDResponse {
	code := int16(0)
	switch {
	case req.TransactionalID != nil:
		if !a.MayTransaction(toWrite, *req.TransactionalID) {
			code = transactionDenied
		}
	case !a.WithoutLog().MayCluster(toWriteIdempotent) && !a.Rules.AllowedAny(a.Who, toWrite, kmsg.ACLResourceTypeTopic):
		code = clusterDenied
	}
	if code == 0 {
		return serve()
	}
	resp := answerOf[*kmsg.InitProducerIDResponse](req)
	resp.ErrorCode, resp.ProducerID, resp.ProducerEpoch = code, -1, -1
	return resp
}
