package auth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/lazy"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

// bearer checks OAUTHBEARER tokens (RFC 7628) like Apache's two validators: either unsecured tokens, or signed ones
// with the keys of a JSON Web Key Set.
type bearer struct {
	keys      *keySet // nil: tokens are unsecured
	subject   string  // the claim with the principal
	scope     string  // the claim with the scopes
	required  []string
	skew      time.Duration
	issuer    string
	audiences []string
}

// claims are the checked claims of a token.
type claims struct {
	jwt.Claims
	all map[string]any
}

func (c *claims) UnmarshalJSON(data []byte) error {
	return errors.Join(json.Unmarshal(data, &c.Claims), json.Unmarshal(data, &c.all))
}

// check returns the user of a token and its expiration time.
func (b *bearer) check(token string, now time.Time) (Identity, error) {
	c, err := b.read(token)
	if err != nil {
		return Identity{}, err
	}
	if c.Expiry == nil {
		return Identity{}, errors.New("the token has no expiration time (exp)")
	}
	want := jwt.Expected{Time: now}
	if b.keys != nil {
		if c.IssuedAt == nil {
			return Identity{}, errors.New("the token has no time of issue (iat)")
		}
		if len(b.audiences) == 0 && len(c.Audience) > 0 {
			return Identity{}, errors.New("the token has an audience (aud): set sasl.oauthbearer.expected.audience")
		}
		c.IssuedAt = nil // it may be in the future
		want.Issuer, want.AnyAudience = b.issuer, b.audiences
	} else {
		c.NotBefore = nil // Apache's validator of unsecured tokens ignores it
	}
	if err := c.ValidateWithLeeway(want, b.skew); err != nil {
		return Identity{}, fmt.Errorf("%s", strings.TrimPrefix(err.Error(), "go-jose/go-jose/jwt: "))
	}
	if !now.Add(-b.skew).Before(c.Expiry.Time()) {
		return Identity{}, errors.New("the token has expired")
	}
	scopes := scopesOf(c.all[b.scope])
	for _, scope := range b.required {
		if !slices.Contains(scopes, scope) {
			return Identity{}, &scopeError{b.required}
		}
	}
	name, _ := c.all[b.subject].(string)
	if name = strings.TrimSpace(name); name == "" {
		return Identity{}, fmt.Errorf("the token has no principal in its claim %s", b.subject)
	}
	return Identity{User: name, Expires: c.Expiry.Time()}, nil
}

// read returns the claims of a token after checking its signature, or that it is unsigned if unsecured tokens are
// configured.
func (b *bearer) read(token string) (*claims, error) {
	c := new(claims)
	if b.keys == nil {
		return c, readUnsecured(token, c)
	}
	signed, err := jwt.ParseSigned(token, algorithms)
	if err != nil {
		return nil, fmt.Errorf("the token is not signed correctly: %w", err)
	}
	keys, err := b.keys.find(context.Background(), signed.Headers[0].KeyID)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if err = signed.Claims(key, c); err == nil {
			return c, nil
		}
	}
	return nil, fmt.Errorf("no key of %s matches the token's signature", b.keys.from)
}

// algorithms lists the supported signatures. Each key only works with the algorithms of its type.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA, jose.HS256, jose.HS384, jose.HS512,
}

// scopesOf reads a list of scopes. As in Apache's validators, a text is a single scope, even if it contains blanks.
func scopesOf(claim any) (scopes []string) {
	switch claim := claim.(type) {
	case string:
		return []string{strings.TrimSpace(claim)}
	case []any:
		for _, scope := range claim {
			scopes = append(scopes, fmt.Sprint(scope))
		}
	}
	return scopes
}

// scopeError reports a missing scope.
type scopeError struct{ required []string }

func (e *scopeError) Error() string {
	return fmt.Sprintf("the token lacks one of the scopes %v", e.required)
}

// bearerServer is the broker's side of one conversation.
type bearerServer struct {
	*bearer
	refused error // the reason of a refusal, which was sent to the client: the client must now end the exchange
	refusal string
}

// firstMessage matches n,[a=id],^Aauth=Bearer token^A, optional further fields that each end with ^A, and a final ^A.
var firstMessage = lazy.Regexp(`^n,(?:a=([^,]+))?,\x01((?:[A-Za-z]+=[\x21-\x7e \t\r\n]+\x01)*)\x01$`)

var bearerToken = lazy.Regexp(`(?i)^bearer +([-_~+/.a-z0-9]+=*)$`)

