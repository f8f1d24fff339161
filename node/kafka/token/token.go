package token

import (
	"crypto/hmac"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/kafka/record"
)

// Principal is a user: a type, in practice User, and a name.
type Principal struct{ Type, Name string }

// User is the only supported type of principal.
const User = "User"

// ParsePrincipal parses type:name.
func ParsePrincipal(text string) (Principal, error) {
	kind, name, ok := strings.Cut(text, ":")
	if !ok || kind == "" {
		return Principal{}, fmt.Errorf("%q is not a principal such as User:alice", text)
	}
	return Principal{kind, name}, nil
}

func (p Principal) String() string { return p.Type + ":" + p.Name }

// Token is a delegation token without its secret. Times are in milliseconds since 1970.
type Token struct {
	ID                string
	Owner             Principal   // the user that the token represents
	Requester         Principal   // the user that requested it
	Renewers          []Principal // users that may renew and expire it, besides the owner
	Issued, Ends, Max int64       // Ends may be changed, but never exceeds Max
}

// Requested returns the token that a user asks for, without id and times. It represents that user, unless the request
// names another owner. The error reports a renewer that is no user.
func Requested(req *kmsg.CreateDelegationTokenRequest, who Principal) (t Token, err error) {
	t.Owner, t.Requester = who, who
	if req.OwnerPrincipalName != nil && *req.OwnerPrincipalName != "" {
		t.Owner.Name = *req.OwnerPrincipalName
		if req.OwnerPrincipalType != nil {
			t.Owner.Type = *req.OwnerPrincipalType
		}
	}
	for _, r := range req.Renewers {
		if r.PrincipalType != User {
			return t, kerr.InvalidPrincipalType
		}
		t.Renewers = append(t.Renewers, Principal{r.PrincipalType, r.PrincipalName})
	}
	return t, nil
}

// Response returns the response to the request that has created a token.
func (t Token) Response(req *kmsg.CreateDelegationTokenRequest, hmac []byte) *kmsg.CreateDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	resp.PrincipalType, resp.PrincipalName = t.Owner.Type, t.Owner.Name
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = t.Requester.Type, t.Requester.Name
	resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = t.Issued, t.Ends, t.Max
	resp.TokenID, resp.HMAC = t.ID, hmac
	return resp
}

// Expired reports whether a token has expired.
func (t Token) Expired(now int64) bool { return t.Max < now || t.Ends < now }

// Concerns reports whether a user requested a token or may change it, and therefore may see it.
func (t Token) Concerns(who Principal) bool { return who == t.Requester || t.mayChange(who) }

func (t Token) mayChange(who Principal) bool {
	return who == t.Owner || slices.Contains(t.Renewers, who)
}

// Key creates tokens. Lifetimes are in milliseconds.
type Key struct {
	Secret      string // delegation.token.secret.key
	MaxLifetime int64  // delegation.token.max.lifetime.ms
	Lifetime    int64  // delegation.token.expiry.time.ms: lifetime without a renewal
}

// HMAC returns the secret of a token.
func (k Key) HMAC(id string) []byte {
	mac := hmac.New(sha512.New, []byte(k.Secret))
	mac.Write([]byte(id))
	return mac.Sum(nil)
}

// Password returns a token's secret in the form that clients use.
func (k Key) Password(id string) string { return base64.StdEncoding.EncodeToString(k.HMAC(id)) }

// Make sets the lifetime of a token. If most is 0 or less, the maximum applies.
func (k Key) Make(t Token, most, now int64) Token {
	if most <= 0 || most > k.MaxLifetime {
		most = k.MaxLifetime
	}
	t.Issued, t.Max = now, now+most
	t.Ends = min(t.Max, now+k.Lifetime)
	return t
}

// Renew extends a token to period from now. A negative period means the default.
func (k Key) Renew(t Token, who Principal, period, now int64) (Token, error) {
	switch {
	case !t.mayChange(who):
		return t, kerr.DelegationTokenOwnerMismatch
	case t.Expired(now):
		return t, kerr.DelegationTokenExpired
	}
	if period < 0 {
		period = k.Lifetime
	}
	t.Ends = endAfter(t, period, now)
	return t, nil
}

