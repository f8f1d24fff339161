package atomicfile

import (
	"os"
	"syscall"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// Older releases call flock(2) on the folder itself.
func TestLocksOfOlderReleasesExcludeOursAndTheReverse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		older, err := os.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer older.Close()
		lockAsOlder := func() error { return syscall.Flock(int(older.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
		unlock, err := LockFolder(dir)
		if err != nil {
			t.Fatal(err)
		}
		if lockAsOlder() == nil {
			t.Fatal("both have the lock")
		}
		unlock()
		if err := lockAsOlder(); err != nil {
			t.Fatal(err)
		}
		if _, err := LockFolderWithin(dir, time.Second); err == nil || err.Error() != "another process has locked "+dir {
			t.Fatalf("while the older release has the lock: %v", err)
		}
		time.AfterFunc(time.Second, func() { older.Close() })
		if unlock, err = LockFolderWithin(dir, 2*time.Second); err != nil {
			t.Fatal(err)
		}
		unlock()
	})
}
