package host

import "syscall"

// sessionOf returns the session of a process. Package syscall has no Getsid on Linux.
func sessionOf(pid int) (int, error) {
	session, _, errno := syscall.RawSyscall(syscall.SYS_GETSID, uintptr(pid), 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(session), nil
}
