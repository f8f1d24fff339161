package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardListTransactions(a guard.Requester, _ *kmsg.ListTransactionsRequest, serve func() *kmsg.ListTransactionsResponse) *kmsg.ListTransactionsResponse {
	resp := serve()
	resp.TransactionStates, _ = guard.Split(resp.TransactionStates, func(s *kmsg.ListTransactionsResponseTransactionState) bool {
		return a.WithoutLog().MayTransaction(toDescribe, s.TransactionalID)
	})
	return resp
}
