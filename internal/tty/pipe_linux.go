package tty

import (
	"os"

	"golang.org/x/sys/unix"
)

// shrinkPipe reduces the capacity of a pipe to one page.
func shrinkPipe(pipe *os.File) { _, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, os.Getpagesize()) }
