package control

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"kdrill/cluster"

	"github.com/gofrs/flock"
)

// ownedMark is the content of [TemporaryFile] if the process that has created the cluster holds a lock on the file. A lock works where
// a process id does not: containers can share a state directory. The file is empty until then.
const ownedMark = "locked by the creator\n"

// heldMarks has the locks of [markTemporary] as keys. The garbage collector would close their files.
var heldMarks sync.Map

// markTemporary creates or removes [TemporaryFile]. This process holds the lock on it until it ends.
func markTemporary(dir string, temporary bool) error {
	path := filepath.Join(dir, cluster.TemporaryFile)
	if err := os.RemoveAll(path); err != nil || !temporary {
		return err
	}
	lock := flock.New(path, flock.SetFlag(os.O_CREATE|os.O_RDWR))
	if err := lock.Lock(); err != nil {
		return fmt.Errorf("lock %s: %w", path, err)
	}
	heldMarks.Store(lock, nil)
	return os.WriteFile(path, []byte(ownedMark), 0o600)
}

// isAbandoned reports whether dir has a temporary cluster whose creator has ended.
func isAbandoned(dir string) bool {
	mark := flock.New(filepath.Join(dir, cluster.TemporaryFile), flock.SetFlag(os.O_RDONLY))
	defer mark.Close()
	isUnowned, _ := mark.TryRLock()
	info, err := mark.Stat()
	return err == nil && info.Size() > 0 && isUnowned
}

// RemoveAbandoned deletes the temporary clusters that have lost their creator and their supervisor, as after a power failure or the end
// of a container. A cluster that cannot be deleted stays for the next call.
func RemoveAbandoned(ctx context.Context, stateDir string) {
	entries, _ := os.ReadDir(stateDir) // without the folder, there is nothing to delete
	for _, entry := range entries {
		dir := filepath.Join(stateDir, entry.Name())
		if !entry.IsDir() || !isAbandoned(dir) {
			continue
		}
		lock, _ := tryLock(dir)
		if lock == nil {
			continue
		}
		if !isAbandoned(dir) { // a new cluster has taken the name
			lock.Release()
			continue
		}
		_, _ = newClient(dir).cleanUp(ctx, lock, true)
	}
}
