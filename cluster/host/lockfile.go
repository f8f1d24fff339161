package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// LockFile is a lock that only one process has at a time. It ends with the process.
//
// Most locks use gofrs/flock. This one cannot, because a supervisor inherits the locked file from the command that starts it.
type LockFile struct{ *os.File }

// TryLock creates a file with its folder, if they are missing, and locks it. It returns nil if another process has the
// lock.
func TryLock(path string) (*LockFile, error) {
	for {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return nil, err
		}
		f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
		if errors.Is(err, fs.ErrNotExist) { // another process has just removed the folder
			continue
		}
		if err != nil {
			return nil, err
		}
		l := &LockFile{f}
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil && l.inPlace() {
			return l, nil
		}
		f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		// The last owner has removed the file after we opened it: try again with a new one.
	}
}

// inPlace reports whether the path still leads to the locked file. Otherwise, other processes would lock another file.
func (l *LockFile) inPlace() bool {
	mine, err1 := l.Stat()
	there, err2 := os.Stat(l.Name())
	return err1 == nil && err2 == nil && os.SameFile(mine, there)
}

// Remove ends the lock and deletes the file, and its folder if that is empty.
func (l *LockFile) Remove() {
	if l.inPlace() {
		os.Remove(l.Name())
		os.Remove(filepath.Dir(l.Name()))
	}
	l.Close()
}
