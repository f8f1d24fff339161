package auth

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
)

var tokenPart = base64.RawURLEncoding

// readUnsecured reads a token without a signature: header.claims. in base64, with the algorithm "none".
func readUnsecured(token string, into *claims) error {
	parts := strings.Split(token, ".")
	if len(parts) != 3 || parts[2] != "" {
		return errors.New("the token is signed or malformed: it must have the form HEADER.CLAIMS. with the algorithm none")
	}
	var header struct {
		Algorithm string `json:"alg"`
	}
	for i, value := range []any{&header, into} {
		data, err := tokenPart.DecodeString(strings.TrimRight(parts[i], "="))
		if err != nil || json.Unmarshal(data, value) != nil {
			return errors.New("the token is not base64-encoded JSON")
		}
	}
	if header.Algorithm != "none" {
		return errors.New(`the token's algorithm is not "none"`)
	}
	return nil
}

// unsecuredLogin creates the tokens of a broker that connects to others, as the options unsecuredLogin… of Apache's
// login module define.
func unsecuredLogin(l login) (sasl.Mechanism, error) {
	subject, seconds := l.options["unsecuredLoginPrincipalClaimName"], 3600.0
	if subject == "" {
		subject = "sub"
	}
	if text := l.options["unsecuredLoginLifetimeSeconds"]; text != "" {
		n, err := strconv.ParseFloat(text, 64)
		if err != nil || n <= 0 {
			return nil, errors.New("unsecuredLoginLifetimeSeconds is not a number above 0")
		}
		seconds = n
	}
	given := map[string]any{}
	for option, value := range l.options {
		if name, ok := strings.CutPrefix(option, "unsecuredLoginStringClaim_"); ok {
			given[name] = value
		} else if name, ok := strings.CutPrefix(option, "unsecuredLoginNumberClaim_"); ok {
			n, err := strconv.ParseFloat(value, 64)
			if err != nil {
				return nil, errors.New(option + " is not a number")
			}
			given[name] = n
		} else if name, ok := strings.CutPrefix(option, "unsecuredLoginListClaim_"); ok && value != "" {
			given[name] = strings.Split(value[1:], value[:1]) // the first character is the separator
		}
	}
	if name, ok := given[subject].(string); !ok || name == "" {
		return nil, errors.New("the login module needs unsecuredLoginStringClaim_" + subject + ", the principal of this broker")
	}
	return oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		now := float64(time.Now().UnixMilli()) / 1000
		given := cloneWith(given, map[string]any{"iat": now, "exp": now + seconds})
		text, err := json.Marshal(given)
		return oauth.Auth{Token: tokenPart.EncodeToString([]byte(`{"alg":"none"}`)) + "." + tokenPart.EncodeToString(text) + "."}, err
	}), nil
}

func cloneWith(claims, more map[string]any) map[string]any {
	for name, value := range claims {
		if _, fixed := more[name]; !fixed {
			more[name] = value
		}
	}
	return more
}
