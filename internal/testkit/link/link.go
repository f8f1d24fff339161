// Package link simulates a slow network between a test and its server. All connections of a listener share one rate and
// one delay.
//
// Bytes arrive in the order in which they were sent. A sender waits while a window of its bytes is on the way, as with
// TCP.
package link

import (
	"net"
	"sync"
	"time"
)

// Link is a network with a rate and a delay in each direction.
type Link struct {
	Rate  int           // bytes per second
	Delay time.Duration // one way
	Hold  int           // maximum of bytes on the way per connection; 0 means 128 KB

	up, down way
}

// way is one direction of a link.
type way struct {
	mu   sync.Mutex
	free time.Time // when the last byte sent so far leaves
	sent int64
}

// The default for Hold is window pieces, which is slightly more than the capacity of a link with 10 Mbit/s and 80 ms.
const (
	piece  = 4 << 10
	window = 32 // pieces
)

// arrival returns the time at which n bytes arrive if they are sent now.
func (l *Link) arrival(w *way, n int) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sent += int64(n)
	if now := time.Now(); w.free.Before(now) {
		w.free = now
	}
	w.free = w.free.Add(time.Duration(n) * time.Second / time.Duration(l.Rate))
	return w.free.Add(l.Delay)
}

// Down returns the number of bytes that servers have sent over the link.
func (l *Link) Down() int64 {
	l.down.mu.Lock()
	defer l.down.mu.Unlock()
	return l.down.sent
}

// Listen listens on the near side of the link for a server on the far side.
func (l *Link) Listen(network, address string) (net.Listener, error) {
	ln, err := net.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return l.Before(ln), nil
}

// Before puts the link between a listener and its clients.
func (l *Link) Before(ln net.Listener) net.Listener { return &listener{ln, l} }

type listener struct {
	net.Listener
	link *Link
}

func (l *listener) Accept() (net.Conn, error) {
	near, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	server, far := net.Pipe()
	set := time.Now().Add(2 * l.link.Delay) // a new connection takes a round trip before the first byte
	go l.link.carry(&l.link.up, near, far, set)
	go l.link.carry(&l.link.down, far, near, set)
	return &conn{server, near}, nil
}

// conn has the addresses of the original connection.
type conn struct {
	net.Conn
	near net.Conn
}

func (c *conn) LocalAddr() net.Addr  { return c.near.LocalAddr() }
func (c *conn) RemoteAddr() net.Addr { return c.near.RemoteAddr() }

type part struct {
	data []byte
	due  time.Time
}

// carry copies bytes from one end to the other until one of them closes.
func (l *Link) carry(w *way, from, to net.Conn, set time.Time) {
	sent := make(chan part, max(window, l.Hold/piece))
	go func() {
		defer from.Close()
		defer to.Close()
		for p := range sent {
			<-time.After(time.Until(p.due))
			if _, err := to.Write(p.data); err != nil {
				from.Close()
				for range sent { // until the reader notices
				}
				return
			}
		}
	}()
	defer close(sent)
	for {
		data := make([]byte, piece)
		n, err := from.Read(data)
		if n > 0 {
			<-time.After(time.Until(set))
			sent <- part{data[:n], l.arrival(w, n)}
		}
		if err != nil {
			return
		}
	}
}
