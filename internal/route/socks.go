package route

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/net/proxy"

	"kdrill/internal/sleep"
)

// The first messages of SOCKS5 without a login.
const greeting, accepted = "\x05\x01\x00", "\x05\x00"

// newSOCKS returns a tunnel through a SOCKS5 proxy.
func newSOCKS(address string) *tunnel {
	t := &tunnel{name: "the SOCKS proxy " + address, advice: "start the proxy, or correct --socks"}
	connect := func(ctx context.Context) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if op, ok := errors.AsType[*net.OpError](err); ok && !op.Timeout() && ctx.Err() == nil {
			return nil, t.failure("cannot be reached (" + op.Err.Error() + ")")
		}
		return conn, err
	}
	t.dial = func(ctx context.Context, to string) (net.Conn, error) {
		conn, err := connect(ctx)
		if err == nil {
			conn, err = through(ctx, conn, to)
		}
		if op, ok := errors.AsType[*net.OpError](err); ok && !op.Timeout() && ctx.Err() == nil {
			err = unreachable(to, strings.TrimPrefix(op.Err.Error(), "unknown error "))
		}
		return conn, err
	}
	t.probe = func(ctx context.Context) error {
		conn, err := connect(ctx)
		if err != nil {
			return err
		}
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { conn.Close() })()
		reply := make([]byte, len(accepted))
		if _, err = io.WriteString(conn, greeting); err == nil {
			_, err = io.ReadFull(conn, reply)
		}
		if ctx.Err() == nil && string(reply) != accepted {
			return &Error{t.name, "does not accept SOCKS5 without a login", "correct --socks"}
		}
		return err
	}
	return t
}

// newSSH returns a tunnel through the user's ssh, which serves as a SOCKS proxy.
func newSSH(destination string) *tunnel {
	t := &tunnel{name: "the ssh tunnel to " + destination, advice: "check that ssh " + destination + " works without a question, for example with ssh-agent"}
	t.program = &program{tunnel: t, command: func(socket string, ask bool) []string {
		words := []string{"ssh", "-N", "-T", "-D", socket}
		for _, option := range []string{
			"ControlPath=none", // a shared connection would outlive kdrill
			"ClearAllForwardings=no", "LogLevel=INFO", "ConnectTimeout=10", "ServerAliveInterval=2", "ServerAliveCountMax=3",
		} {
			words = append(words, "-o", option)
		}
		if !ask {
			words = append(words, "-o", "BatchMode=yes")
		}
		return append(words, "--", destination)
	}}
	t.dial = func(ctx context.Context, to string) (net.Conn, error) {
		begun := time.Now()
		conn, run, err := t.program.connect(ctx)
		if err != nil {
			return nil, err
		}
		conn, err = through(ctx, conn, to)
		if op, ok := errors.AsType[*net.OpError](err); !ok || op.Timeout() || ctx.Err() != nil {
			return conn, err
		}
		reason := whyClosed(ctx, run, begun)
		if strings.Contains(reason, "administratively prohibited") {
			return nil, &Error{t.name, "may not forward to " + to, "allow it with AllowTcpForwarding and PermitOpen on that server"}
		}
		return nil, unreachable(to, reason[strings.LastIndex(reason, ": ")+2:])
	}
	t.probe = func(ctx context.Context) error {
		conn, run, err := t.program.connect(ctx)
		if err != nil {
			return err
		}
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { conn.Close() })()
		// Nothing can listen on 127.0.0.1:0, so the server refuses it at once, and ssh closes the connection.
		if _, err = io.WriteString(conn, greeting+"\x05\x01\x00\x01\x7f\x00\x00\x01\x00\x00"); err == nil {
			_, _ = io.Copy(io.Discard, conn)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		again, err := net.Dial("unix", run.socket)
		if err != nil { // the refusal was the end of ssh
			return t.program.vanished(run)
		}
		return again.Close()
	}
	return t
}

// whyClosed returns the reason why ssh has closed a connection, as in "channel 2: open failed: connect failed: Connection refused". ssh does not
// name the address, so the reason is unknown if connections have failed in different ways.
func whyClosed(ctx context.Context, run *process, begun time.Time) string {
	var reasons []string
	for tries := 0; len(reasons) == 0 && tries < 20 && sleep.For(ctx, 5*time.Millisecond) == nil; tries++ {
		for _, text := range run.since(begun) {
			if _, reason, ok := strings.Cut(text, "open failed"); ok && !slices.Contains(reasons, reason) {
				reasons = append(reasons, reason)
			}
		}
	}
	if len(reasons) != 1 {
		return ": the far end of the tunnel cannot connect"
	}
	return reasons[0]
}

// through asks the SOCKS proxy at the other end of a connection for an address. It closes the connection if that fails.
func through(ctx context.Context, conn net.Conn, address string) (net.Conn, error) {
	dialer, err := proxy.SOCKS5("tcp", "localhost:1", nil, given{conn})
	if err == nil {
		_, err = dialer.(proxy.ContextDialer).DialContext(ctx, "tcp", address)
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// given is a dialer that returns an existing connection.
type given struct{ conn net.Conn }

func (g given) Dial(string, string) (net.Conn, error) { return g.conn, nil }

// unreachable returns the error of a direct connection for the text with which the far end of a tunnel reports it.
func unreachable(address, reason string) error {
	err, lower := errors.New(reason), strings.ToLower(reason)
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(lower, part) })
	}
	switch {
	case has("connection refused"):
		err = syscall.ECONNREFUSED
	case has("no route to host"):
		err = syscall.EHOSTUNREACH
	case has("not known", "name resolution", "no address associated", "does not resolve"):
		host, _, _ := net.SplitHostPort(address)
		err = &net.DNSError{Name: host, Err: "no such host", IsNotFound: true, Server: FarEnd}
	}
	return &net.OpError{Op: "dial", Net: "tcp", Err: farError{err}}
}

// farError is the error of a connection at the far end of a tunnel.
type farError struct{ error }

func (e farError) Unwrap() error { return e.error }

// Unreachable returns the reason why the far end of a tunnel could not connect, or nil for other errors.
func Unreachable(err error) error {
	e, _ := errors.AsType[farError](err)
	return e.error
}

// FarEnd is the server in a [net.DNSError] from the far end of a tunnel.
const FarEnd = "the far end of the tunnel"
