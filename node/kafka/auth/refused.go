package auth

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Patience decides when a starting node gives up because others refuse it. Their settings may be correct only after a
// while: credentials and access control lists are in the metadata log, which a controller has to read first.
type Patience struct {
	since time.Time // of the first refusal; zero without one
}

const patience = 10 * time.Second

// Spent returns the error of [Refusal] if all connections have been refused for too long. Other errors may end on their
// own.
func (p *Patience) Spent(err error) error {
	refusal := Refusal(err)
	switch {
	case refusal == nil:
		p.since = time.Time{}
	case p.since.IsZero():
		p.since = time.Now()
	case time.Since(p.since) >= patience:
		return refusal
	}
	return nil
}

// Refusal returns a sentence that says what to check, if one of two nodes does not accept the other. It returns nil for other
// errors.
func Refusal(err error) error {
	remote, isRemote := errors.AsType[*net.OpError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	sentence := ""
	switch {
	case untrusted:
		sentence = "this node does not trust the certificate of the other: check ssl.truststore.* here, and the certificate there"
	case isRemote && remote.Op == "remote error": // a TLS alert
		sentence = "the other node rejects the certificate or the TLS settings of this one: check ssl.keystore.* here, and ssl.truststore.* there"
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		sentence = "the other node rejects the login: check the user and the password in sasl.jaas.config"
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		sentence = "the other node rejects the SASL mechanism: check " + ToControllers
	case errors.Is(err, kerr.ClusterAuthorizationFailed):
		sentence = "the controllers reject the user of this node: add it to their super.users, or allow it CLUSTER_ACTION"
	default:
		return nil
	}
	return fmt.Errorf("%s (%w)", sentence, err)
}
