package loopback

import (
	"errors"
	"net"
	"testing"
)

func TestBothAddressesOfLocalhost(t *testing.T) {
	if !HasIPv6() {
		t.Skip("this computer has no IPv6")
	}
	var l net.Listener
	for attempt := 0; len(Sockets(l)) != 2; attempt++ { // another program may have the port at ::1
		var err error
		if l, err = Listen("127.0.0.1:0"); err != nil || attempt == 20 {
			t.Fatal("no port has two sockets:", err)
		}
		defer l.Close()
	}
	for _, address := range []string{l.Addr().String(), IPv6(l.Addr().(*net.TCPAddr).Port)} {
		client, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		conn, err := l.Accept()
		if err != nil || conn.LocalAddr().String() != address {
			t.Fatalf("%s: %v, %v", address, conn, err)
		}
		conn.Close()
	}
	l.Close()
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}
