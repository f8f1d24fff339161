package security

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"kdrill/internal/userfile"
)

// assumedLifetime is for a token that does not show when it expires. gcloud prints a cached token until about four minutes before
// its end.
const assumedLifetime = 3 * time.Minute

// tokenSource is a [credentialSource] of bearer tokens.
type tokenSource interface {
	credentialSource
	get(context.Context) (string, error)
}

// fetchedTokens are the tokens of a command or a token endpoint.
type fetchedTokens struct{ *source[string] }

func (t fetchedTokens) prepare(ctx context.Context, _ string) error {
	_, err := t.get(ctx)
	return err
}

func (fetchedTokens) files() []string { return nil }
func (t fetchedTokens) filesChanged() { t.reset() }

// localTokens are tokens that cost nothing to get again.
type localTokens struct {
	read  func() (string, error)
	paths []string
}

func (t localTokens) get(context.Context) (string, error) { return t.read() }
func (t localTokens) files() []string                     { return t.paths }
func (localTokens) discard()                              {}
func (localTokens) filesChanged()                         {}

func (t localTokens) prepare(context.Context, string) error {
	_, err := t.read()
	return err
}

// tokensInFile returns the token in a file. The program that writes the file also renews the token.
func tokensInFile(path string) tokenSource {
	return localTokens{paths: []string{path}, read: func() (string, error) {
		data, err := userfile.Text(path)
		if err != nil {
			return "", NoToken{From: path, Err: reason(err)}
		}
		return strings.TrimSpace(string(data)), nil
	}}
}

// endpointTimeout limits a request to a token endpoint or to AWS.
const endpointTimeout = 20 * time.Second

// tokenEndpoint is a server that exchanges the id and secret of a client for a token.
type tokenEndpoint struct {
	url, id, secret string
	scope, audience string
	timeout         time.Duration
	trust           string // the settings of client, so that a corrected file gets another source
	advice          string
}

// tokens returns the source of the endpoint's tokens.
func (e tokenEndpoint) tokens(host string, client *http.Client) tokenSource {
	config := &clientcredentials.Config{ClientID: e.id, ClientSecret: e.secret, TokenURL: e.url, Scopes: strings.Fields(e.scope)}
	if e.audience != "" {
		config.EndpointParams = url.Values{"audience": {e.audience}}
	}
	fetch := func() (string, time.Time, error) {
		ctx, cancel := context.WithTimeout(context.Background(), e.timeout)
		defer cancel()
		token, err := requestToken(context.WithValue(ctx, oauth2.HTTPClient, client), config)
		if err != nil {
			return "", time.Time{}, e.explain(err)
		}
		return token.AccessToken, endOf(token), nil
	}
	return fetchedTokens{sharedTokens(e, &source[string]{name: host, advice: e.advice, fetch: fetch})}
}

// explain returns the error of a request for a token without the URL, and without a body that may repeat the secret.
func (e tokenEndpoint) explain(err error) error {
	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	if !answered {
		return Cause(err)
	}
	details := strings.Trim(answer.ErrorCode+": "+answer.ErrorDescription, ": ")
	err = fmt.Errorf("status %d%s", answer.Response.StatusCode, quote(details, e.secret))
	if TemporaryStatus(answer.Response.StatusCode) || answer.ErrorCode == "temporarily_unavailable" {
		return err
	}
	return refusedError{err}
}

// TemporaryStatus reports whether an HTTP status is no verdict on the request.
func TemporaryStatus(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusRequestTimeout || status == http.StatusTooManyRequests
}

// endOf returns when a token expires. The field expires_in of the response is optional, and brokers go by the JWT.
func endOf(token *oauth2.Token) time.Time {
	end := token.Expiry
	claimed := claimedEnd(token.AccessToken)
	if claimed.After(time.Now()) && (end.IsZero() || claimed.Before(end)) {
		end = claimed
	}
	return cmp.Or(end, time.Now().Add(assumedLifetime))
}

// claimedEnd returns the claim exp of a JWT, or zero.
func claimedEnd(token string) time.Time {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}
	}
	data, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(parts[1], "="))
	if err != nil {
		return time.Time{}
	}
	var claims struct{ Exp float64 }
	if json.Unmarshal(data, &claims) != nil || claims.Exp <= 0 {
		return time.Time{}
	}
	return time.Unix(int64(claims.Exp), 0)
}
