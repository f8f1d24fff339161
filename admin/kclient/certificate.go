package kclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"

	"kdrill/admin/security"
	"kdrill/internal/certs"
)

// CertificateChain returns the certificates that a broker presents now, its own one first, or nil without TLS. It opens a new
// connection, because an open one outlives both the renewal and the end of a certificate. It does not log in.
func (c *Client) CertificateChain(ctx context.Context, addr string) ([]*x509.Certificate, error) {
	settings, err := c.cfg.Security()
	if err != nil || settings.TLS == nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, security.LoginTimeout)
	defer cancel()
	secured, err := c.cfg.Route.DialTLS(ctx, addr, settings.TLSTo(addr, nil))
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return []*x509.Certificate{invalid.Cert}, nil
	}
	if err != nil {
		return nil, err
	}
	chain := certs.LongestChain(secured.(*tls.Conn).ConnectionState(), settings.TLS.RootCAs)
	_ = secured.Close()
	return chain, nil
}
