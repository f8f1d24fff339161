//go:build !portable

package owner

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"os"
	"strconv"
	"syscall"
)

// The messages of the kernel about sockets, see sock_diag(7): a header, and then a description of the socket.
const (
	diagFamily   = 4  // NETLINK_SOCK_DIAG
	diagRequest  = 20 // SOCK_DIAG_BY_FAMILY
	headerSize   = 16
	requestSize  = headerSize + 56
	stateAt      = headerSize + 1
	userAt       = headerSize + 64
	inodeAt      = headerSize + 68
	responseSize = headerSize + 72
	listenState  = 10
)

// inodeOf returns the inode of the socket between two addresses, empty if this user has none. The kernel finds it at once, while its list of all
// sockets takes milliseconds.
func inodeOf(local, remote netip.AddrPort) (string, error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, diagFamily)
	if err != nil {
		return "", err
	}
	defer syscall.Close(fd)
	if err := syscall.Sendto(fd, askFor(local, remote), 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK}); err != nil {
		return "", err
	}
	response := make([]byte, 4096)
	n, _, err := syscall.Recvfrom(fd, response, syscall.MSG_DONTWAIT) // the kernel responds before Sendto returns
	if err != nil {
		return "", err
	}
	if n >= headerSize+4 && binary.NativeEndian.Uint16(response[4:]) == syscall.NLMSG_ERROR {
		if code := syscall.Errno(-int32(binary.NativeEndian.Uint32(response[headerSize:]))); code != syscall.ENOENT {
			return "", code
		}
		return "", nil
	}
	if n < responseSize {
		return "", errors.New("the kernel's description of a socket is too short")
	}
	inode, user := binary.NativeEndian.Uint32(response[inodeAt:]), binary.NativeEndian.Uint32(response[userAt:])
	if self := os.Geteuid(); inode == 0 || response[stateAt] == listenState || self != 0 && int(user) != self { // only root sees the files of other users
		return "", nil
	}
	return strconv.FormatUint(uint64(inode), 10), nil
}

// askFor returns the request for the socket between two addresses.
func askFor(local, remote netip.AddrPort) []byte {
	ask := make([]byte, 0, requestSize)
	ask = binary.NativeEndian.AppendUint32(ask, requestSize)
	ask = binary.NativeEndian.AppendUint16(ask, diagRequest)
	ask = binary.NativeEndian.AppendUint16(ask, syscall.NLM_F_REQUEST)
	ask = append(ask, 0, 0, 0, 0, 0, 0, 0, 0) // number and sender
	family := byte(syscall.AF_INET)
	if local.Addr().Is6() {
		family = syscall.AF_INET6
	}
	ask = append(ask, family, syscall.IPPROTO_TCP, 0, 0)
	ask = binary.NativeEndian.AppendUint32(ask, 1<<32-1) // any state
	ask = binary.BigEndian.AppendUint16(ask, local.Port())
	ask = binary.BigEndian.AppendUint16(ask, remote.Port())
	for _, at := range []netip.Addr{local.Addr(), remote.Addr()} {
		var room [16]byte
		copy(room[:], at.AsSlice())
		ask = append(ask, room[:]...)
	}
	ask = append(ask, 0, 0, 0, 0) // any interface
	return append(ask, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff)
}
