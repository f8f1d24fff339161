package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// renewToken serves RenewDelegationToken, versions 0 to 2.
func (b *Broker) renewToken(ctx context.Context, r *wire.Request, req *kmsg.RenewDelegationTokenRequest) *kmsg.RenewDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.RenewDelegationTokenResponse)
	err := b.tokensOn(r)
	if err == nil {
		resp.ExpiryTimestamp, err = b.Tokens.Renew(ctx, req.HMAC, principalOf(r), req.RenewTimeMillis)
	}
	if err != nil {
		resp.ErrorCode, resp.ExpiryTimestamp = refusal.Code(err), -1
	}
	return resp
}
