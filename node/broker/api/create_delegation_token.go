package api

import (
	"context"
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
	t, err := token.Requested(req, principalOf(r))
	if t.Owner != t.Requester && !b.requester(r).May(kmsg.ACLOperationCreateTokens, kmsg.ACLResourceTypeUser, t.Owner.String()) {
		return kerr.DelegationTokenAuthorizationFailed
	}
	return err
}

// createToken serves CreateDelegationToken, versions 0 to 3.
func (b *Broker) createToken(ctx context.Context, r *wire.Request, req *kmsg.CreateDelegationTokenRequest) *kmsg.CreateDelegationTokenResponse {
	blank, _ := token.Requested(req, principalOf(r)) // makeToken reports the error, after those about permissions
	made, err := b.makeToken(ctx, r, blank, req.MaxLifetimeMillis)
	if err != nil {
		blank.Issued, blank.Ends, blank.Max = -1, -1, -1
		resp := blank.Response(req, []byte{})
		resp.ErrorCode = refusal.Code(err)
		return resp
	}
	return made.Response(req, b.Tokens.Key.HMAC(made.ID))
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
