package proxy

import (
	"context"
	"crypto/tls"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/route"
	"kdrill/node/config"
)

const (
	// connectTimeout is the time after which most client libraries give up connecting.
	connectTimeout = 10 * time.Second
	// nextAttempt is the time after which another attempt begins beside one without a result.
	nextAttempt = 250 * time.Millisecond
)

// dial connects to a broker, with TLS if the cluster requires it.
func (p *Proxy) dial(ctx context.Context, address string) (net.Conn, error) {
	return route.Negotiate(p.security.TLSTo(address, nil), func(config *tls.Config) (net.Conn, error) {
		conn, err := connect(ctx, p.over, address)
		if err != nil {
			return nil, err
		}
		return route.Secure(ctx, conn, address, config)
	})
}

// connect opens a TCP connection. The system repeats an unanswered attempt at growing intervals, and would reach a host seconds after its return. So
// short attempts run beside the first one, which only a slow link needs.
func connect(ctx context.Context, over *route.Route, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connected, failed := make(chan net.Conn), make(chan error, 1)
	attempt := func(limited context.Context) error {
		conn, err := over.Dial(limited, address)
		if err == nil {
			select {
			case connected <- conn:
			case <-ctx.Done():
				conn.Close()
			}
		}
		return err
	}
	go func() {
		if err := attempt(ctx); err != nil {
			failed <- err
		}
	}()
	for next := time.Tick(nextAttempt); ; {
		select {
		case conn := <-connected:
			return conn, nil
		case err := <-failed:
			return nil, err
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-next:
			go func() {
				short, cancel := context.WithTimeout(ctx, nextAttempt)
				defer cancel()
				_ = attempt(short)
			}()
		}
	}
}

// dialAny connects to a broker that responds. An application has only one bootstrap server, so it cannot try another one itself.
func (p *Proxy) dialAny(ctx context.Context) (net.Conn, error) {
	untried := p.candidates()
	if len(untried) == 1 {
		return p.dial(ctx, untried[0])
	}
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		address string
		err     error
	}
	results, open := make(chan result, len(untried)), 0
	var failed []string
	for {
		if len(untried) > 0 {
			address := untried[0]
			untried, open = untried[1:], open+1
			go func() { results <- result{address, p.greet(asking, address)} }()
		}
		select {
		case r := <-results:
			if r.err == nil {
				return p.dial(ctx, r.address)
			}
			if open--; ctx.Err() != nil || open == 0 && len(untried) == 0 {
				return nil, r.err
			}
			failed = append(failed, r.address)
		case <-time.After(nextAttempt): // they may return before a broker that hangs
			untried, failed = append(untried, failed...), nil
		}
	}
}

// candidates returns the bootstrap servers in random order, as clients choose them, and then the other brokers that have a port.
func (p *Proxy) candidates() []string {
	all := slices.Clone(p.bootstrap)
	add := func(addresses ...string) {
		for _, address := range addresses {
			if !slices.Contains(all, address) {
				all = append(all, address)
			}
		}
	}
	if f, err := config.Load(p.file); err == nil { // the supervisor writes new brokers into it
		add(f.List("bootstrap.servers")...)
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, g := range p.allGates() {
		add(g.target())
	}
	return all
}

// greet returns nil if a broker responds. It needs a connection of its own: a broker accepts only one ApiVersions request before a login.
func (p *Proxy) greet(ctx context.Context, address string) error {
	conn, err := p.dial(ctx, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("kdrill-proxy")).AppendRequest(nil, kmsg.NewPtrApiVersionsRequest(), 0)); err != nil {
		return err
	}
	response := &stream{from: conn}
	size, err := response.size()
	if err == nil { // unread data would turn the end of the connection into a reset
		_, err = io.CopyN(io.Discard, response, int64(sizeBytes+size))
	}
	return err
}
