package recording

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// Recording reads a file, or the folder of a cluster that is still being recorded.
type Recording struct {
	dir string // of the cluster, empty for a file

	mu       sync.Mutex
	files    []*file
	moments  []moment      // by time
	exported [][]byte      // the lines of the events in a file
	events   []admin.Event // parsed by [Recording.Events]
	timeline *cluster.TimelineReader
}

// moment is an entry of the index.
type moment struct {
	at    time.Time
	file  *file
	index int
}

// ErrEmpty is returned while nothing is recorded.
var ErrEmpty = errors.New("nothing is recorded yet")

// Open opens a file that [Recording.Export] has written. It may be gzipped.
func Open(path string) (*Recording, error) {
	unzipped, err := gunzip(path)
	if err != nil {
		return nil, err
	}
	r := &Recording{files: []*file{{path: path, unzipped: unzipped}}}
	if err := r.scan(r.files[0], false); err != nil {
		return nil, err
	}
	if len(r.moments) == 0 {
		return nil, errors.New(strings.TrimSuffix("it is damaged before its first moment: "+r.damage(), ": "))
	}
	return r, nil
}

// OpenAtEnd opens a file with a recording, and reads its last moment.
func OpenAtEnd(path string) (*Recording, Past, error) {
	r, err := Open(path)
	if err != nil {
		return nil, Past{}, err
	}
	latest, err := r.Look(time.Unix(1<<40, 0), 0)
	return r, latest, err
}

// Of returns the recording of a cluster, given its folder. It reads nothing yet.
func Of(dir string) *Recording { return &Recording{dir: dir} }

// Close closes the timeline of the cluster, and the contents of a gzipped file.
func (r *Recording) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeTimeline()
	for _, f := range r.files {
		if f.unzipped != nil {
			_ = f.unzipped.Close() // it has no name, so this deletes it
		}
	}
}

func (r *Recording) scan(f *file, writing bool) error {
	from := len(f.blocks)
	found, err := f.scan(writing)
	r.exported = append(r.exported, found...)
	for i := from; i < len(f.blocks); i++ {
		r.moments = append(r.moments, moment{f.blocks[i].at, f, i})
	}
	byTime := func(a, b moment) int { return a.at.Compare(b.at) }
	if !slices.IsSortedFunc(r.moments, byTime) { // the clock was set back
		slices.SortStableFunc(r.moments, byTime)
	}
	return err
}

// refresh reads the moments recorded since the last call.
func (r *Recording) refresh() error {
	if r.dir == "" {
		return nil
	}
	parts, err := filesIn(filepath.Join(r.dir, Folder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	exists := func(f *file) bool { return slices.ContainsFunc(parts, func(p part) bool { return p.path == f.path }) }
	r.moments = slices.DeleteFunc(r.moments, func(m moment) bool { return !exists(m.file) })
	r.files = slices.DeleteFunc(r.files, func(f *file) bool { return !exists(f) })
	for _, p := range parts {
		i := slices.IndexFunc(r.files, func(f *file) bool { return f.path == p.path })
		if i < 0 {
			i = len(r.files)
			r.files = append(r.files, &file{path: p.path})
		}
		if f := r.files[i]; f.end < p.size {
			if err := r.scan(f, true); err != nil && f.end > 0 {
				return err
			} else if err != nil {
				f.damage = err.Error()
			}
		}
	}
	return nil
}

// Past is the state of a cluster at a recorded moment.
type Past struct {
	Moment
	Events   []admin.Event // until then, oldest first
	From, To time.Time     // the first and the last moment of the recording
	Faults   []time.Time   // all recorded faults
	Gaps     []Gap         // between From and To
	Ended    bool          // the folder has not got its next moment: nothing records it now
	Damage   string        // why later moments cannot be read, empty if they can
}

// ClusterName returns the name of the recorded cluster. If the recording has none, it returns the name of its file.
func (p Past) ClusterName(path string) string {
	name := ""
	if s := p.Status; s != nil {
		if name = s.Name; s.Attached != nil {
			name = s.Attached.Name
		}
	}
	return cmp.Or(name, filepath.Base(path))
}

// Look returns the last moment at or before a time, or the first one if there is none. With steps, it returns a later moment, or an earlier one if
// steps is negative, as far as there are any.
func (r *Recording) Look(at time.Time, steps int) (p Past, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.refresh(); err != nil {
		return p, err
	}
	if len(r.moments) == 0 {
		return p, ErrEmpty
	}
	after, _ := slices.BinarySearchFunc(r.moments, at, func(m moment, at time.Time) int {
		if m.at.After(at) {
			return 1
		}
		return -1
	})
	m := r.moments[max(0, min(after-1+steps, len(r.moments)-1))]
	if p.Moment, err = m.file.moment(m.index); err != nil {
		return p, err
	}
	p.From, p.To = r.moments[0].at, r.moments[len(r.moments)-1].at
	p.Damage = r.damage()
	p.Ended = r.dir != "" && time.Now().After(r.moments[len(r.moments)-1].nextDue())
	err = r.addEvents(&p, m.at.Add(time.Millisecond)) // times of moments are rounded down
	return p, err
}

// damage returns why a part of the recording cannot be read, empty if all of it can.
func (r *Recording) damage() (why string) {
	for _, f := range r.files {
		why = cmp.Or(why, f.damage)
	}
	return why
}

// Export writes the readable part of the recording, with its events, as one file.
func (r *Recording) Export(to io.Writer) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.refresh(); err != nil {
		return err
	}
	if len(r.moments) == 0 {
		return ErrEmpty
	}
	files := slices.DeleteFunc(slices.Clone(r.files), func(f *file) bool { return len(f.blocks) == 0 })
	lines, err := r.eventsByFile(files)
	if err != nil {
		return err
	}
	if _, err := to.Write(appendBlock(checkedTitle(), begin, r.moments[0].at, nil)); err != nil {
		return err
	}
	if err := r.exportStories(to); err != nil {
		return err
	}
	for i, f := range files {
		if err := f.export(to, lines[i]); err != nil {
			return err
		}
	}
	_, err = to.Write(appendBlock(nil, end, r.moments[len(r.moments)-1].at, nil))
	return err
}

// export copies the intact part of the file. Its events come first, so that they are still readable if the rest gets damaged.
func (f *file) export(to io.Writer, lines []byte) error {
	in, err := f.openContents()
	if err != nil {
		return err
	}
	defer in.Close()
	for part := range slices.Chunk(slices.Collect(bytes.Lines(lines)), 10_000) { // a block has a limited size
		if _, err := to.Write(appendBlock(nil, events, f.blocks[0].at, bytes.Join(part, nil))); err != nil {
			return err
		}
	}
	_, err = io.Copy(to, io.NewSectionReader(in, 0, f.end))
	return err
}
