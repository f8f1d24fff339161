package proxy

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"kdrill/internal/closing"
)

// loopbacks are the addresses of localhost.
var loopbacks = []string{"127.0.0.1", "::1"}

// CheckPortIsFree returns an error if a process accepts connections at a port of localhost. A successful listen does not prove the
// opposite: some systems allow it beside a listener on all addresses, and Docker may forward a port without a listener.
func CheckPortIsFree(port int) error {
	for _, host := range loopbacks {
		conn, err := net.DialTimeout("tcp", net.JoinHostPort(host, strconv.Itoa(port)), time.Second)
		if err == nil {
			return errors.Join(fmt.Errorf("another process listens at localhost:%d", port), conn.Close())
		}
	}
	return nil
}

// OpenFixedPort opens a port of localhost as a further bootstrap address of admitted applications. applicationOf returns the
// application of the process that connects, whose id is 0 if it is unknown. Other processes are disconnected.
func (e Embedded) OpenFixedPort(port int, applicationOf func(pid int) string) error {
	if err := CheckPortIsFree(port); err != nil {
		return err
	}
	for i, host := range loopbacks {
		l, err := listen(host, port)
		if err != nil && i == 0 { // IPv6 may be switched off
			return err
		}
		if err == nil {
			e.proxy.ended.Go(func() { e.proxy.serveFixedPort(l, applicationOf) })
		}
	}
	return nil
}

func (p *Proxy) serveFixedPort(l net.Listener, applicationOf func(pid int) string) {
	defer closing.AtEnd(p.ctx, l)()
	for {
		conn, err := l.Accept()
		if err != nil {
			if !pause(p.ctx) {
				return
			}
			continue
		}
		p.ended.Go(func() {
			in := p.entranceOf(applicationOf(p.owners.Peer(conn).PID))
			if in == nil || p.permit(conn) != nil {
				_ = conn.Close()
				return
			}
			in.entry.forward(conn)
		})
	}
}

// entranceOf returns the entrance of an admitted application, nil if there is none.
func (p *Proxy) entranceOf(application string) *entrance {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.others, func(in *entrance) bool { return in.application == application })
	if i < 0 {
		return nil
	}
	return p.others[i]
}
