//go:build !portable

package sameuser

import (
	"net"
	"os"
	"strings"
	"testing"

	"kdrill/internal/testkit/need"
)

// The user is found for every kind of connection to a loopback address.
func TestCheck(t *testing.T) {
	self := os.Geteuid()
	for name, c := range map[string]struct{ listen, from, to string }{
		"IPv4":                                 {"127.0.0.1:0", "", "127.0.0.1"},
		"IPv4 to a dual-stack socket":          {":0", "", "127.0.0.1"},
		"another loopback address":             {"127.0.0.1:0", "127.0.0.9", "127.0.0.1"},
		"IPv6":                                 {"[::1]:0", "", "::1"},
		"from a dual-stack socket, as in Java": {"127.0.0.1:0", "", "::ffff:127.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			l, err := net.Listen("tcp", c.listen)
			if err != nil {
				t.Skip(err) // no IPv6
			}
			defer l.Close()
			dialer := net.Dialer{}
			if c.from != "" {
				need.Loopback(t, c.from)
				dialer.LocalAddr = &net.TCPAddr{IP: net.ParseIP(c.from)}
			}
			_, port, _ := net.SplitHostPort(l.Addr().String())
			client, err := dialer.Dial("tcp", net.JoinHostPort(c.to, port))
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			conn, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			if err := check(conn.LocalAddr(), conn.RemoteAddr(), self); err != nil {
				t.Errorf("its own user: %v", err)
			}
			err = check(conn.LocalAddr(), conn.RemoteAddr(), self+1)
			if self != root && (err == nil || !strings.Contains(err.Error(), "it comes from a process of user ")) {
				t.Errorf("another user: %v", err)
			}
			client.(*net.TCPConn).CloseWrite() // the client still waits for a response
			if err := check(conn.LocalAddr(), conn.RemoteAddr(), self); err != nil {
				t.Errorf("its own user, after CloseWrite: %v", err)
			}
			client.Close()
			if err := check(conn.LocalAddr(), conn.RemoteAddr(), self); err == nil {
				t.Error("the closed connection is accepted")
			}
		})
	}
}

// Connections from other hosts are not checked.
func TestOtherHostsAreNotChecked(t *testing.T) {
	here, there := &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 9092}, &net.TCPAddr{IP: net.IPv4(10, 0, 0, 2), Port: 40000}
	if err := check(here, there, 1000); err != nil {
		t.Error(err)
	}
	if err := check(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1}, there, 1000); err == nil {
		t.Error("a connection to a loopback address is accepted from another address")
	}
}

func TestSupported(t *testing.T) {
	if !Supported() {
		t.Error("sockets cannot be looked up, so all connections are accepted")
	}
}

// The look-up works with any number of short-lived connections on the machine.
func TestCheckWithManyConnections(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	dial := func() (client, served net.Conn) {
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		if served, err = l.Accept(); err != nil {
			t.Fatal(err)
		}
		return client, served
	}
	defer l.Close()
	client, served := dial()
	defer client.Close()
	defer served.Close()
	for range 2000 {
		other, end := dial()
		other.Close()
		end.Close()
		if err := check(served.LocalAddr(), served.RemoteAddr(), os.Geteuid()); err != nil {
			t.Fatal(err)
		}
	}
}
