//go:build !portable

package sameuser

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"syscall"

	"kdrill/internal/sockdiag"
)

// Check returns an error if a loopback connection comes from a process of another user, or if the user cannot be
// determined. root is always allowed. local is this process's end of the connection.
func Check(local, remote net.Addr) error { return check(local, remote, os.Geteuid()) }

const root = 0

func check(local, remote net.Addr, self int) error {
	here, peer := address(local), address(remote)
	if !here.Addr().IsLoopback() && !peer.Addr().IsLoopback() {
		return nil
	}
	uid, err := owner(peer, here)
	if err == nil && uid == root && self != root {
		uid, err = owner(peer, here) // while a socket is being closed, the system briefly reports root as its owner
	}
	switch {
	case err != nil && !Supported():
		return nil
	case err != nil:
		return err
	case uid != self && uid != root:
		return OtherUser{Peer: uid, Self: self}
	}
	return nil
}

func address(a net.Addr) netip.AddrPort {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	at := tcp.AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap().WithZone(""), at.Port())
}

// owner returns the user of the process that has the connection between two addresses.
func owner(from, to netip.AddrPort) (uid int, err error) {
	s, err := sockdiag.LookUp(from, to)
	switch {
	case errors.Is(err, syscall.ENOENT) || err == nil && (s.Inode == 0 || s.To != to.Port()):
		return 0, fmt.Errorf("the process at %s has left: %w", from, ErrClosed)
	case err != nil:
		return 0, fmt.Errorf("cannot look up the process at %s: %w", from, err)
	}
	return int(s.UID), nil
}

// Supported reports whether the system reports the user of a connection. It looks up a socket that exists.
func Supported() bool {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return true
	}
	defer l.Close()
	_, err = sockdiag.LookUp(address(l.Addr()), netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), 1))
	for _, unable := range []error{syscall.ENOENT, syscall.EPROTONOSUPPORT, syscall.EAFNOSUPPORT, syscall.EPERM, syscall.EACCES, syscall.EINVAL} {
		if errors.Is(err, unable) {
			return false
		}
	}
	return true
}
