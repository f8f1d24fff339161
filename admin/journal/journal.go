package journal

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
)

// The limits of the journal. The oldest entries are deleted first, so an undo never reaches past a missing one.
const (
	MaxAge     = 30 * 24 * time.Hour
	MaxEntries = 200 // of one cluster

	maxFiles     = 2000
	maxBytes     = 64 << 20
	maxFileBytes = 16 << 20
)

// lockTimeout keeps a suspended process from delaying a change.
const lockTimeout = 5 * time.Second

// Journal has the changes of one cluster.
type Journal struct {
	Folder string
	// ClusterID returns the id of the cluster without a request, or "" until a broker has answered.
	ClusterID func() string
	// Address identifies the cluster in changes that need no broker, such as those of connectors.
	Address string
}

// file is the name of an entry: NUMBER-CLUSTER.json.
type file struct {
	id      int
	cluster string
}

func (j *Journal) path(f file) string {
	return filepath.Join(j.Folder, fmt.Sprintf("%d-%s.json", f.id, f.cluster))
}

// hash returns a name that is safe for a file, because a cluster chooses its id.
func hash(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }

func (j *Journal) cluster() string { return hash(cmp.Or(j.ClusterID(), j.Address)) }

// files returns the entries of all clusters, the oldest first.
func (j *Journal) files() (all []file, err error) {
	found, err := os.ReadDir(j.Folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, f := range found {
		name, isJSON := strings.CutSuffix(f.Name(), ".json")
		number, cluster, _ := strings.Cut(name, "-")
		if id, err := strconv.Atoi(number); err == nil && isJSON && id > 0 {
			all = append(all, file{id, cluster})
		}
	}
	slices.SortFunc(all, func(a, b file) int { return cmp.Compare(a.id, b.id) })
	return all, err
}

// own returns the files of this cluster.
func (j *Journal) own(all []file) []file {
	byID, byAddress := j.cluster(), hash(j.Address)
	return slices.DeleteFunc(slices.Clone(all), func(f file) bool { return f.cluster != byID && f.cluster != byAddress })
}

// Read returns the entries of the cluster.
func (j *Journal) Read() (Entries, error) {
	files, err := j.files()
	if err != nil {
		return nil, fmt.Errorf("read the journal: %w", err)
	}
	var all Entries
	for _, f := range j.own(files) {
		if e, exists := j.read(f); exists && (e.At.IsZero() || time.Since(e.At) < MaxAge) {
			all = append(all, e)
		}
	}
	all.markUndone()
	return all, nil
}

// read returns a damaged entry as one that cannot be undone.
func (j *Journal) read(f file) (e Entry, exists bool) {
	data, err := os.ReadFile(j.path(f))
	if err == nil {
		err = stored.DecodeJSON(data, &e)
	}
	if err != nil {
		e = Entry{Command: "an unknown command", Failed: true, Lasting: "Its entry " + j.path(f) + " is unreadable: " + err.Error() + "."}
	}
	e.ID = f.id
	return e, !errors.Is(err, fs.ErrNotExist)
}

// Pending is an entry whose change has begun.
type Pending struct {
	Entry
	journal *Journal
	file    file
}

// Begin stores an entry before its change. It sets its ID and its time.
func (j *Journal) Begin(e Entry) (*Pending, error) {
	unlock, err := atomicfile.LockFolderWithin(j.Folder, lockTimeout)
	if err != nil {
		return nil, err
	}
	defer unlock()

	files, err := j.files()
	if err != nil {
		return nil, err
	}
	e.ID, e.At = 1, time.Now()
	if len(files) > 0 {
		e.ID = files[len(files)-1].id + 1
	}
	p := &Pending{Entry: e, journal: j, file: file{e.ID, j.cluster()}}
	if err := p.write(); err != nil {
		return nil, err
	}
	j.prune(files)
	return p, nil
}

// End stores the entry again after its change.
func (p *Pending) End() error {
	p.Ended = time.Now()
	if p.isIdleRepetition() {
		return p.Drop()
	}
	return p.write()
}

// isIdleRepetition reports whether the same command has just run, and has left nothing to change. An undo then means that first run.
func (p *Pending) isIdleRepetition() bool {
	if len(p.Values) > 0 || p.Lasting != "" || p.IsMove || p.Undoes != 0 {
		return false
	}
	files, _ := p.journal.files() // without them, the entry stays
	own := p.journal.own(files)
	i := slices.Index(own, p.file)
	if i < 1 {
		return false
	}
	earlier, _ := p.journal.read(own[i-1])
	return earlier.Command == p.Command
}

// Drop removes the entry of a change that was not made.
func (p *Pending) Drop() error { return os.Remove(p.journal.path(p.file)) }

func (p *Pending) write() error {
	data, err := stored.EncodeJSON(p.Entry)
	if err == nil && len(data) > maxFileBytes {
		p.Values, p.Lasting = nil, "It changed too many values for the journal."
		data, err = stored.EncodeJSON(p.Entry)
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(p.journal.path(p.file), data, 0o600, false)
}

// prune deletes the earlier entries that exceed a limit. A file that stays is deleted by a later change.
func (j *Journal) prune(files []file) {
	counts := map[string]int{j.cluster(): 1}
	var kept int
	var size int64
	for _, f := range slices.Backward(files) {
		info, err := os.Stat(j.path(f))
		if err != nil {
			continue
		}
		size += info.Size()
		counts[f.cluster]++
		if kept++; kept >= maxFiles || size > maxBytes || counts[f.cluster] > MaxEntries || time.Since(info.ModTime()) > MaxAge {
			_ = os.Remove(j.path(f))
		}
	}
}
