package server

import (
	"context"
	"errors"
	"net"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/controller"
)

// open answers an envelope (KIP-590): the request of a client, which a broker forwards with its header. The answer has
// the header as well.
func (s *server) open(ctx context.Context, r *wire.Request) kmsg.Response {
	envelope := r.Body.(*kmsg.EnvelopeRequest)
	resp := envelope.ResponseKind().(*kmsg.EnvelopeResponse)
	inner, err := s.unpack(envelope, r.Conn)
	if err != nil {
		s.log.Warn("a broker forwards a request that cannot be read", "broker", r.Conn.Remote, "err", err)
		resp.ErrorCode = kerr.UnsupportedVersion.Code
		return resp
	}
	answer, err := s.answer(controller.Forwarded(ctx), inner)
	switch {
	case errors.Is(err, kerr.NotController): // the broker looks for the active one, and repeats the request
		resp.ErrorCode = kerr.NotController.Code
		return resp
	case err == nil && answer == nil: // this node stops
		resp.ErrorCode = kerr.NotController.Code
		return resp
	case err != nil:
		answer = controller.Refuse(inner.Body, err)
	}
	answer.SetVersion(inner.Version)
	const size = 4
	resp.ResponseData = wire.AppendFrame(nil, inner.CorrelationID, answer)[size:]
	return resp
}

var errNotForwarded = errors.New("brokers do not forward this request")

func (s *server) unpack(e *kmsg.EnvelopeRequest, from *wire.ConnInfo) (*wire.Request, error) {
	h, rest, err := wire.ParseHeader(e.RequestData)
	if err != nil {
		return nil, err
	}
	if key := kmsg.Key(h.Key); !versions().Has(h.Key, h.Version) || betweenNodes[key] {
		return nil, errNotForwarded
	}
	body, err := wire.ParseRequest(h, rest)
	if err != nil {
		return nil, err
	}
	principal, byToken, err := readPrincipal(e.RequestPrincipal)
	if err != nil {
		return nil, err
	}
	return &wire.Request{
		Key: h.Key, Version: h.Version, CorrelationID: h.CorrelationID, ClientID: h.ClientID, Body: body,
		Conn: &wire.ConnInfo{Remote: &net.TCPAddr{IP: e.ClientHostAddress}, Local: from.Local, Listener: from.Listener, Principal: principal, ByToken: byToken},
	}, nil
}

// readPrincipal decodes the principal of an envelope: int16 version 0 | compact strings type and name | bool by token.
func readPrincipal(data []byte) (principal string, byToken bool, err error) {
	in := kbin.Reader{Src: data}
	version := in.Int16()
	kind, name := in.CompactString(), in.CompactString()
	byToken = in.Bool()
	if !in.Ok() || version != 0 {
		return "", false, errors.New("malformed principal")
	}
	return kind + ":" + name, byToken, nil
}
