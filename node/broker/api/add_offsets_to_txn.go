package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
)

// addOffsetsToTxn adds a group's offsets to a transaction. A producer may send this before any client has looked for
// the group's coordinator, so it also creates the offsets topic.
func (b *Broker) addOffsetsToTxn(ctx context.Context, req *kmsg.AddOffsetsToTxnRequest) *kmsg.AddOffsetsToTxnResponse {
	if b.Cache.Current().Topics[internaltopic.Offsets] == nil {
		_ = b.autoCreate(ctx, internaltopic.Offsets) // a failure is logged, and the client retries
	}
	return b.Transactions.AddOffsetsToTxn(ctx, req)
}

func guardAddOffsets(a guard.Requester, req *kmsg.AddOffsetsToTxnRequest, serve func() *kmsg.AddOffsetsToTxnResponse) *kmsg.AddOffsetsToTxnResponse {
	switch {
	case !a.MayTransaction(toWrite, req.TransactionalID):
		return refusal.Response[*kmsg.AddOffsetsToTxnResponse](req, transactionDenied)
	case !a.MayGroup(toRead, req.Group):
		return refusal.Response[*kmsg.AddOffsetsToTxnResponse](req, groupDenied)
	}
	return serve()
}
