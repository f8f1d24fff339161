//go:build !portable

package log

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestBothKindsOfLocksExcludeANode(t *testing.T) {
	for name, lock := range map[string]func(*os.File) error{
		"fcntl, as Apache's brokers": func(f *os.File) error {
			return syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK})
		},
		"flock, as earlier releases": func(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) },
	} {
		d := openDir(t, t.TempDir())
		f, err := os.OpenFile(filepath.Join(d.path, lockFile), os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		if lock(f) == nil {
			t.Errorf("%s: the directory of a node can be locked", name)
		}
		if err := errors.Join(d.Close(true), lock(f)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := OpenDir(d.path, me, d.log); !errors.Is(err, ErrLocked) {
			t.Errorf("%s: a node opens the locked directory: %v", name, err)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
