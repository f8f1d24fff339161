//go:build !linux

package host

import "syscall"

// sessionOf returns the session of a process.
func sessionOf(pid int) (int, error) { return syscall.Getsid(pid) }
