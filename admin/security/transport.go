package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"

	"kdrill/internal/certs"
)

// Transport returns a transport for the server. It accepts the same certificates as [Settings.TLSTo]; warn may be nil.
func (s Server) Transport(warn func(string)) http.RoundTripper {
	config := cmp.Or(s.TLS, &tls.Config{})
	transport := s.Route.Transport()
	transport.TLSClientConfig = config // for connections through a proxy
	transport.DialTLSContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		return s.Route.DialTLS(ctx, address, toHost(config, address, warn))
	}
	if s.NewToken != nil {
		return withToken{transport, s.NewToken}
	}
	return transport
}

// withToken adds a current token to each request, except after a redirect to another host.
type withToken struct {
	http.RoundTripper
	token func(context.Context) (string, error)
}

func (w withToken) RoundTrip(r *http.Request) (*http.Response, error) {
	first := r
	for first.Response != nil {
		first = first.Response.Request
	}
	if first.URL.Host == r.URL.Host && first.URL.Scheme == r.URL.Scheme {
		token, err := w.token(r.Context())
		if err != nil {
			return nil, err
		}
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return w.RoundTripper.RoundTrip(r)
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
