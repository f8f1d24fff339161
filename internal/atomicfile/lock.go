package atomicfile

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// LockFolder creates a private folder if it is missing, and waits until no other caller has locked it. Hold the lock from reading
// a file until it is replaced, or a concurrent change is lost. A lock on the file itself would end with its replacement.
func LockFolder(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	unlock = func() { _ = f.Close() }
	err = syscall.EINTR
	for errors.Is(err, syscall.EINTR) {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
	}
	if err != nil {
		unlock()
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return unlock, nil
}
