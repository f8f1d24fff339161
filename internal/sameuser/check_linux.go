//go:build !portable

package sameuser

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"syscall"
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
	s, err := lookUp(from, to)
	switch {
	case errors.Is(err, syscall.ENOENT) || err == nil && (s.inode == 0 || s.to != to.Port()):
		return 0, fmt.Errorf("the process at %s has left: %w", from, ErrClosed)
	case err != nil:
		return 0, fmt.Errorf("cannot look up the process at %s: %w", from, err)
	}
	return int(s.uid), nil
}

// Supported reports whether the system reports the user of a connection. It looks up a socket that exists.
func Supported() bool {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return true
	}
	defer l.Close()
	_, err = lookUp(address(l.Addr()), netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), 1))
	for _, unable := range []error{syscall.ENOENT, syscall.EPROTONOSUPPORT, syscall.EAFNOSUPPORT, syscall.EPERM, syscall.EACCES, syscall.EINVAL} {
		if errors.Is(err, unable) {
			return false
		}
	}
	return true
}

// socketInfo describes a socket. If it belongs to no process, it has no inode, and its user is meaningless.
type socketInfo struct {
	to         uint16
	uid, inode uint32
}

// Constants from linux/netlink.h, linux/sock_diag.h and linux/inet_diag.h.
const (
	netlinkSockDiag   = 4
	sockDiagByFamily  = 20
	requestSize       = syscall.SizeofNlMsghdr + 56
	answerSize        = syscall.SizeofNlMsghdr + 72
	anyCookie         = 1<<64 - 1
	allStates         = 1<<32 - 1
	toAt, uidAt       = syscall.SizeofNlMsghdr + 6, syscall.SizeofNlMsghdr + 64
	inodeAt, statusAt = uidAt + 4, syscall.SizeofNlMsghdr
)

// lookUp looks up the socket of a connection. The system finds it without listing all sockets.
//
//	request  header | family, protocol, 0, 0 | states | source port | destination port | source, destination: 16 bytes each | interface | cookie
//	answer   header | family, state, 0, 0 | the same socket | expires, read queue, write queue, user, inode
func lookUp(from, to netip.AddrPort) (socketInfo, error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, netlinkSockDiag)
	if err != nil {
		return socketInfo{}, err
	}
	defer syscall.Close(fd)
	if err := syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &syscall.Timeval{Sec: 5}); err != nil {
		return socketInfo{}, err
	}
	family := byte(syscall.AF_INET)
	if from.Addr().Is6() {
		family = syscall.AF_INET6
	}
	native := binary.NativeEndian
	b := native.AppendUint32(make([]byte, 0, requestSize), requestSize)
	b = native.AppendUint16(b, sockDiagByFamily)
	b = native.AppendUint16(b, syscall.NLM_F_REQUEST)
	b = append(b, make([]byte, 8)...)
	b = append(b, family, syscall.IPPROTO_TCP, 0, 0)
	b = native.AppendUint32(b, allStates)
	b = binary.BigEndian.AppendUint16(b, from.Port())
	b = binary.BigEndian.AppendUint16(b, to.Port())
	for _, a := range []netip.Addr{from.Addr(), to.Addr()} {
		b = append(b, append(a.AsSlice(), make([]byte, 16)...)[:16]...)
	}
	b = native.AppendUint32(b, 0)
	b = native.AppendUint64(b, anyCookie)
	if err := syscall.Sendto(fd, b, 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK}); err != nil {
		return socketInfo{}, err
	}
	answer := make([]byte, 4096)
	n, _, err := syscall.Recvfrom(fd, answer, 0)
	switch {
	case err != nil:
		return socketInfo{}, err
	case n >= statusAt+4 && native.Uint16(answer[4:]) == syscall.NLMSG_ERROR:
		return socketInfo{}, syscall.Errno(-int32(native.Uint32(answer[statusAt:])))
	case n < answerSize:
		return socketInfo{}, syscall.EBADMSG
	}
	return socketInfo{to: binary.BigEndian.Uint16(answer[toAt:]), uid: native.Uint32(answer[uidAt:]), inode: native.Uint32(answer[inodeAt:])}, nil
}
