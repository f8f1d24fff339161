package recording

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/internal/atomicfile"
)

// The limits of the last readings.
const (
	readingsKept     = 8 * 24 * time.Hour // a weekly job still finds its reading
	mostReadings     = 256
	mostReadingBytes = 16 << 20
	mostFolderBytes  = 1 << 30
)

// LastReading is the file in which a command leaves its snapshot of a cluster for the next command. It is a recording with one moment.
// Several processes may use it at the same time.
type LastReading struct {
	path   string
	prefix string // of the names of all files with the same cluster id and login
}

// LastReadingOf returns the file of a cluster. Each login has its own, because another one may be allowed to see more, or less.
// So has each address, because clusters that were set up from one image or example share their id.
func LastReadingOf(stateDir, clusterID, login, address string) LastReading {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", clusterID, login))
	place := sha256.Sum256([]byte(address))
	prefix := hex.EncodeToString(sum[:16])
	name := prefix + "-" + hex.EncodeToString(place[:8]) + suffix
	return LastReading{filepath.Join(stateDir, ".readings", name), prefix}
}

// Namesakes returns the existing files with the same cluster id and login, the newest first. They include those of other
// addresses, and the file of earlier releases, which has no address.
func (r LastReading) Namesakes() (all []LastReading) {
	dir := filepath.Dir(r.path)
	for _, f := range listReadings(dir) {
		if strings.HasPrefix(f.Name(), r.prefix) {
			all = append(all, LastReading{filepath.Join(dir, f.Name()), r.prefix})
		}
	}
	return all
}

// Load returns the snapshot. It returns nil if the file is missing, damaged, too old, from the future, or another user's.
func (r LastReading) Load(now time.Time) *admin.Snapshot {
	if s := r.load(now); s != nil {
		return s
	}
	if _, err := os.Lstat(r.path); err != nil {
		return nil
	}
	// The file is opened twice, and another job may have replaced it in between.
	unlock, err := atomicfile.LockFolderWithin(filepath.Dir(r.path), lockTimeout)
	if err != nil {
		return nil
	}
	defer unlock()
	return r.load(now)
}

func (r LastReading) load(now time.Time) *admin.Snapshot {
	info, err := os.Lstat(r.path)
	usable := err == nil && info.Mode().IsRegular() && isOwn(info) && info.Size() <= mostReadingBytes
	if !usable {
		return nil
	}
	f := &file{path: r.path}
	if _, err := f.scan(false); err != nil || len(f.blocks) != 1 {
		return nil
	}
	m, err := f.moment(0)
	wasSavedMeanwhile := m.At().Sub(now) < time.Minute && !m.At().After(time.Now())
	isFuture := m.At().After(now) && !wasSavedMeanwhile
	if err != nil || isFuture || now.Sub(m.At()) > readingsKept {
		return nil
	}
	return m.Snapshot
}

// Save replaces the snapshot, and removes old readings of other clusters. A single reading becomes the beginning of a history.
func (r LastReading) Save(s *admin.Snapshot) error {
	kept := *s
	if kept.Observed.IsZero() {
		kept.Observed = kept.At
	}
	data := appendBlock(checkedTitle(), columns, s.At, []byte(strings.Join(codec().Columns(), "\n")))
	data = appendBlock(data, whole, s.At, codec().Diff(&Moment{}, &Moment{Snapshot: &kept}))
	if len(data) > mostReadingBytes {
		return fmt.Errorf("it is larger than %d MB", mostReadingBytes>>20)
	}
	dir := filepath.Dir(r.path)
	if err := makeOwnFolder(dir); err != nil {
		return err
	}
	unlock, err := atomicfile.LockFolderWithin(dir, lockTimeout)
	if err != nil {
		return err
	}
	defer unlock()
	if err := atomicfile.Write(r.path, data, 0o600, false); err != nil {
		return err
	}
	pruneReadings(dir, s.At)
	return nil
}

// lockTimeout limits the wait for another process that saves a reading.
const lockTimeout = 3 * time.Second

// makeOwnFolder creates a folder. With sudo, the home may be another user's, who could no longer use a folder that root has created.
func makeOwnFolder(dir string) error {
	for parent := dir; ; parent = filepath.Dir(parent) {
		info, err := os.Stat(parent)
		switch {
		case errors.Is(err, fs.ErrNotExist) && parent != filepath.Dir(parent):
		case err != nil:
			return err
		case !isOwn(info) && (parent == dir || os.Geteuid() == 0):
			return fmt.Errorf("%s belongs to another user", parent)
		default:
			return os.MkdirAll(dir, 0o700)
		}
	}
}

func isOwn(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}

// listReadings returns the files of a folder, the newest first.
func listReadings(dir string) []fs.FileInfo {
	entries, _ := os.ReadDir(dir)
	var files []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil && strings.Contains(e.Name(), suffix) {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	return files
}

// pruneReadings removes the readings that are too old or too many. The next call repeats what fails.
func pruneReadings(dir string, now time.Time) {
	var total int64
	for i, f := range listReadings(dir) {
		total += min(f.Size(), mostReadingBytes)
		if i >= mostReadings || total > mostFolderBytes || now.Sub(f.ModTime()) > readingsKept {
			_ = os.Remove(filepath.Join(dir, f.Name()))
		}
	}
}
