package socket

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

func TestDirectWritesCountEveryByteUntilTheirDeadline(t *testing.T) {
	here, there := pair(t)
	conn := Direct(here)
	message := bytes.Repeat([]byte("kdrill."), 4001)
	var sent []byte
	err := conn.SetWriteDeadline(time.Now().Add(100 * time.Millisecond))
	for err == nil {
		var n int
		n, err = conn.Write(message)
		sent = append(sent, message[:n]...)
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	_, err = io.Copy(struct{ io.Writer }{&got}, struct{ io.Reader }{Direct(there)}) // the structs force small reads
	if err != nil || !bytes.Equal(got.Bytes(), sent) {
		t.Errorf("received %d of %d bytes: %v", got.Len(), len(sent), err)
	}
}

func TestDirectReturnsTheUsualErrors(t *testing.T) {
	for name, spoil := range map[string]func(net.Conn) error{
		"closed":   net.Conn.Close,
		"deadline": func(c net.Conn) error { return c.SetDeadline(time.Unix(1, 0)) },
		"shut down": func(c net.Conn) error {
			return errors.Join(c.(*net.TCPConn).CloseRead(), c.(*net.TCPConn).CloseWrite())
		},
	} {
		usual, _ := pair(t)
		direct := Direct(usual)
		if err := spoil(usual); err != nil {
			t.Fatal(err)
		}
		for _, use := range []func(net.Conn, []byte) (int, error){net.Conn.Read, net.Conn.Write} {
			_, want := use(usual, []byte{1})
			_, got := use(direct, []byte{1})
			if got == nil || got.Error() != want.Error() {
				t.Errorf("%s: %v, want %v", name, got, want)
			}
		}
	}
}
