//go:build !portable

package log

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// lockRecords takes the lock that Java's FileChannel.tryLock takes, which Linux keeps apart from flock. It reports false if another
// process has it. The lock belongs to the open file, so it outlasts the closing of another descriptor in this process.
func lockRecords(f *os.File) bool {
	err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	if errors.Is(err, unix.EINVAL) { // the kernel only has the locks of processes
		err = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	}
	return !errors.Is(err, unix.EAGAIN) && !errors.Is(err, unix.EACCES)
}
