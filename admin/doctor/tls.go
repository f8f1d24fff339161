package doctor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"kdrill/admin/security"
	"kdrill/internal/certs"
	"kdrill/internal/route"
)

// secure performs the TLS handshake on a connection. A second attempt replaces the connection in l, which the caller closes.
func (x *exam) secure(ctx context.Context, p place, l *line) (*line, tls.ConnectionState, *Finding) {
	var conn *tls.Conn
	_, err := route.Negotiate(x.settings.TLSTo(p.address, nil), func(config *tls.Config) (net.Conn, error) {
		if conn != nil {
			again, err := x.dial(ctx, p.address)
			if err != nil {
				return nil, err
			}
			_ = l.Close() // its handshake has failed
			l.Conn = again.Conn
		}
		conn = tls.Client(l.Conn, config)
		return conn, conn.HandshakeContext(ctx)
	})
	if err != nil {
		wrong := x.refusedHandshake(ctx, p, err)
		return nil, tls.ConnectionState{}, &wrong
	}
	return &line{Conn: conn}, conn.ConnectionState(), nil
}

func (x *exam) refusedHandshake(ctx context.Context, p place, err error) Finding {
	unknown, isUnknown := errors.AsType[x509.UnknownAuthorityError](err)
	name, isName := errors.AsType[x509.HostnameError](err)
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	limit, isLimited := errors.AsType[*security.SettingError](err)
	wrong := func(do, format string, args ...any) Finding { return p.wrong("TLS", do, format, args...) }
	switch {
	case isUnknown:
		return wrong(x.set("ssl.truststore.location to a store with the certificate of this authority (ssl.truststore.type=PEM, PKCS12 or JKS)"),
			"has a certificate from an authority that this client does not trust (%s)", issuer(unknown.Cert)).because(UnknownAuthority)
	case isName:
		host, port, _ := net.SplitHostPort(p.address)
		names := append(append([]string{}, name.Certificate.DNSNames...), addresses(name.Certificate)...)
		if len(names) == 0 {
			return wrong("get a certificate for "+host+" (subjectAltName)", "has a certificate without a host name")
		}
		return wrong("connect to "+net.JoinHostPort(names[0], port)+", or get a certificate for "+host, "has a certificate for a different name: %s", strings.Join(names, ", "))
	case isInvalid && invalid.Reason == x509.Expired:
		return wrong("renew the certificate, or correct the clock of this machine", "has a certificate that is only valid from %s to %s", day(invalid.Cert.NotBefore), day(invalid.Cert.NotAfter))
	case isLimited:
		return wrong("correct the broker, or "+limit.Key+" in "+limit.Place, "does not meet %s: %s", limit.Key, limit.Problem)
	case alerted(err):
		return x.refusedTLS(p, err)
	}
	if protocol := x.protocolOf(ctx, p.address); strings.HasSuffix(protocol, "PLAINTEXT") {
		return wrong(x.set("security.protocol="+protocol)+", or use the port with TLS", "does not speak TLS").because(HasNoTLS)
	}
	if late, ok := errors.AsType[timeout](err); ok && late.Timeout() { // a busy broker with TLS is just as silent
		return p.silent("TLS")
	}
	return wrong("use the TLS port of a broker", "does not speak TLS (%v)", security.Cause(err))
}

// alerted reports whether the other side ended TLS with an alert.
func alerted(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "remote error" // crypto/tls does not export the type of a received alert
}

// refusedTLS returns the finding for a broker that aborts the handshake.
func (x *exam) refusedTLS(p place, err error) Finding {
	if len(x.settings.TLS.Certificates) == 0 {
		advice := x.set("ssl.keystore.location to a store with a certificate and its key")
		return p.wrong("TLS", advice, "requires a client certificate").because(NeedsCertificate)
	}
	const advice = "use a certificate from an authority that the broker trusts (its ssl.truststore.location)"
	return p.wrong("TLS", advice, "rejects the client certificate (%v)", security.Cause(err)).because(CertificateRefused)
}

func issuer(c *x509.Certificate) string {
	if c == nil || c.Issuer.String() == "" {
		return "it has no name"
	}
	return c.Issuer.String()
}

func addresses(c *x509.Certificate) (all []string) {
	for _, ip := range c.IPAddresses {
		all = append(all, ip.String())
	}
	return all
}

func day(at time.Time) string { return at.Format(time.DateOnly) }

// handshaken returns the finding for a successful handshake. It has a risk if a certificate of either side ends soon.
func (x *exam) handshaken(p place, state tls.ConnectionState, host string) Finding {
	f := Finding{Step: "TLS", At: p.address, Found: described(state, host)}
	first := certs.FirstToEnd(certs.LongestChain(state, x.settings.TLS.RootCAs))
	owner := p.address
	if own := certs.Own(x.settings.TLS); own != nil && own.NotAfter.Before(first.NotAfter) {
		first = own
		owner = "this client"
	}
	if time.Until(first.NotAfter) <= certs.EndsSoon {
		until := first.NotAfter.UTC().Format(time.DateTime)
		f.Risk = fmt.Sprintf("%s needs a certificate that is only valid until %s UTC (%s)", owner, until, first.Subject)
		f.Do = "renew the certificate"
	}
	return f
}

func described(state tls.ConnectionState, host string) string {
	text := fmt.Sprintf("%s, certificate valid until %s", tls.VersionName(state.Version), day(state.PeerCertificates[0].NotAfter))
	if commonName, _ := certs.CheckHost(state.PeerCertificates[0], host); commonName {
		text += "; " + security.CommonName(host)
	}
	return text
}
