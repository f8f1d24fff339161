package security

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"kdrill/internal/lazy"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// requestToken sends the secret as Basic authentication, and then in the body if the endpoint may want it there. It stores
// the form that works in config. The library's own detection sends the second form after every error.
func requestToken(ctx context.Context, config *clientcredentials.Config) (*oauth2.Token, error) {
	if config.AuthStyle != oauth2.AuthStyleAutoDetect {
		return config.Token(ctx)
	}
	attempt := *config
	attempt.AuthStyle = oauth2.AuthStyleInHeader
	token, err := attempt.Token(ctx)
	if err != nil && mayWantBody(err) {
		attempt.AuthStyle = oauth2.AuthStyleInParams
		token, err = attempt.Token(ctx)
	}
	if err == nil {
		config.AuthStyle = attempt.AuthStyle
	}
	return token, err
}

var (
	// otherFaults are the error codes that are not about the client's authentication: RFC 6749, 5.2, and RFC 8707.
	otherFaults = []string{"invalid_grant", "invalid_scope", "invalid_target", "unsupported_grant_type", "temporarily_unavailable"}
	// knownClient matches descriptions that an endpoint can only give after it has read the credentials.
	knownClient = lazy.Regexp(`(?i)\b(expired|locked|disabled|revoked)\b`)
	// openReason matches descriptions that list alternatives, or that concern the form of the request.
	openReason = lazy.Regexp(`(?i)\b(or|missing|required|basic|header|body|method)\b`)
)

// mayWantBody reports whether an endpoint may have ignored or rejected Basic authentication as such. A plain invalid_client
// leaves that possible: RFC 6749 has the same code for a wrong secret, a missing one and an unsupported method.
func mayWantBody(err error) bool {
	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	if !answered {
		_, noResponse := errors.AsType[*url.Error](err)
		return !noResponse
	}
	status := answer.Response.StatusCode
	unavailable := TemporaryStatus(status) && status != http.StatusInternalServerError // a missing field can cause status 500
	if unavailable || slices.Contains(otherFaults, answer.ErrorCode) {
		return false
	}
	return !knownClient().MatchString(answer.ErrorDescription) || openReason().MatchString(answer.ErrorDescription)
}
