// Package owner finds the processes on this machine that have a connection, by the tables of sockets in /proc. Other
// systems than Linux do not have them, and there every process is unknown.
//
// A [Finder] remembers the owners of sockets, because it must search the files of all processes for a new one. Its
// methods may be called by several goroutines.
package owner

import "syscall"

// Process is a process of this machine. The zero value is an unknown one.
type Process struct {
	PID  int
	Name string // the program, or the script or class that it runs
}

// Runs reports whether a process may still run. An unknown one, with the id 0, may.
func Runs(pid int) bool { return pid == 0 || syscall.Kill(pid, 0) != syscall.ESRCH }
