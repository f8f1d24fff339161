package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"

	"kdrill/internal/certs"
)

// Transport returns a transport for the server. It accepts the same certificates as [Settings.TLSTo]; warn may be nil. It
// does not repeat a refused login: see [LimitLogins].
func (s Server) Transport(warn func(string)) http.RoundTripper {
	service := fmt.Sprint(s.URL, s.Headers)
	return &withHeaders{RoundTripper: LimitLogins(s.transport(warn), service), firstUser: s.User, server: s, retries: s.retries}
}

func (s Server) transport(warn func(string)) http.RoundTripper {
	config := cmp.Or(s.TLS, &tls.Config{})
	transport := s.Route.Transport()
	transport.TLSClientConfig = config // for connections through a proxy
	transport.DialTLSContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		return s.Route.DialTLS(ctx, address, toHost(config, address, warn))
	}
	return KeepTLS(transport)
}

// withHeaders adds the server's headers and a current token to each request, except after a redirect to another host.
type withHeaders struct {
	http.RoundTripper
	firstUser string // the user that callers put into their requests

	mu      sync.Mutex
	server  Server
	retries int64 // the value of the global counter when the settings were read
}

// AwaitToken waits for the token of a transport from [Server.Transport], if it needs one. Callers can then keep that time out
// of their limit for the server.
func AwaitToken(ctx context.Context, transport http.RoundTripper) error {
	w, ok := transport.(*withHeaders)
	if !ok {
		return nil
	}
	newToken := w.current().NewToken
	if newToken == nil {
		return nil
	}
	_, err := newToken(ctx)
	if none, ok := errors.AsType[NoToken](err); ok && none.Advice != "" {
		return fmt.Errorf("%w: %s", err, none.Advice)
	}
	return err
}

// current returns the server's settings. It reads them again after [Retry], because the user may have corrected them.
func (w *withHeaders) current() Server {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.server.reload != nil && w.retries != retries.Load() {
		w.retries = retries.Load()
		if corrected, err := w.server.reload(); err == nil {
			w.server = corrected
		}
	}
	return w.server
}

func (w *withHeaders) RoundTrip(r *http.Request) (*http.Response, error) {
	first := r
	for first.Response != nil {
		first = first.Response.Request
	}
	if first.URL.Host != r.URL.Host || first.URL.Scheme != r.URL.Scheme {
		return w.RoundTripper.RoundTrip(r)
	}
	r = r.Clone(r.Context())
	server := w.current()
	for name, value := range server.Headers {
		r.Header.Set(name, value)
	}
	w.correctLogin(r, server)
	if server.NewToken != nil {
		token, err := server.NewToken(r.Context())
		if err != nil {
			return nil, err
		}
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return w.RoundTripper.RoundTrip(r)
}

// correctLogin replaces the password or token of the file in a request with the current one.
func (w *withHeaders) correctLogin(r *http.Request, server Server) {
	name, password, isBasic := r.BasicAuth()
	if isBasic && name+":"+password != w.firstUser { // it comes from a URL
		return
	}
	if name, password, ok := strings.Cut(server.User, ":"); ok && isBasic {
		r.SetBasicAuth(name, password)
	} else if server.Token != "" && !isBasic {
		r.Header.Set("Authorization", "Bearer "+server.Token)
	}
}

func toHost(config *tls.Config, address string, warn func(string)) *tls.Config {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = address
	}
	return certs.ForHost(config, host, func() {
		if warn != nil {
			warn(CommonName(host))
		}
	})
}
