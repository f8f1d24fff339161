package proxy

import (
	"bytes"
	"context"
	"encoding/binary"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/sameuser"
	"kdrill/node/kafka/wire"
)

// Tap sees the traffic of an [Embedded] proxy, and decides when each request passes. Its methods are called by the goroutines of all connections.
type Tap interface {
	// Request is called before the broker gets a request. The later requests of the connection wait until it returns.
	Request(*Request) Decision
	// Response is called before the client gets a broker's response. The response is valid only during the call.
	Response(*Request, kmsg.Response)
	// Hit is called when a fault hits a request.
	Hit(*Request, apps.Injection)
}

// Decision is what happens to a request. With the zero value, it passes.
type Decision struct {
	Drop  bool   // the broker never gets it, and the connection ends
	Error string // the client gets this error instead of the broker's response
	Topic string // of a produce request, only this topic gets the error; empty for all
}

// Request is a request that a [Tap] sees.
type Request struct {
	apps.Identity
	Body kmsg.Request

	exchange *exchange
	size     int
}

// Topic returns the name of a topic that a request or a response gives by its name or its id.
func (r *Request) Topic(name string, id [16]byte) string {
	if name != "" {
		return name
	}
	return r.exchange.proxy.topic(name, id)
}

// Writes returns the partitions of a produce request, and the number of its records.
func (r *Request) Writes() (to []waits.Partition, records int64) {
	p, ok := r.Body.(*kmsg.ProduceRequest)
	if !ok {
		return nil, 0
	}
	_, records = carries(p)
	return r.exchange.proxy.partitionsOf(p), records
}

// Offsets returns the first offset of the complete batches in a fetch response, and the offset after the last one.
func Offsets(batches []byte) (first, end int64) {
	b := countRecords(batches)
	return b.first, b.end
}

// AwaitSecondWrite reports whether the client sends a suitable write to a partition of this produce request before the deadline. Only [Tap.Request]
// may call it.
func (r *Request) AwaitSecondWrite(deadline time.Time, suitable func(*Request) bool) bool {
	e := r.exchange
	if e.client.SetReadDeadline(deadline) != nil {
		return false
	}
	defer func() { _ = e.client.SetReadDeadline(time.Time{}) }() // the next read reports a closed connection
	first, _ := r.Writes()
	for at := sizeBytes + r.size; ; {
		data, err := e.sends.peek(at + sizeBytes)
		if err != nil {
			return false
		}
		end := at + sizeBytes + int(binary.BigEndian.Uint32(data[at:]))
		if end > mostDelayed {
			return false
		}
		if data, err = e.sends.peek(end); err != nil {
			return false
		}
		next := Request{Body: decode(data[at+sizeBytes:]), exchange: e}
		if to, _ := next.Writes(); slices.ContainsFunc(to, func(p waits.Partition) bool { return slices.Contains(first, p) }) && suitable(&next) {
			return true
		}
		at = end
	}
}

// decode returns a copy of the request in a frame, nil if it cannot be read.
func decode(frame []byte) kmsg.Request {
	h, rest, err := wire.ParseHeader(bytes.Clone(frame))
	if err != nil {
		return nil
	}
	request, err := wire.ParseRequest(h, rest)
	if err != nil {
		return nil
	}
	return request
}

// tappedFetchWait limits how long a broker keeps a fetch request. Some libraries stop, and notice a fault, only between two fetches.
const tappedFetchWait = 250

// askTap shows the next request to the tap, if there is one.
func (e *exchange) askTap(size int) (*Request, Decision) {
	if e.proxy.tap == nil {
		return nil, Decision{}
	}
	frame, err := e.sends.frame(size)
	if err != nil {
		return nil, Decision{Drop: true}
	}
	body := decode(frame)
	if body == nil {
		return nil, Decision{}
	}
	if fetch, ok := body.(*kmsg.FetchRequest); ok {
		edit(fetch, frame, func() { fetch.MaxWaitMillis = min(fetch.MaxWaitMillis, tappedFetchWait) })
	}
	e.mu.Lock()
	r := &Request{Identity: e.who, Body: body, exchange: e, size: size}
	e.mu.Unlock()
	return r, e.proxy.tap.Request(r)
}

// Embedded is a proxy in the process of its caller, which can so act between a request and the broker.
type Embedded struct{ proxy *Proxy }

// Embed starts a proxy on free ports of the loopback address. It keeps a file in folder.
func Embed(ctx context.Context, bootstrap []string, folder string, tap Tap) (Embedded, error) {
	s := settings{listen: "127.0.0.1", bootstrap: bootstrap, ports: filepath.Join(folder, "ports.json"), checkUser: sameuser.Check, failover: time.Second, tap: tap}
	p, err := start(ctx, s, slog.New(slog.DiscardHandler))
	return Embedded{p}, err
}

// Admit returns the bootstrap address of an application. The requests to it have this name in their identity.
func (e Embedded) Admit(application string) (string, error) {
	a, err := e.proxy.admit(apps.Application{Name: application})
	return a.Bootstrap, err
}

// Fail activates a fault.
func (e Embedded) Fail(f apps.Injection) (apps.Injection, error) {
	return e.proxy.faults.add(e.proxy.ctx, f)
}

// Heal ends all faults.
func (e Embedded) Heal() { e.proxy.faults.heal() }

// Direct returns the processes that are connected to brokers without the proxy.
func (e Embedded) Direct() []apps.Process { return e.proxy.searchDirect() }

// Close ends all connections. The tap must not keep a request waiting.
func (e Embedded) Close() error { return e.proxy.close() }