// step handles a message of the client. If its token is refused, the client receives the reason as JSON and answers
// with ^A.
func (s *bearerServer) step(message []byte, now time.Time) (who Identity, answer []byte, done bool, err error) {
	if s.refused != nil {
		return who, nil, false, s.refused
	}
	fields := firstMessage().FindStringSubmatch(string(message))
	if fields == nil {
		return who, nil, false, errors.New("the first message does not have the form n,[a=id],^Aauth=Bearer TOKEN^A^A")
	}
	var token []string
	for field := range strings.SplitSeq(fields[2], "\x01") {
		if value, ok := strings.CutPrefix(field, "auth="); ok {
			token = bearerToken().FindStringSubmatch(value)
		}
	}
	if token == nil {
		return who, nil, false, errors.New("the first message has no bearer token")
	}
	if who, s.refused = s.check(token[1], now); s.refused != nil {
		s.refusal = `{"status":"invalid_token"}`
		if lacks, ok := errors.AsType[*scopeError](s.refused); ok {
			s.refusal = fmt.Sprintf(`{"status":"insufficient_scope", "scope":"[%s]"}`, strings.Join(lacks.required, ", "))
		}
		return who, []byte(s.refusal), false, nil
	}
	if id, named := saslName(fields[1]); id != "" && (!named || id != who.User) {
		return who, nil, false, errors.New("the client asks for the authorization id of another user")
	}
	return who, []byte{}, true, nil
}

// The classes of Apache's validators: for unsecured tokens, which is the default, and for signed ones.
const (
	handlerKey       = "oauthbearer.sasl.server.callback.handler.class"
	keysKey          = "sasl.oauthbearer.jwks.endpoint.url"
	unsecuredHandler = "org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
	signedHandler    = "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"
	oldSignedHandler = "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler"
)

// readBearer reads the settings for a listener's tokens.
func readBearer(p Properties, l login) (*bearer, error) {
	get := func(key string) string { return strings.TrimSpace(first(p, "oauthbearer."+key, key)) }
	url := get(keysKey)
	switch handler := first(p, handlerKey, "sasl.server.callback.handler.class"); handler {
	case "", unsecuredHandler:
		if p.Own("oauthbearer."+keysKey) != "" || p.Own(keysKey) != "" { // the broker's own setting may be meant for other listeners
			return nil, wrong(keysKey, "is only used for signed tokens: set listener.name.NAME.%s=%s", handlerKey, signedHandler)
		}
		return readUnsecuredBearer(l)
	case signedHandler, oldSignedHandler:
	default:
		return nil, wrong(handlerKey, "%s is not supported: set it to %s for signed tokens, or leave it out for unsecured ones", handler, signedHandler)
	}
	if url == "" {
		return nil, wrong(keysKey, "is missing: signed tokens need keys from a server, https://…, or from a file, file:///…")
	}
	b := &bearer{
		subject: get("sasl.oauthbearer.sub.claim.name"), scope: get("sasl.oauthbearer.scope.claim.name"), issuer: get("sasl.oauthbearer.expected.issuer"),
		skew: time.Duration(number(get("sasl.oauthbearer.clock.skew.seconds"))) * time.Second,
	}
	for audience := range strings.SplitSeq(get("sasl.oauthbearer.expected.audience"), ",") {
		if audience = strings.TrimSpace(audience); audience != "" {
			b.audiences = append(b.audiences, audience)
		}
	}
	var err error
	b.keys, err = openKeySet(url, millis(get("sasl.oauthbearer.jwks.endpoint.refresh.ms")), millis(get("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms")))
	if err != nil {
		return nil, wrong(keysKey, "%w", err)
	}
	return b, nil
}

// readUnsecuredBearer reads the options unsecuredValidator… of the login module.
func readUnsecuredBearer(l login) (*bearer, error) {
	const prefix = "unsecuredValidator"
	b := &bearer{subject: l.options[prefix+"PrincipalClaimName"], scope: l.options[prefix+"ScopeClaimName"], required: strings.Fields(l.options[prefix+"RequiredScope"])}
	b.subject, b.scope = cmp.Or(strings.TrimSpace(b.subject), "sub"), cmp.Or(strings.TrimSpace(b.scope), "scope")
	if text := strings.TrimSpace(l.options[prefix+"AllowableClockSkewMs"]); text != "" {
		skew, err := strconv.Atoi(text)
		if err != nil || skew < 0 {
			return nil, wrong("sasl.enabled.mechanisms", "OAUTHBEARER: %sAllowableClockSkewMs is not a number of milliseconds", prefix)
		}
		b.skew = time.Duration(skew) * time.Millisecond
	}
	return b, nil
}
