package kclient

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// stallingConn pauses once, after it has written a number of bytes.
type stallingConn struct {
	net.Conn
	after int
	pause time.Duration
}

func (c *stallingConn) Write(b []byte) (int, error) {
	if c.pause == 0 {
		return c.Conn.Write(b)
	}
	first, _ := c.Conn.Write(b[:c.after])
	<-time.After(c.pause)
	c.pause = 0
	rest, err := c.Conn.Write(b[c.after:])
	return first + rest, err
}

func TestABrokerThatHasBegunItsHandshakeGetsTheTimeOfALogin(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	server.Close()
	const limit = 900 * time.Millisecond
	for _, c := range []struct {
		after       int
		pause, took time.Duration
		want        string
	}{
		{20, 4 * time.Second, 4 * time.Second, "<nil>"},
		{20, time.Minute, 10 * time.Second, "during the TLS handshake"},
		{0, time.Minute, limit, "timeout"},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			served := make(chan struct{})
			go func() {
				defer close(served)
				_, _ = io.Copy(io.Discard, tls.Server(&stallingConn{far, c.after, c.pause}, server.TLS))
			}()
			conn := &idleTimeoutConn{Conn: near, activity: newActivity()}
			request, cancel := conn.activity.untilSilent(t.Context(), 2*limit)
			defer cancel()
			began := time.Now()
			_, err := startTLS(request, conn, "kafka:9093", &tls.Config{InsecureSkipVerify: true}, limit)
			if took := time.Since(began); took != c.took || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%v: %v after %s", c, err, took)
			}
			if conn.activity.logins.Load() != 0 {
				t.Errorf("%v: the broker is still excused", c)
			}
			near.Close()
			<-served
		})
	}
}
