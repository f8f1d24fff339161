package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// expireToken serves ExpireDelegationToken, versions 0 to 2.
func (b *Broker) expireToken(ctx context.Context, r *wire.Request, req *kmsg.ExpireDelegationTokenRequest) *kmsg.ExpireDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.ExpireDelegationTokenResponse)
	err := b.tokensOn(r)
	if err == nil {
		resp.ExpiryTimestamp, err = b.Tokens.Expire(ctx, req.HMAC, principalOf(r), req.ExpiryPeriodMillis)
	}
	if err != nil {
		resp.ErrorCode, resp.ExpiryTimestamp = refusal.Code(err), -1
	}
	return resp
}
