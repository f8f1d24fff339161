package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
)

// Anonymous is the principal of a client without a login.
const Anonymous = "User:ANONYMOUS"

// Security has the settings for encryption and authentication on a listener.
type Security struct {
	// TLS returns the configuration for a new connection, which may differ from the previous one. It is nil for plain
	// text.
	TLS func() *tls.Config
	// Identify returns the principal of a TLS connection, for listeners without SASL.
	Identify func(tls.ConnectionState) (principal string, err error)
	// SASL starts the authentication of a connection. It is nil if none is required.
	SASL func(*ConnInfo) Authenticator
	// MaxReceive limits the frames of unauthenticated clients (sasl.server.max.receive.size).
	MaxReceive int
	// FailureDelay is the delay before the response to a failed authentication
	// (connection.failed.authentication.delay.ms).
	FailureDelay time.Duration
}

// Authenticator is the authentication of one connection. It sets [ConnInfo.Principal].
type Authenticator interface {
	// Answer handles a SaslHandshake or SaslAuthenticate request. After an error, the response is sent and the
	// connection is closed.
	Answer(kmsg.Request) (kmsg.Response, error)
	// Raw reports whether the next frame is a token without a header, as after SaslHandshake version 0.
	Raw() bool
	// Token handles such a frame and returns the response token, or nil for none. After an error, the connection is
	// closed.
	Token([]byte) ([]byte, error)
	// Admit returns an error unless other requests may be served now.
	Admit() error
}

// The keys of the requests for authentication.
const (
	keySASLHandshake    = 17
	keySASLAuthenticate = 36
)

// handshakeTimeout limits a TLS handshake.
const handshakeTimeout = 30 * time.Second

// refusedError ends a connection after a failed login.
type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }

func (s *Server) authenticated(could bool) {
	if s.Authenticated != nil {
		s.Authenticated(could)
	}
}

// secure runs the TLS handshake, if the listener requires it, and returns the connection for the frames.
func (s *Server) secure(ctx context.Context, conn net.Conn, info *ConnInfo) (net.Conn, error) {
	if s.Security.TLS == nil {
		return conn, nil
	}
	limit, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	secured := tls.Server(conn, s.Security.TLS())
	if err := secured.HandshakeContext(limit); err != nil {
		s.authenticated(false)
		s.delay(ctx)
		return nil, refusedError{fmt.Errorf("TLS handshake: %w", err)}
	}
	if s.Security.Identify != nil {
		principal, err := s.Security.Identify(secured.ConnectionState())
		if err != nil {
			s.authenticated(false)
			s.delay(ctx)
			return nil, refusedError{err}
		}
		info.Principal = principal
	}
	if s.Security.SASL == nil {
		s.authenticated(true)
	}
	return secured, nil
}

// delay waits after a failed authentication, to slow down password guessing.
func (s *Server) delay(ctx context.Context) { sleep.For(ctx, s.Security.FailureDelay) }

// limit returns the maximum size of the next frame.
func (c *served) limit() int {
	if c.auth != nil && c.Security.MaxReceive > 0 && c.auth.Admit() != nil {
		return min(c.Security.MaxReceive, c.MaxRequestBytes)
	}
	return c.MaxRequestBytes
}

// authenticate answers a SASL request.
func (c *served) authenticate(ctx context.Context, h header, body kmsg.Request) error {
	response, err := c.auth.Answer(body)
	c.reportLogin(err)
	if err != nil {
		c.delay(ctx)
	}
	if response != nil {
		response.SetVersion(h.Version)
		err = errors.Join(err, c.reply(h.CorrelationID, response))
	}
	if err != nil {
		return refusedError{err}
	}
	return nil
}

// reportLogin reports the outcome of an authentication as soon as it is known. Repeated authentications of the same
// connection are not reported.
func (c *served) reportLogin(err error) {
	switch {
	case c.loginReported:
	case err != nil:
		c.authenticated(false)
	case c.auth.Admit() == nil:
		c.loginReported = true
		c.authenticated(true)
	}
}

// token answers a frame that contains a SASL token without a header.
func (c *served) token(ctx context.Context, frame []byte) error {
	answer, err := c.auth.Token(frame)
	c.reportLogin(err)
	if err != nil {
		c.delay(ctx)
		return refusedError{err}
	}
	if answer == nil {
		return nil
	}
	_, err = c.conn.Write(endFrame(append(beginFrame(nil), answer...)))
	return err
}
