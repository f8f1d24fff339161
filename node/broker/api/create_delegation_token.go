package api

import (
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/token"
	"kdrill/node/kafka/wire"
)

// Requests about delegation tokens are checked in their handlers, because the permission depends on the owner named in
// the request.

// tokenAllowed refuses requests about tokens on unencrypted connections, and from clients without a name or with only a
// token themselves.
func (b *Broker) tokenAllowed(r *wire.Request) error {
	l, _ := b.Listening().Find(r.Conn.Listener)
	protocol := l.Protocol // empty if the listener has been removed
	if protocol == "" || r.Conn.ByToken || protocol == "PLAINTEXT" || protocol == "SSL" && r.Conn.Principal == wire.Anonymous {
		return kerr.DelegationTokenRequestNotAllowed
	}
	return nil
}

// tokensOn is tokenAllowed, and also returns an error if delegation tokens are disabled.
func (b *Broker) tokensOn(r *wire.Request) error {
	if err := b.tokenAllowed(r); err != nil {
		return err
	}
	if b.Tokens == nil {
		return kerr.DelegationTokenAuthDisabled
	}
	return nil
}

// principalOf returns the user that sent a request.
func principalOf(r *wire.Request) token.Principal {
	kind, name, _ := strings.Cut(r.Conn.Principal, ":")
	return token.Principal{Type: kind, Name: name}
}

// tokenRefusal returns why the sender may not change tokens in the requested way, or nil. It does not check whether tokens
// are enabled.
func (b *Broker) tokenRefusal(r *wire.Request) error {
	req, create := r.Body.(*kmsg.CreateDelegationTokenRequest)
	if err := b.tokenAllowed(r); err != nil || !create {
		return err
	}
	owner, notUser := ownerOf(r, req), func(p kmsg.CreateDelegationTokenRequestRenewer) bool { return p.PrincipalType != token.User }
	switch {
	case owner != principalOf(r) && !b.requester(r).May(kmsg.ACLOperationCreateTokens, kmsg.ACLResourceTypeUser, owner.String()):
		return kerr.DelegationTokenAuthorizationFailed
	case slices.ContainsFunc(req.Renewers, notUser):
		return kerr.InvalidPrincipalType
	}
	return nil
}

// ownerOf returns the user that a new token will represent: the sender, unless the request names another one.
func ownerOf(r *wire.Request, req *kmsg.CreateDelegationTokenRequest) token.Principal {
	owner := principalOf(r)
	if req.OwnerPrincipalName != nil && *req.OwnerPrincipalName != "" {
		owner.Name = *req.OwnerPrincipalName
		if req.OwnerPrincipalType != nil {
			owner.Type = *req.OwnerPrincipalType
		}
	}
	return owner
}

// createToken serves CreateDelegationToken, versions 0 to 3.
func (b *Broker) createToken(ctx context.Context, r *wire.Request, req *kmsg.CreateDelegationTokenRequest) *kmsg.CreateDelegationTokenResponse {
	blank := token.Token{Requester: principalOf(r), Owner: ownerOf(r, req)}
	for _, renewer := range req.Renewers {
		blank.Renewers = append(blank.Renewers, token.Principal{Type: renewer.PrincipalType, Name: renewer.PrincipalName})
	}
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	resp.PrincipalType, resp.PrincipalName = blank.Owner.Type, blank.Owner.Name
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = blank.Requester.Type, blank.Requester.Name
	made, err := b.makeToken(ctx, r, blank, req.MaxLifetimeMillis)
	if err != nil {
		resp.ErrorCode, resp.HMAC = refusal.Code(err), []byte{}
		resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = -1, -1, -1
		return resp
	}
	resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = made.Issued, made.Ends, made.Max
	resp.TokenID, resp.HMAC = made.ID, b.Tokens.Key.HMAC(made.ID)
	return resp
}

func (b *Broker) makeToken(ctx context.Context, r *wire.Request, blank token.Token, most int64) (token.Token, error) {
	if err := b.tokenRefusal(r); err != nil {
		return blank, err
	}
	if b.Tokens == nil {
		return blank, kerr.DelegationTokenAuthDisabled
	}
	return b.Tokens.Make(ctx, blank, most)
}
