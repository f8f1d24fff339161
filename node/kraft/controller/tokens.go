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
	blank, err := token.Requested(req, who)
	if err != nil {
		return nil, err
	}
	id, key := newID(), t.settings.TokenKey()
	blank.ID = base64.RawURLEncoding.EncodeToString(id[:])
	made := key.Make(blank, req.MaxLifetimeMillis, time.Now().UnixMilli())
	t.write(made.Record())
	return made.Response(req, key.HMAC(made.ID)), nil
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
