package timelines

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/certs"
	"kdrill/internal/route"
)

// leastDelay gives each response a later time than its request.
const leastDelay = time.Millisecond

// clientConfig returns the configuration of a client whose connections all end in the model.
func (m *model) clientConfig() (cfg kclient.Config) {
	for _, b := range m.brokers {
		cfg.Bootstrap = append(cfg.Bootstrap, fmt.Sprint(host, ":", firstPort+b.id-1))
	}
	if len(m.connectors) > 0 {
		cfg.Connect = "http://" + workerAddress
	}
	var secure *tls.Config
	if m.loginValid > 0 {
		secure, cfg.Properties = m.createCertificates()
	}
	cfg.Route = route.Over(func(_ context.Context, address string) (net.Conn, error) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.advance()
		near, far := net.Pipe()
		switch i := slices.Index(cfg.Bootstrap, address); {
		case address == workerAddress && !m.areWorkersDown:
			go m.serveWorker(far)
		case i < 0 || m.brokers[i].isDown:
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
		case secure != nil:
			go m.serveBroker(m.brokers[i], tls.Server(far, secure))
		default:
			go m.serveBroker(m.brokers[i], far)
		}
		return near, nil
	})
	cfg.Shortcut = func(address string, req kmsg.Request) kmsg.Response {
		return m.answerAtOnce(slices.Index(cfg.Bootstrap, address), req)
	}
	return cfg
}

// answerAtOnce spares most requests their connection, which would make the test several times slower. It returns nil for those that
// fail or take time.
func (m *model) answerAtOnce(index int, req kmsg.Request) kmsg.Response {
	time.Sleep(leastDelay)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance()
	version, isOffered := versions[kmsg.Key(req.Key())]
	if index < 0 || !isOffered {
		return nil
	}
	b := m.brokers[index]
	if b.isDown || b.distance > 0 || m.isStuck(b, req) {
		return nil
	}
	resp := m.answer(b, req)
	resp.SetVersion(version)
	return resp
}

func (m *model) isStuck(b *broker, req kmsg.Request) bool {
	return b.hangs || m.isQuorumLost && m.needsQuorum(req)
}

// createCertificates returns the brokers' side of TLS, and the path of the user's client.properties.
func (m *model) createCertificates() (*tls.Config, string) {
	const year = 365 * 24 * time.Hour
	check := func(err error) {
		if err != nil {
			m.t.Fatal(err)
		}
	}
	folder := m.t.TempDir()
	write := func(name string, content []byte) string {
		path := filepath.Join(folder, name)
		check(os.WriteFile(path, content, 0o600))
		return path
	}
	identity, authority, err := certs.Create("broker", []string{host}, m.zero.Add(m.broker(1).certificateValid-year), year)
	check(err)
	pair, err := tls.X509KeyPair(identity, identity)
	check(err)
	login, _, err := certs.Create("operator", []string{host}, m.zero.Add(m.loginValid-year), year)
	check(err)
	const text = "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=%s\n" +
		"ssl.keystore.type=PEM\nssl.keystore.location=%s\n"
	properties := write("client.properties", fmt.Appendf(nil, text, write("trusted.pem", authority), write("login.pem", login)))
	return &tls.Config{Certificates: []tls.Certificate{pair}, SessionTicketsDisabled: true}, properties
}

func (m *model) serveBroker(b *broker, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	in := bufio.NewReader(conn)
	for {
		req, correlation, err := readRequest(in)
		if err != nil {
			return
		}
		m.mu.Lock()
		m.advance()
		state := *b
		isStuck := m.isStuck(b, req)
		frame := frameOf(m.answer(b, req), correlation)
		m.mu.Unlock()
		if isStuck {
			_, _ = io.Copy(io.Discard, in) // until the client gives up
		}
		if isStuck || state.isDown {
			return
		}
		time.Sleep(state.distance + leastDelay)
		if _, err := conn.Write(frame); err != nil {
			return
		}
	}
}

func readRequest(in io.Reader) (req kmsg.Request, correlation int32, err error) {
	var size int32
	if err := binary.Read(in, binary.BigEndian, &size); err != nil {
		return nil, 0, err
	}
	r := kbin.Reader{Src: make([]byte, size)}
	if _, err := io.ReadFull(in, r.Src); err != nil {
		return nil, 0, err
	}
	req = kmsg.RequestForKey(r.Int16())
	req.SetVersion(r.Int16())
	correlation = r.Int32()
	r.NullableString() // the client id
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	return req, correlation, req.ReadFrom(r.Src)
}

func frameOf(resp kmsg.Response, correlation int32) []byte {
	frame := kbin.AppendInt32(make([]byte, 4, 256), correlation)
	if resp.IsFlexible() && resp.Key() != int16(kmsg.ApiVersions) {
		frame = append(frame, 0) // no tags
	}
	frame = resp.AppendTo(frame)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}
