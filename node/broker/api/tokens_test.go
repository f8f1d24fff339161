package api

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/token"
	"kdrill/node/kafka/wire"
)

// requestOf makes a request as it comes in over a listener.
func requestOf(listener, principal string, byToken bool, body kmsg.Request) *wire.Request {
	return &wire.Request{Key: body.Key(), Body: body, Conn: &wire.ConnInfo{Listener: listener, Principal: principal, ByToken: byToken, Remote: hostAddr("127.0.0.1:1")}}
}

type hostAddr string

func (a hostAddr) Network() string { return "tcp" }

func (a hostAddr) String() string { return string(a) }

// tokenless is a broker that only knows its listeners.
func tokenless() *Broker {
	b := &Broker{Log: slog.New(slog.DiscardHandler), Settings: new(settings.Settings)}
	var listening settings.Listening
	for _, protocol := range []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"} {
		listening.Listeners = append(listening.Listeners, settings.Listener{Name: protocol, Protocol: protocol})
	}
	b.Listening = func() *settings.Listening { return &listening }
	return b
}

func TestWhereTokensMayBeAskedFor(t *testing.T) {
	name := "bob"
	for _, c := range []struct {
		listener, who string
		byToken       bool
		req           kmsg.CreateDelegationTokenRequest
		want          *kerr.Error
	}{
		{"PLAINTEXT", wire.Anonymous, false, kmsg.CreateDelegationTokenRequest{}, kerr.DelegationTokenRequestNotAllowed},
		{"SSL", wire.Anonymous, false, kmsg.CreateDelegationTokenRequest{}, kerr.DelegationTokenRequestNotAllowed},
		{"SSL", "User:alice", false, kmsg.CreateDelegationTokenRequest{}, kerr.DelegationTokenAuthDisabled},
		{"SASL_PLAINTEXT", "User:alice", false, kmsg.CreateDelegationTokenRequest{}, kerr.DelegationTokenAuthDisabled},
		{"SASL_SSL", "User:alice", true, kmsg.CreateDelegationTokenRequest{}, kerr.DelegationTokenRequestNotAllowed},
		{"SASL_SSL", "User:alice", false, kmsg.CreateDelegationTokenRequest{Renewers: []kmsg.CreateDelegationTokenRequestRenewer{{PrincipalType: "Group"}}}, kerr.InvalidPrincipalType},
		{"SASL_SSL", "User:alice", false, kmsg.CreateDelegationTokenRequest{OwnerPrincipalName: &name}, kerr.DelegationTokenAuthorizationFailed},
		{"SASL_SSL", "User:bob", false, kmsg.CreateDelegationTokenRequest{OwnerPrincipalName: &name}, kerr.DelegationTokenAuthDisabled},
	} {
		b := tokenless()
		b.ACLs = new(state.ACLs)
		b.ACLs.Rules.Store(authorizer.New(authorizer.Settings{}))
		resp := b.createToken(t.Context(), requestOf(c.listener, c.who, c.byToken, &c.req), &c.req)
		if resp.ErrorCode != c.want.Code || resp.ExpiryTimestamp != -1 || len(resp.HMAC) != 0 {
			t.Errorf("%s over %s: %v, want %v", c.who, c.listener, kerr.ErrorForCode(resp.ErrorCode), c.want)
		}
	}
	b := tokenless()
	asks := requestOf("SASL_SSL", "User:alice", false, &kmsg.RenewDelegationTokenRequest{})
	for what, code := range map[string]int16{
		"renew":    b.renewToken(t.Context(), asks, &kmsg.RenewDelegationTokenRequest{}).ErrorCode,
		"expire":   b.expireToken(t.Context(), asks, &kmsg.ExpireDelegationTokenRequest{}).ErrorCode,
		"describe": b.describeTokens(t.Context(), asks, &kmsg.DescribeDelegationTokenRequest{}).ErrorCode,
	} {
		if code != kerr.DelegationTokenAuthDisabled.Code {
			t.Errorf("%s: %v", what, kerr.ErrorForCode(code))
		}
	}
}

// Alice has two tokens, one of which bob may renew; carol has one that alice had made.
func TestWhoSeesWhichTokens(t *testing.T) {
	b := tokenless()
	key := token.Key{Secret: "s"}
	b.Tokens = &state.Tokens{Key: key, Cache: token.NewCache(key)}
	user := func(name string) token.Principal { return token.Principal{Type: token.User, Name: name} }
	b.Tokens.Cache.Put(token.Token{ID: "a", Owner: user("alice"), Requester: user("alice")})
	b.Tokens.Cache.Put(token.Token{ID: "ab", Owner: user("alice"), Requester: user("alice"), Renewers: []token.Principal{user("bob")}})
	b.Tokens.Cache.Put(token.Token{ID: "c", Owner: user("carol"), Requester: user("alice")})
	b.ACLs = new(state.ACLs)
	rules := authorizer.New(authorizer.Settings{})
	for kind, entry := range map[kmsg.ACLResourceType]authorizer.Entry{
		kmsg.ACLResourceTypeDelegationToken: {Principal: "User:dave", Host: authorizer.AnyHost, Operation: kmsg.ACLOperationDescribe, Permission: kmsg.ACLPermissionTypeAllow},
		kmsg.ACLResourceTypeUser:            {Principal: "User:erin", Host: authorizer.AnyHost, Operation: kmsg.ACLOperationDescribeTokens, Permission: kmsg.ACLPermissionTypeAllow},
	} {
		name := map[kmsg.ACLResourceType]string{kmsg.ACLResourceTypeDelegationToken: "a", kmsg.ACLResourceTypeUser: "User:carol"}[kind]
		rules = rules.With(authorizer.Resource{Type: kind, Name: name, Pattern: kmsg.ACLResourcePatternTypeLiteral}, []authorizer.Entry{entry})
	}
	b.ACLs.Rules.Store(rules)
	for _, c := range []struct {
		who    string
		owners []string // nil: all
		want   string
	}{
		{"alice", nil, "a ab c"},
		{"alice", []string{}, ""},
		{"alice", []string{"carol", "bob"}, "ab c"},
		{"bob", nil, "ab"},
		{"carol", nil, "c"},
		{"dave", nil, "a"},
		{"erin", nil, "c"},
		{"erin", []string{"bob"}, ""},
		{"eve", nil, ""},
	} {
		req := kmsg.NewPtrDescribeDelegationTokenRequest()
		if c.owners != nil {
			req.Owners = []kmsg.DescribeDelegationTokenRequestOwner{}
		}
		for _, o := range c.owners {
			req.Owners = append(req.Owners, kmsg.DescribeDelegationTokenRequestOwner{PrincipalType: token.User, PrincipalName: o})
		}
		var got []string
		for _, d := range b.describeTokens(t.Context(), requestOf("SASL_SSL", "User:"+c.who, false, req), req).TokenDetails {
			got = append(got, d.TokenID)
		}
		slices.Sort(got)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s sees %v of %v, want %s", c.who, got, c.owners, c.want)
		}
	}
}
