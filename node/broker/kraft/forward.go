package kraft

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/wire"
)

func randomID(id *record.UUID) { _, _ = rand.Read(id[:]) } // never fails

// Forwarder passes clients' requests to the active controller, which also decides whether the client may send them.
type Forwarder struct {
	Ask     func(context.Context, kmsg.Request) (kmsg.Response, error)
	Timeout time.Duration // for finding a controller that answers
	Log     *slog.Logger
}

// Serve passes a request on and returns the answer. If no controller answers in time, it closes the connection: clients
// then repeat the request.
func (f *Forwarder) Serve(ctx context.Context, r *wire.Request) kmsg.Response {
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()
	for {
		answer, err := f.forward(ctx, r)
		if err == nil {
			return answer
		}
		if errors.Is(err, kerr.NotController) || ctx.Err() == nil && !errors.Is(err, errRefused) {
			if sleep.For(ctx, retryPause) == nil {
				continue
			}
		}
		f.Log.Warn("request not forwarded to the controller", "request", kmsg.NameForKey(r.Key), "err", err)
		r.HangUp(err)
		return nil
	}
}

// errRefused reports that the controller does not accept the broker's request to forward something.
var errRefused = errors.New("refused by the controller")

func (f *Forwarder) forward(ctx context.Context, r *wire.Request) (kmsg.Response, error) {
	req := kmsg.NewPtrEnvelopeRequest()
	req.RequestData = kmsg.NewRequestFormatter(kmsg.FormatterClientID(r.ClientID)).AppendRequest(nil, r.Body, r.CorrelationID)[4:] // without the size
	req.RequestPrincipal = principal(r.Conn.Principal, r.Conn.ByToken)
	ip := net.ParseIP(r.Conn.Host())
	if v4 := ip.To4(); v4 != nil {
		ip = v4
	}
	req.ClientHostAddress = ip
	answer, err := f.Ask(ctx, req)
	if err != nil {
		return nil, err
	}
	e := answer.(*kmsg.EnvelopeResponse)
	switch err := kerr.ErrorForCode(e.ErrorCode); {
	case errors.Is(err, kerr.NotController):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errRefused, err)
	}
	return open(r.Body, e.ResponseData)
}

// principal encodes a user for the controller: int16 version 0, type, name, whether a token was used, no tagged fields.
func principal(user string, byToken bool) []byte {
	kind, name, _ := strings.Cut(user, ":")
	b := kbin.AppendCompactString([]byte{0, 0}, kind)
	b = kbin.AppendBool(kbin.AppendCompactString(b, name), byToken)
	return append(b, 0)
}

// open decodes the response to a request, including its header.
func open(to kmsg.Request, data []byte) (kmsg.Response, error) {
	answer := to.ResponseKind()
	answer.SetVersion(to.GetVersion())
	header := 4 // correlation ID
	if answer.IsFlexible() {
		header++ // no tagged fields
	}
	if len(data) < header {
		return nil, fmt.Errorf("%w: a response of %d bytes", errRefused, len(data))
	}
	if err := answer.ReadFrom(data[header:]); err != nil {
		return nil, fmt.Errorf("%w: %w", errRefused, err)
	}
	return answer, nil
}
