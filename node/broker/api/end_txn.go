package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
)

func guardEndTxn(a guard.Requester, req *kmsg.EndTxnRequest, serve func() *kmsg.EndTxnResponse) *kmsg.EndTxnResponse {
	if a.MayTransaction(toWrite, req.TransactionalID) {
		return serve()
	}
	return refusal.Response[*kmsg.EndTxnResponse](req, transactionDenied)
}
