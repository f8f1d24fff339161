package auth

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"
	"strings"
)

// tlsRules holds the TLS settings of a listener that do not depend on its stores.
type tlsRules struct {
	config       tls.Config // versions, ciphers, certificates of clients
	nameVerified bool       // brokers must have a certificate for their host name
	between      bool       // brokers connect to each other by this listener
	// Whether a new certificate may have another subject, or lack names of the previous one.
	allowSubject, allowNames bool
}

// readTLS reads ssl.*, except for the stores. With SASL, clients need a certificate only if the listener's own
// ssl.client.auth requires it (KIP-684).
func readTLS(protocol string, between bool, p Properties) (*tlsRules, error) {
	r := &tlsRules{
		nameVerified: p.Text("ssl.endpoint.identification.algorithm") != "", between: between,
		allowSubject: strings.EqualFold(p.Text("ssl.allow.dn.changes"), "true"),
		allowNames:   strings.EqualFold(p.Text("ssl.allow.san.changes"), "true"),
	}
	wanted := p.Text("ssl.client.auth")
	if usesSASL(protocol) {
		wanted = p.Own("ssl.client.auth")
	}
	switch wanted {
	case "required":
		r.config.ClientAuth = tls.RequireAndVerifyClientCert
	case "requested":
		r.config.ClientAuth = tls.VerifyClientCertIfGiven
	}
	return r, limits(&r.config, p)
}

// limits reads the allowed versions and ciphers.
func limits(config *tls.Config, p Properties) error {
	versions := map[string]uint16{"TLSv1": tls.VersionTLS10, "TLSv1.1": tls.VersionTLS11, "TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}
	for item := range strings.SplitSeq(p.Text("ssl.enabled.protocols"), ",") {
		name := strings.TrimSpace(item)
		v, ok := versions[name]
		if !ok {
			return wrong("ssl.enabled.protocols", "%q is not one of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3", name)
		}
		if config.MinVersion == 0 || v < config.MinVersion {
			config.MinVersion = v
		}
		config.MaxVersion = max(config.MaxVersion, v)
	}
	for item := range strings.SplitSeq(p.Text("ssl.cipher.suites"), ",") {
		name := strings.TrimSpace(item)
		if name == "" {
			continue
		}
		suites := tls.CipherSuites()
		i := slices.IndexFunc(suites, func(s *tls.CipherSuite) bool { return s.Name == name })
		if i < 0 {
			return wrong("ssl.cipher.suites", "%q is not a supported cipher suite", name)
		}
		config.CipherSuites = append(config.CipherSuites, suites[i].ID)
	}
	return nil
}

// server returns the configuration for accepted connections.
func (r *tlsRules) server(s *Stores) *tls.Config {
	config := r.config.Clone()
	config.Certificates, config.ClientCAs = []tls.Certificate{*s.shown}, s.trusted
	return config
}

// client returns the configuration for outgoing connections.
func (r *tlsRules) client(s *Stores) *tls.Config {
	config := r.config.Clone()
	config.ClientAuth = tls.NoClientCert
	if config.RootCAs = s.trusted; s.shown != nil {
		config.Certificates = []tls.Certificate{*s.shown}
	}
	if !r.nameVerified {
		config.InsecureSkipVerify = true // the chain is verified below; only the host name is not
		config.VerifyConnection = func(state tls.ConnectionState) error {
			if err := verifyChain(state.PeerCertificates, s.trusted, x509.ExtKeyUsageServerAuth); err != nil {
				return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
			}
			return nil
		}
	}
	return config
}

// verifyChain verifies the first certificate with the help of the others.
func verifyChain(chain []*x509.Certificate, roots *x509.CertPool, use x509.ExtKeyUsage) error {
	if len(chain) == 0 {
		return errors.New("the node sent no certificate")
	}
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{use}}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	return err
}

// accepting returns the current configuration for accepted connections.
func (l *Listener) accepting() *tls.Config { return l.stores.Load().server }

// dialing returns the current configuration for connections to other brokers.
func (l *Listener) dialing() *tls.Config { return l.stores.Load().client }
