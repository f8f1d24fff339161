package client

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin/security"
	"kdrill/admin/security/identity"
)

// startup handles the errors of a client before its first success. It logs them, and a permanent refusal stops the
// client. After the first success, errors are part of the measurement and never stop the client.
type startup struct {
	log    *slog.Logger
	logged string
	since  time.Time // time of the first refusal
	done   bool

	refusals []*security.LoginError // logged after the first success
}

// refusalTime is the time after which a refused client gives up. New users and permissions do not reach all brokers at
// once.
const refusalTime = 2 * time.Second

// failed handles an error. It returns an error if the client must give up.
func (s *startup) failed(tried string, err error) error {
	if s.done {
		s.logRefusedLogin(err)
		return nil
	}
	final := refusal(tried, err)
	if why := cmp.Or(final, err).Error(); why != s.logged {
		s.logged = why
		s.log.Warn("the client cannot continue yet", "tried", tried, "err", why)
	}
	switch {
	case final == nil:
	case s.since.IsZero():
		s.since = time.Now()
	case time.Since(s.since) >= refusalTime:
		return final
	}
	return nil
}

// logRefusedLogin logs once that the client has stopped to log in.
func (s *startup) logRefusedLogin(err error) {
	login := security.Failure(err)
	if login != nil && login.Refused && !slices.Contains(s.refusals, login) {
		s.refusals = append(s.refusals, login)
		s.log.Warn(security.HowToRetry, "err", login)
	}
}

// succeeded records a success.
func (s *startup) succeeded() { s.done = true }

// refusal returns an error if a broker refuses the client, or if the client does not trust the broker. It returns nil
// for temporary errors.
func refusal(tried string, err error) error {
	certificate, distrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	other, isOther := errors.AsType[*identity.MismatchError](err)
	login := security.Failure(err)
	notAllowed := func(right string) error {
		return fmt.Errorf("its user is not allowed to %s: that requires %s", tried, right)
	}
	switch {
	case isOther:
		return fmt.Errorf("%s leads to another cluster (id %s instead of %s): check bootstrap.servers, also in the file of command.config",
			other.Address, other.Found, other.Expected)
	case distrusted:
		return fmt.Errorf("it does not trust the brokers: %w", certificate)
	case plain:
		return errors.New("the brokers do not use TLS at this address: check the address and security.protocol")
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return errors.New("the brokers refuse its login: check the name and the password in sasl.jaas.config")
	case login != nil && login.Refused: // by a KDC or a token endpoint
		return login
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return errors.New("the brokers do not support its sasl.mechanism")
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return notAllowed("a permission on the topic")
	case errors.Is(err, kerr.GroupAuthorizationFailed):
		return notAllowed("a permission on the group")
	case errors.Is(err, kerr.TransactionalIDAuthorizationFailed):
		return notAllowed("a permission on the transactional id")
	case errors.Is(err, kerr.ClusterAuthorizationFailed): // a current broker only returns this to a user without any permission to write
		return notAllowed("permission to write to a topic, or IdempotentWrite on the cluster")
	}
	return nil
}
