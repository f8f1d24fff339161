package route

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
)

// Negotiate calls connect with a config, which may be nil. A config that ends at TLS 1.2, but lists a cipher of TLS 1.3, only prefers the
// older version, because Go cannot limit the ciphers of the newer one. If the server refuses it, Negotiate connects again with TLS 1.3.
func Negotiate(config *tls.Config, connect func(*tls.Config) (net.Conn, error)) (net.Conn, error) {
	conn, err := connect(config)
	if !isRefusedHandshake(err) || !holdsBackTLS13(config) {
		return conn, err
	}
	config = config.Clone()
	config.MaxVersion = tls.VersionTLS13
	return connect(config)
}

func isRefusedHandshake(err error) bool {
	failed, isOfConn := errors.AsType[*net.OpError](err)
	return errors.Is(err, io.EOF) || (isOfConn && failed.Op != "dial" && !failed.Timeout())
}

func holdsBackTLS13(config *tls.Config) bool {
	return config != nil && config.MaxVersion == tls.VersionTLS12 && slices.ContainsFunc(tls.CipherSuites(), func(s *tls.CipherSuite) bool {
		return slices.Contains(s.SupportedVersions, tls.VersionTLS13) && slices.Contains(config.CipherSuites, s.ID)
	})
}
