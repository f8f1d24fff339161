//go:build !portable && !race && (amd64 || arm64)

package socket

import (
	"syscall"
	"unsafe"
)

// The sockets never block, so Go's runtime need not know of these calls. It would wake its monitor thread for each message, which costs an
// idle node more than the message. The race detector needs the usual calls, to see that a read follows its write.

func read(fd uintptr, b []byte) (int, error) { return call(syscall.SYS_READ, fd, b, 0) }

func write(fd uintptr, b []byte) (int, error) { return call(syscall.SYS_WRITE, fd, b, 0) }

func peek(fd uintptr, b []byte) (int, error) {
	return call(syscall.SYS_RECVFROM, fd, b, syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
}

func call(trap, fd uintptr, b []byte, flags uintptr) (int, error) {
	n, _, errno := syscall.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), flags, 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
