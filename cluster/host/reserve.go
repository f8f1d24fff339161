package host

import (
	"fmt"
	"io"
	"net"
	"strconv"
	"time"

	"kdrill/internal/loopback"
)

const Loopback = "127.0.0.1"

// Ports reserves the ports of a cluster in two ways. It listens on a port until a node takes over. It also reserves the port's name while the cluster
// is up, because a JVM may need half a minute until it listens.
type Ports struct {
	bound map[int]net.Listener
	named map[int]io.Closer
}

func NewPorts() *Ports {
	return &Ports{bound: map[int]net.Listener{}, named: map[int]io.Closer{}}
}

// Claim reserves a port, or any free one for 0, and returns its number. It reserves the name first, so that it never listens on a port of another
// cluster, not even for a moment.
func (r *Ports) Claim(port int) (int, error) {
	mine := r.named[port] != nil
	if err := r.Name(port); err != nil {
		return 0, err
	}
	l, err := bind(port)
	if err != nil {
		if !mine {
			r.GiveUp(port)
		}
		return 0, err
	}
	port = l.Addr().(*net.TCPAddr).Port
	if err := r.Name(port); err != nil { // for port 0, its number is only known now
		l.Close()
		return 0, err
	}
	r.bound[port] = l
	return port, nil
}

// Name reserves the name of a port.
func (r *Ports) Name(port int) error {
	if r.named[port] != nil || port == 0 {
		return nil
	}
	name, err := takeName(port)
	if err != nil {
		return fmt.Errorf("port %d belongs to another cluster, which is up", port)
	}
	r.named[port] = name
	return nil
}

// release stops listening on the ports of a node, so that the node can.
func (r *Ports) release(ports ...int) {
	for _, port := range ports {
		r.unbind(port)
	}
}

func (r *Ports) unbind(port int) {
	if l := r.bound[port]; l != nil {
		l.Close()
		delete(r.bound, port)
	}
}

// GiveUp ends the reservation of a port.
func (r *Ports) GiveUp(port int) {
	r.unbind(port)
	if name := r.named[port]; name != nil {
		name.Close()
		delete(r.named, port)
	}
}

func (r *Ports) Close() {
	for port := range r.bound {
		r.unbind(port)
	}
	for port := range r.named {
		r.GiveUp(port)
	}
}

func bind(port int) (net.Listener, error) {
	// Some systems allow a second listener on a port. A program at ::1 would get the clients of localhost.
	if port != 0 && (Listens(port) || accepts(loopback.IPv6(port))) {
		return nil, fmt.Errorf("port %d is in use", port)
	}
	return net.Listen("tcp", net.JoinHostPort(Loopback, strconv.Itoa(port)))
}

// Listens reports whether a program on this machine listens on a port.
func Listens(port int) bool { return accepts(net.JoinHostPort(Loopback, strconv.Itoa(port))) }

func accepts(address string) bool {
	conn, err := net.DialTimeout("tcp", address, 200*time.Millisecond)
	if err != nil {
		return false
	}
	conn.Close()
	return true
}
