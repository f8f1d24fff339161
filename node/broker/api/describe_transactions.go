package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

// guardDescribeTransactions hides topics that the sender may not describe.
func guardDescribeTransactions(a guard.Requester, req *kmsg.DescribeTransactionsRequest, serve func() *kmsg.DescribeTransactionsResponse) *kmsg.DescribeTransactionsResponse {
	no := guard.Keep(&req.TransactionalIDs, func(id *string) bool { return a.MayTransaction(toDescribe, *id) })
	resp := serve()
	for i := range resp.TransactionStates {
		s := &resp.TransactionStates[i]
		s.Topics, _ = guard.Split(s.Topics, func(t *kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
			return a.WithoutLog().MayTopic(toDescribe, t.Topic)
		})
	}
	for _, id := range no {
		s := kmsg.NewDescribeTransactionsResponseTransactionState()
		s.TransactionalID, s.ErrorCode = id, transactionDenied
		resp.TransactionStates = append(resp.TransactionStates, s)
	}
	return resp
}
