package api

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/token"
	"kdrill/node/kafka/wire"
)

// describeTokens serves DescribeDelegationToken, versions 0 to 3. Without a list of owners it covers all tokens. Users
// see tokens that they own, requested or may renew, and tokens that they may describe directly or through the owner.
func (b *Broker) describeTokens(_ context.Context, r *wire.Request, req *kmsg.DescribeDelegationTokenRequest) *kmsg.DescribeDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.DescribeDelegationTokenResponse)
	if err := b.tokensOn(r); err != nil {
		resp.ErrorCode = refusal.Code(err)
		return resp
	}
	asks, who := b.requester(r).WithoutLog(), principalOf(r)
	for _, t := range b.Tokens.Cache.All() {
		wanted := req.Owners == nil || slices.ContainsFunc(req.Owners, func(o kmsg.DescribeDelegationTokenRequestOwner) bool {
			return t.Concerns(token.Principal{Type: o.PrincipalType, Name: o.PrincipalName})
		})
		if wanted && (t.Concerns(who) || asks.May(toDescribe, kmsg.ACLResourceTypeDelegationToken, t.ID) ||
			asks.May(kmsg.ACLOperationDescribeTokens, kmsg.ACLResourceTypeUser, t.Owner.String())) {
			resp.TokenDetails = append(resp.TokenDetails, b.describeToken(t))
		}
	}
	return resp
}

func (b *Broker) describeToken(t token.Token) kmsg.DescribeDelegationTokenResponseTokenDetail {
	detail := kmsg.NewDescribeDelegationTokenResponseTokenDetail()
	detail.PrincipalType, detail.PrincipalName = t.Owner.Type, t.Owner.Name
	detail.TokenRequesterPrincipalType, detail.TokenRequesterPrincipalName = t.Requester.Type, t.Requester.Name
	detail.IssueTimestamp, detail.ExpiryTimestamp, detail.MaxTimestamp = t.Issued, t.Ends, t.Max
	detail.TokenID, detail.HMAC = t.ID, b.Tokens.Key.HMAC(t.ID)
	for _, r := range t.Renewers {
		detail.Renewers = append(detail.Renewers, kmsg.DescribeDelegationTokenResponseTokenDetailRenewer{PrincipalType: r.Type, PrincipalName: r.Name})
	}
	return detail
}
