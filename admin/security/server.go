package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"kdrill/internal/route"
)

// Server is the address and login of a server with an HTTP API: a schema registry or a Kafka Connect worker.
type Server struct {
	URL   string // one or more URLs, separated by commas; empty for none
	User  string // name:password, empty for none
	Token string // instead of a user, empty for none
	// NewToken replaces Token if it is not nil.
	NewToken func(context.Context) (string, error)
	Headers  map[string]string // for each request
	TLS      *tls.Config
	Route    *route.Route

	reload  func() (Server, error) // reads the settings again; nil without a file
	retries int64                  // the value of the global counter when reload was set
}

// URL is one URL of a server. Its login is separate, so that no message shows it.
type URL struct {
	*url.URL
	Login *url.Userinfo // nil for none
}

// URLs returns the URLs of a server with their logins. what and example describe them in errors.
func (s Server) URLs(what, example string) (all []URL, err error) {
	for text := range strings.SplitSeq(s.URL, ",") {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		at, err := url.Parse(text)
		if err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
			if strings.Contains(text, "@") {
				return nil, errors.New("the URL of the " + what + " is not valid: in its login, write %2F instead of /, %40 instead of @ and %2C instead of a comma")
			}
			all = nil
			break
		}
		login := at.User
		if name, password, ok := strings.Cut(s.User, ":"); login == nil && ok {
			login = url.UserPassword(name, password)
		}
		at.User = nil
		all = append(all, URL{at, login})
	}
	if all == nil {
		return nil, fmt.Errorf("the address of the %s is not a URL: write %s", what, example)
	}
	return all, nil
}

// RegistryURLs is [Server.URLs] for a schema registry.
func (s Server) RegistryURLs() ([]URL, error) { return s.URLs("schema registry", "http://host:8081") }

// connectPrefix begins kdrill's own settings for Kafka Connect.
const connectPrefix = "connect."

// connect returns the settings for Kafka Connect: connect.url, connect.basic.auth.user.info, connect.bearer.auth.token
// and connect.ssl.*.
func (f *file) connect() (s Server, err error) {
	s = Server{URL: f.get(connectPrefix + "url"), User: f.get(connectPrefix + "basic.auth.user.info"), Token: f.get(connectPrefix + "bearer.auth.token")}
	if s.TLS, err = f.tls(connectPrefix + "ssl."); err != nil {
		s.TLS = withoutTLS(err).TLS
	}
	if unset := f.checkProvided(connectPrefix+"basic.auth.", connectPrefix+"bearer.auth."); unset != nil {
		return Server{URL: s.URL, TLS: s.TLS}, cmp.Or(err, unset)
	}
	return s, err
}
