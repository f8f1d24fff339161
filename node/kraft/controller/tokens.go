package controller

import (
	"context"
	"crypto/hmac"
	"encoding/base64"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/record"
	"kdrill/node/kafka/token"
)

// AnswerToken answers a request that creates, renews or expires a delegation token. These depend on who sent them.
func (c *Controller) AnswerToken(ctx context.Context, req kmsg.Request, who token.Principal) (kmsg.Response, error) {
	resp, err := ask(ctx, c, func(t *term) (kmsg.Response, error) {
		if t.settings.TokenKey().Secret == "" {
			return nil, kerr.DelegationTokenAuthDisabled
		}
		switch req := req.(type) {
		case *kmsg.CreateDelegationTokenRequest:
			return t.createToken(req, who)
		case *kmsg.RenewDelegationTokenRequest:
			return t.renewToken(req, who)
		case *kmsg.ExpireDelegationTokenRequest:
			return t.expireToken(req, who)
		}
		return nil, kerr.UnsupportedVersion
	})
	if err != nil {
		return nil, err
	}
	resp.SetVersion(req.GetVersion())
	return resp, nil
}

// createToken serves CreateDelegationToken, versions 1 to 3.
func (t *term) createToken(req *kmsg.CreateDelegationTokenRequest, who token.Principal) (*kmsg.CreateDelegationTokenResponse, error) {
	id := newID()
	blank := token.Token{ID: base64.RawURLEncoding.EncodeToString(id[:]), Owner: Owner(req, who), Requester: who}
	for _, r := range req.Renewers {
		if r.PrincipalType != token.User {
			return nil, kerr.InvalidPrincipalType
		}
		blank.Renewers = append(blank.Renewers, token.Principal{Type: r.PrincipalType, Name: r.PrincipalName})
	}
	key := t.settings.TokenKey()
	made := key.Make(blank, req.MaxLifetimeMillis, time.Now().UnixMilli())
	t.write(made.Record())
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	resp.PrincipalType, resp.PrincipalName = made.Owner.Type, made.Owner.Name
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = who.Type, who.Name
	resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = made.Issued, made.Ends, made.Max
	resp.TokenID, resp.HMAC = made.ID, key.HMAC(made.ID)
	return resp, nil
}

// Owner returns the user that a new token will represent: the sender, unless the request names another one.
func Owner(req *kmsg.CreateDelegationTokenRequest, who token.Principal) token.Principal {
	if req.OwnerPrincipalName != nil && *req.OwnerPrincipalName != "" {
		who.Name = *req.OwnerPrincipalName
		if req.OwnerPrincipalType != nil {
			who.Type = *req.OwnerPrincipalType
		}
	}
	return who
}

// renewToken serves RenewDelegationToken, versions 1 and 2.
func (t *term) renewToken(req *kmsg.RenewDelegationTokenRequest, who token.Principal) (*kmsg.RenewDelegationTokenResponse, error) {
	now, err := t.findToken(req.HMAC)
	if err != nil {
		return nil, err
	}
	key := t.settings.TokenKey()
	period := req.RenewTimeMillis
	if period <= 0 || period > key.Lifetime { // unlike with ZooKeeper, where only the token's own maximum counts
		period = key.Lifetime
	}
	next, err := key.Renew(now, who, period, time.Now().UnixMilli())
	if err != nil {
		return nil, err
	}
	t.write(next.Record())
	resp := req.ResponseKind().(*kmsg.RenewDelegationTokenResponse)
	resp.ExpiryTimestamp = next.Ends
	return resp, nil
}

// expireToken serves ExpireDelegationToken, versions 1 and 2.
func (t *term) expireToken(req *kmsg.ExpireDelegationTokenRequest, who token.Principal) (*kmsg.ExpireDelegationTokenResponse, error) {
	now, err := t.findToken(req.HMAC)
	if err != nil {
		return nil, err
	}
	next, remove, err := t.settings.TokenKey().Expire(now, who, req.ExpiryPeriodMillis, time.Now().UnixMilli())
	switch {
	case err != nil:
		return nil, err
	case remove:
		t.write(&record.RemoveDelegationToken{TokenID: now.ID})
	default:
		t.write(next.Record())
	}
	resp := req.ResponseKind().(*kmsg.ExpireDelegationTokenResponse)
	resp.ExpiryTimestamp = next.Ends
	return resp, nil
}

func (t *term) findToken(secret []byte) (token.Token, error) {
	key := t.settings.TokenKey()
	for id, r := range t.ahead.Tokens.All() {
		if hmac.Equal(key.HMAC(id), secret) {
			return token.FromRecord(r)
		}
	}
	return token.Token{}, kerr.DelegationTokenNotFound
}

// removeExpired removes the tokens that have expired.
func (t *term) removeExpired() {
	for id, r := range t.ahead.Tokens.All() {
		if r.ExpirationTimestamp < time.Now().UnixMilli() {
			t.write(&record.RemoveDelegationToken{TokenID: id})
		}
	}
}
