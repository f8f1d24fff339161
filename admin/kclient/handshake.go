package kclient

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"

	"kdrill/admin/security"
	"kdrill/internal/human"
	"kdrill/internal/route"
)

// startTLS performs the TLS handshake. The broker has limit for its first byte, because the system also accepts connections
// for a paused broker. The rest of the handshake counts as a login.
func startTLS(ctx context.Context, conn *idleTimeoutConn, address string, config *tls.Config, limit time.Duration) (net.Conn, error) {
	_ = conn.SetDeadline(time.Now().Add(limit))
	handshake := &handshakeConn{idleTimeoutConn: conn}
	secured, err := route.Secure(ctx, handshake, address, config)
	if handshake.endExcuse != nil {
		handshake.endExcuse()
		if TimedOut(err) && ctx.Err() == nil {
			return nil, fmt.Errorf("it was silent for %s during the TLS handshake", human.Seconds(security.LoginTimeout))
		}
	}
	if err != nil {
		return nil, err
	}
	_ = secured.SetDeadline(time.Time{})
	return secured, nil
}

// handshakeConn gives a broker the time of a login when its first byte arrives.
type handshakeConn struct {
	*idleTimeoutConn
	endExcuse func() // nil before the first byte
}

// Read implements [net.Conn].
func (c *handshakeConn) Read(b []byte) (int, error) {
	n, err := c.idleTimeoutConn.Read(b)
	if n > 0 && c.endExcuse == nil {
		c.endExcuse = c.activity.excuseLogin()
		_ = c.SetDeadline(time.Now().Add(security.LoginTimeout))
	}
	return n, err
}
