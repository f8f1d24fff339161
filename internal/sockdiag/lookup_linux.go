package sockdiag

import (
	"encoding/binary"
	"net/netip"
	"syscall"
)

// Socket describes a socket. If it belongs to no process, it has no inode, and its user is meaningless.
type Socket struct {
	To         uint16 // the remote port, 0 if the system has found a listener instead of the connection
	UID, Inode uint32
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

// LookUp looks up the socket of a connection. The system finds it without listing all sockets.
//
//	request  header | family, protocol, 0, 0 | states | source port | destination port | source, destination: 16 bytes each | interface | cookie
//	answer   header | family, state, 0, 0 | the same socket | expires, read queue, write queue, user, inode
func LookUp(from, to netip.AddrPort) (Socket, error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, netlinkSockDiag)
	if err != nil {
		return Socket{}, err
	}
	defer syscall.Close(fd)
	if err := syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &syscall.Timeval{Sec: 5}); err != nil {
		return Socket{}, err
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
		return Socket{}, err
	}
	answer := make([]byte, 4096)
	n, _, err := syscall.Recvfrom(fd, answer, 0)
	switch {
	case err != nil:
		return Socket{}, err
	case n >= statusAt+4 && native.Uint16(answer[4:]) == syscall.NLMSG_ERROR:
		return Socket{}, syscall.Errno(-int32(native.Uint32(answer[statusAt:])))
	case n < answerSize:
		return Socket{}, syscall.EBADMSG
	}
	return Socket{To: binary.BigEndian.Uint16(answer[toAt:]), UID: native.Uint32(answer[uidAt:]), Inode: native.Uint32(answer[inodeAt:])}, nil
}
