package atomicfile

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/gofrs/flock"
)

// LockFolder creates a private folder if it is missing, and waits until no other caller has locked it. Hold the lock from reading
// a file until it is replaced, or a concurrent change is lost. A lock on the file itself would end with its replacement.
func LockFolder(dir string) (unlock func(), err error) {
	return lockFolder(dir, func(l *flock.Flock) error {
		err := l.Lock()
		for errors.Is(err, syscall.EINTR) {
			err = l.Lock()
		}
		return err
	})
}

// LockFolderWithin is [LockFolder] with a timeout, so that a suspended process does not block all later ones.
func LockFolderWithin(dir string, timeout time.Duration) (unlock func(), err error) {
	const retryDelay = 2 * time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	unlock, err = lockFolder(dir, func(l *flock.Flock) error {
		if isLocked, err := l.TryLock(); isLocked || err != nil { // also if this process was paused for longer than the timeout
			return err
		}
		_, err := l.TryLockContext(ctx, retryDelay)
		return err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("another process has locked %s", dir)
	}
	return unlock, err
}

func lockFolder(dir string, acquire func(*flock.Flock) error) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	l := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	if err := acquire(l); err != nil {
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return func() { _ = l.Unlock() }, nil
}
