// Package loopback listens on both addresses of localhost. On many computers its first address is ::1, and some clients try no other.
package loopback

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
)

// Listen is [net.Listen] for TCP. On 127.0.0.1, it also accepts connections at the same port of ::1, if that address is available.
func Listen(address string) (net.Listener, error) {
	first, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	at := first.Addr().(*net.TCPAddr)
	if !at.IP.Equal(net.IPv4(127, 0, 0, 1)) {
		return first, nil
	}
	second, err := net.Listen("tcp", IPv6(at.Port))
	if err != nil {
		return first, nil
	}
	return &pair{sockets: []net.Listener{first, second}, accepted: make(chan result), closed: make(chan struct{})}, nil
}

// IPv6 returns the address of a port at ::1.
func IPv6(port int) string { return net.JoinHostPort("::1", strconv.Itoa(port)) }

// HasIPv6 reports whether this computer has the address ::1.
func HasIPv6() bool {
	l, err := net.Listen("tcp", IPv6(0))
	if err == nil {
		l.Close()
	}
	return err == nil
}

// Sockets returns the sockets of a listener.
func Sockets(l net.Listener) []net.Listener {
	if p, ok := l.(*pair); ok {
		return p.sockets
	}
	return []net.Listener{l}
}

// pair has the address of its first socket.
type pair struct {
	sockets     []net.Listener
	start, stop sync.Once
	accepted    chan result
	closed      chan struct{}
}

type result struct {
	conn net.Conn
	err  error
}

func (p *pair) Addr() net.Addr { return p.sockets[0].Addr() }

func (p *pair) Accept() (net.Conn, error) {
	p.start.Do(func() { // until now, connections wait in the system's queues
		for _, socket := range p.sockets {
			go p.forward(socket)
		}
	})
	select {
	case r := <-p.accepted:
		return r.conn, r.err
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pair) forward(socket net.Listener) {
	for {
		conn, err := socket.Accept()
		select {
		case p.accepted <- result{conn, err}:
		case <-p.closed:
			if err == nil {
				conn.Close()
			}
			return
		}
	}
}

func (p *pair) Close() error {
	p.stop.Do(func() { close(p.closed) })
	return errors.Join(p.sockets[0].Close(), p.sockets[1].Close())
}

// CheckHost returns an error if the Host header of an HTTP request is a name other than localhost. A web page can let its own name resolve to
// this computer, and could then call servers on loopback from the user's browser.
func CheckHost(header string) error {
	host, _, err := net.SplitHostPort(header)
	if err != nil {
		host = strings.Trim(header, "[]")
	}
	if net.ParseIP(host) == nil && host != "localhost" {
		return fmt.Errorf("use localhost or an IP address instead of %q", host)
	}
	return nil
}
