package proxy

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"kdrill/internal/certs"
	"kdrill/internal/userfile"
)

// AuthorityFile is the certificate that clients must trust. The proxy writes it to the folder of its configuration if it
// creates its own certificate.
const AuthorityFile = "ca.pem"

// identity returns the certificate for connections from applications. The proxy creates one if the user has none, and
// keeps it, because applications trust it.
func identity(folder, certificate, key string, hosts []string) (*tls.Certificate, error) {
	if certificate == "" {
		certificate = filepath.Join(folder, "tls.pem")
		key = certificate
		if _, err := os.Stat(certificate); errors.Is(err, fs.ErrNotExist) {
			const valid = 2 * 365 * 24 * time.Hour
			own, authority, err := certs.Create("kdrill proxy", hosts, time.Now(), valid)
			if err == nil {
				err = os.WriteFile(filepath.Join(folder, AuthorityFile), authority, 0o644)
			}
			if err == nil {
				err = os.WriteFile(certificate, own, 0o600)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	chain, err := userfile.Read(certificate)
	if err != nil {
		return nil, err
	}
	secret, err := userfile.Read(key)
	if err != nil {
		return nil, err
	}
	return certs.FromPEM(chain, secret, "")
}

// tlsStart is the first two bytes of a TLS connection: a handshake record, and the major version.
const tlsStart = 0x1603

// decrypt returns the requests of a client, and decrypts them if the client uses TLS. As the size of a Kafka request, the
// start of a TLS connection would mean more than 300 MB, so that each port serves both kinds of clients.
func (p *Proxy) decrypt(requests *stream) *stream {
	if p.certificate == nil {
		return requests
	}
	if first, _ := requests.peek(2); len(first) < 2 || binary.BigEndian.Uint16(first) != tlsStart {
		return requests
	}
	return &stream{from: tls.Server(peeked{requests.from, requests}, &tls.Config{Certificates: []tls.Certificate{*p.certificate}, MinVersion: tls.VersionTLS12})}
}

// peeked is a connection from which a stream has read ahead.
type peeked struct {
	net.Conn
	stream *stream
}

func (c peeked) Read(b []byte) (int, error) { return c.stream.Read(b) }

// forceReset makes the next Close reset the TCP connection.
func forceReset(conn net.Conn) {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn().(peeked).Conn
	}
	if c, ok := conn.(*net.TCPConn); ok {
		_ = c.SetLinger(0)
	}
}
