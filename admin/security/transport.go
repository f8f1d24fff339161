package security

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"

	"kdrill/internal/certs"
)

// Transport returns a transport for a schema registry or token endpoint. It accepts the same certificates as
// [Settings.TLSTo]; warn may be nil.
func Transport(config *tls.Config, warn func(string)) *http.Transport {
	if config == nil {
		config = &tls.Config{}
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = config // for connections through a proxy
	transport.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		return (&tls.Dialer{Config: toHost(config, address, warn)}).DialContext(ctx, network, address)
	}
	return transport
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
