package doctor

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// line is a connection for successive requests to a broker. All requests have versions that every broker supports, with
// headers without tags.
type line struct {
	net.Conn
	asked int32
}

// mostAnswer is far more than the size of any expected answer.
const mostAnswer = 1 << 20

// notKafka is the error for an answer that cannot come from a broker. It contains the first bytes.
type notKafka struct{ first []byte }

func (e notKafka) Error() string { return fmt.Sprintf("an answer that begins with %q", e.first) }

func (l *line) ask(req kmsg.Request) (kmsg.Response, error) {
	l.asked++
	if _, err := l.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("kdrill")).AppendRequest(nil, req, l.asked)); err != nil {
		return nil, err
	}
	head := make([]byte, 8) // size, correlation
	if n, err := io.ReadFull(l, head); err != nil {
		if n > 0 {
			return nil, notKafka{head[:n]}
		}
		return nil, err
	}
	size := int64(binary.BigEndian.Uint32(head)) - 4
	if size < 0 || size > mostAnswer || int32(binary.BigEndian.Uint32(head[4:])) != l.asked {
		return nil, notKafka{head}
	}
	var body bytes.Buffer
	if _, err := io.CopyN(&body, l, size); err != nil {
		return nil, err
	}
	resp := req.ResponseKind()
	resp.SetVersion(req.GetVersion())
	return resp, resp.ReadFrom(body.Bytes())
}

// versions requests the supported APIs. Any listener answers this before a login.
func (l *line) versions() (*kmsg.ApiVersionsResponse, error) {
	resp, err := l.ask(kmsg.NewPtrApiVersionsRequest())
	if err != nil {
		return nil, err
	}
	return resp.(*kmsg.ApiVersionsResponse), nil
}

// ofController reports whether the APIs are those of a KRaft controller, which does not serve metadata of topics.
func ofController(offered *kmsg.ApiVersionsResponse) bool {
	return len(offered.ApiKeys) > 0 && !slices.ContainsFunc(offered.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(kmsg.Metadata) })
}

// mechanisms requests the login mechanisms. There are none if the listener does not require a login.
func (l *line) mechanisms(wanted string) (offered []string, err error) {
	req := kmsg.NewPtrSASLHandshakeRequest()
	req.Version, req.Mechanism = 1, wanted
	resp, err := l.ask(req)
	if err != nil {
		return nil, err
	}
	answer := resp.(*kmsg.SASLHandshakeResponse)
	err = kerr.ErrorForCode(answer.ErrorCode)
	if err != nil && !errors.Is(err, kerr.UnsupportedSaslMechanism) {
		return nil, nil
	}
	if err != nil && slices.Contains(answer.SupportedMechanisms, wanted) { // without logins, Tansu repeats the mechanism that it refuses
		return nil, nil
	}
	if len(answer.SupportedMechanisms) == 0 {
		return nil, errors.New("the broker listed no mechanism")
	}
	return answer.SupportedMechanisms, nil
}

// protocolOf determines the security protocol of an address, independently of the settings. It returns "" if the
// address does not speak Kafka's protocol.
func (x *exam) protocolOf(ctx context.Context, address string) string {
	for _, encrypted := range []bool{false, true} {
		l, err := x.dial(ctx, address)
		if err != nil {
			return ""
		}
		defer l.Close()
		wanted := false // the server asks for a client certificate
		if encrypted {
			l = &line{Conn: tls.Client(l.Conn, &tls.Config{InsecureSkipVerify: true, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				wanted = true
				return new(tls.Certificate), nil
			}})}
		}
		if _, err := l.versions(); err != nil && !(wanted && alerted(err)) {
			continue
		}
		name := map[bool]string{true: "SSL", false: "PLAINTEXT"}[encrypted]
		if offered, err := l.mechanisms("PLAIN"); err == nil && len(offered) > 0 {
			return "SASL_" + name
		}
		return name
	}
	return ""
}

// dial connects within the patience, and allows the same time again for all requests on the connection.
func (x *exam) dial(ctx context.Context, address string) (*line, error) {
	ctx, cancel := context.WithTimeout(ctx, x.patience)
	defer cancel()
	conn, err := x.cfg.Route.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return &line{Conn: conn}, conn.SetDeadline(time.Now().Add(x.patience))
}