// Expire limits a token to period from now. With a negative period it ends at once, and remove is true.
func (k Key) Expire(t Token, who Principal, period, now int64) (after Token, remove bool, err error) {
	switch {
	case !t.mayChange(who):
		return t, false, kerr.DelegationTokenOwnerMismatch
	case period < 0:
		t.Ends = now
		return t, true, nil
	case t.Expired(now):
		return t, false, kerr.DelegationTokenExpired
	}
	t.Ends = endAfter(t, period, now)
	return t, false, nil
}

// endAfter returns period from now, limited to the token's maximum. It also handles extremely large periods.
func endAfter(t Token, period, now int64) int64 { return now + min(period, t.Max-now) }

// Encode returns the data of a token's znode.
func (t Token) Encode() []byte {
	renewers := make([]string, 0, len(t.Renewers))
	for _, r := range t.Renewers {
		renewers = append(renewers, layout.Sanitize(r.String()))
	}
	return layout.Encode(layout.DelegationTokenInfo{
		Version: 3, Owner: layout.Sanitize(t.Owner.String()), TokenRequester: layout.Sanitize(t.Requester.String()), Renewers: renewers,
		IssueTimestamp: t.Issued, MaxTimestamp: t.Max, ExpiryTimestamp: t.Ends, TokenID: t.ID,
	})
}

// Decode is the inverse of Encode. It also reads the formats of older brokers.
func Decode(path string, data []byte) (Token, error) {
	info, err := layout.Decode[layout.DelegationTokenInfo](path, data)
	if err != nil {
		return Token{}, err
	}
	if info.Version < 1 || info.Version > 3 {
		return Token{}, fmt.Errorf("%s: unknown version %d", path, info.Version)
	}
	t := Token{ID: info.TokenID, Issued: info.IssueTimestamp, Max: info.MaxTimestamp, Ends: info.ExpiryTimestamp}
	if t.Owner, err = desanitized(path, info.Owner); err != nil {
		return Token{}, err
	}
	t.Requester = t.Owner
	if info.Version >= 3 {
		if t.Requester, err = desanitized(path, info.TokenRequester); err != nil {
			return Token{}, err
		}
	}
	for _, text := range info.Renewers {
		r, err := desanitized(path, text)
		if err != nil {
			return Token{}, err
		}
		t.Renewers = append(t.Renewers, r)
	}
	return t, nil
}

func desanitized(path, text string) (Principal, error) {
	plain, err := layout.Unsanitize(text)
	if err != nil {
		return Principal{}, fmt.Errorf("%s: %w", path, err)
	}
	p, err := ParsePrincipal(plain)
	if err != nil {
		return Principal{}, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// FromRecord reads a token in the metadata log of a KRaft cluster.
func FromRecord(r *record.DelegationToken) (Token, error) {
	t := Token{ID: r.TokenID, Issued: r.IssueTimestamp, Max: r.MaxTimestamp, Ends: r.ExpirationTimestamp}
	var errs [2]error
	t.Owner, errs[0] = ParsePrincipal(r.Owner)
	t.Requester, errs[1] = ParsePrincipal(r.Requester)
	for _, text := range r.Renewers {
		p, err := ParsePrincipal(text)
		if err != nil {
			return t, err
		}
		t.Renewers = append(t.Renewers, p)
	}
	return t, errors.Join(errs[:]...)
}

// Record is the inverse of FromRecord.
func (t Token) Record() *record.DelegationToken {
	r := &record.DelegationToken{
		Owner: t.Owner.String(), Requester: t.Requester.String(), TokenID: t.ID,
		IssueTimestamp: t.Issued, MaxTimestamp: t.Max, ExpirationTimestamp: t.Ends,
	}
	for _, renewer := range t.Renewers {
		r.Renewers = append(r.Renewers, renewer.String())
	}
	return r
}
