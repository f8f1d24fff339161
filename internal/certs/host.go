package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
)

// ForHost returns config for connections to a host, given as DNS name or IP address. As in Java, the certificate may
// contain the host as its common name only. In that case, old is called, if it is not nil. If config does not verify
// names, its own checks remain.
func ForHost(config *tls.Config, host string, old func()) *tls.Config {
	config = config.Clone()
	config.ServerName = host
	if config.InsecureSkipVerify {
		return config
	}
	config.InsecureSkipVerify = true // the next function runs Go's check and also accepts common names
	AddCheck(config, func(state tls.ConnectionState) error {
		err := VerifyChain(state, config.RootCAs)
		commonName := false
		if err == nil {
			commonName, err = CheckHost(state.PeerCertificates[0], host)
		}
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		if commonName && old != nil {
			old()
		}
		return nil
	})
	return config
}

// AddCheck adds a condition for the handshakes of a client. It is tested before the earlier ones.
func AddCheck(config *tls.Config, check func(tls.ConnectionState) error) {
	earlier := config.VerifyConnection
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if err := check(state); err != nil || earlier == nil {
			return err
		}
		return earlier(state)
	}
}

// VerifyChain checks the certificates of a server, but not its name. With nil, the system's roots are used.
func VerifyChain(state tls.ConnectionState, roots *x509.CertPool) error {
	_, err := verifiedChains(state, roots)
	return err
}

func verifiedChains(state tls.ConnectionState, roots *x509.CertPool) ([][]*x509.Certificate, error) {
	if len(state.PeerCertificates) == 0 {
		return nil, errors.New("the server has sent no certificate")
	}
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range state.PeerCertificates[1:] {
		options.Intermediates.AddCert(c)
	}
	return state.PeerCertificates[0].Verify(options)
}

// CheckHost returns an error unless a certificate is valid for a host. commonName is true if only the common name
// matches. Java accepts that if the certificate has no DNS name, and most other clients never do.
func CheckHost(c *x509.Certificate, host string) (commonName bool, err error) {
	err = c.VerifyHostname(host)
	if err == nil || len(c.DNSNames) > 0 || net.ParseIP(host) != nil || c.Subject.CommonName == "" {
		return false, err
	}
	if (&x509.Certificate{DNSNames: []string{c.Subject.CommonName}}).VerifyHostname(host) == nil {
		return true, nil
	}
	return false, err
}
