//go:build !linux || portable

package owner

import (
	"net"
	"net/netip"
)

// Finder finds no process on this system.
type Finder struct{}

// Peer returns an unknown process.
func (*Finder) Peer(net.Conn) Process { return Process{} }

// Clients returns no process.
func (*Finder) Clients([]netip.AddrPort) []Process { return nil }
