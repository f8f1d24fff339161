package recording

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/diff"
	"kdrill/admin/health"
	"kdrill/cluster"
)

// Folder is the name of the folder with the recording, in the folder of a cluster.
const Folder = "recording"

// Writer stores moments in a folder.
type Writer struct {
	dir   string
	limit int64 // bytes in all files
	open  func(name string, flag int, perm os.FileMode) (*os.File, error)

	file  *os.File // of the current hour, nil before the first moment and after an error
	began time.Time
	size  int64
	last  Moment
	held  Moment // the latest one, if it was too close to last
	run   run
	news  time.Time // time of the latest change
	noted time.Time // see [Writer.NoteChange]
}

// run has the moments since the last complete one.
type run struct {
	moments int
	bytes   int
	whole   int // bytes of the complete one
	latest  int // bytes of the latest difference
}

const (
	kept      = 24 * time.Hour // how long files are kept
	mostBytes = 48 << 20       // in all files
	hour      = time.Hour      // the time in a file
	fileShare = 16             // a file may have this share of all bytes

	closest  = 100 * time.Millisecond // between two moments in a burst of changes
	alert    = time.Second            // between two moments after a change
	alertFor = time.Minute
	calm     = 10 * time.Second // between two moments at other times

	mostMoments = 120 // between two complete ones
)

// NewWriter returns a writer. It creates the folder with the first moment.
func NewWriter(dir string) *Writer { return &Writer{dir: dir, limit: mostBytes, open: os.OpenFile} }

// Add stores a moment, if it is worth it. After an error, the next moment begins a new file.
//
// The last moment of a burst waits for the next call. Without it, its change would get the time of a poll that follows a second later.
func (w *Writer) Add(m Moment) error {
	if m.Snapshot == nil {
		return nil
	}
	held := w.held
	w.held = Moment{}
	if held.Snapshot != nil && m.At().Sub(held.At()) >= closest {
		if err := w.addIfDue(held); err != nil {
			return err
		}
	}
	if since := m.At().Sub(w.last.At()); w.file != nil && since >= 0 && since < closest {
		w.held = m
		return nil
	}
	return w.addIfDue(m)
}

// NoteChange makes the moment of a time worth storing, or the next one in a burst. It is for a change that two snapshots alone do not
// show, such as the first write that waits for a paused follower.
func (w *Writer) NoteChange(at time.Time) { w.noted = at }

func (w *Writer) addIfDue(m Moment) error {
	if !w.due(m) {
		return nil
	}
	if m.At().Before(w.last.At()) || m.At().Sub(w.began) >= hour || w.size >= w.limit/fileShare { // the clock may be set back
		w.Close()
	}
	err := w.add(m)
	if err != nil {
		w.Close()
	}
	return err
}

func (w *Writer) add(m Moment) error {
	var data []byte
	if w.file == nil {
		if err := w.next(m.At()); err != nil {
			return err
		}
		data = appendBlock(checkedTitle(), columns, m.At(), []byte(strings.Join(codec().Columns(), "\n")))
	}
	start := len(data)
	if w.run.moments == 0 || w.run.moments >= mostMoments || w.run.bytes > 4*w.run.whole {
		data = appendBlock(data, whole, m.At(), codec().Diff(&Moment{}, &m))
		w.run = run{whole: len(data) - start}
	} else {
		data = appendBlock(data, change, m.At(), codec().Diff(&w.last, &m))
		w.run.latest = len(data) - start
		w.run.bytes += w.run.latest
	}
	if _, err := w.file.Write(data); err != nil {
		return err
	}
	w.run.moments++
	w.size += int64(len(data))
	w.last = m
	return nil
}

// due reports whether to store a moment.
func (w *Writer) due(m Moment) bool {
	since := m.At().Sub(w.last.At())
	if w.file == nil || since < 0 {
		return true
	}
	isNoted := w.noted.After(w.last.At()) && !m.At().Before(w.noted)
	if isNoted || changed(w.last, m) {
		w.news = m.At()
		return true
	}
	if m.At().Sub(w.news) < alertFor {
		return since >= max(alert, w.pause()/10)
	}
	return since >= max(calm, w.pause())
}

// pause returns how long the latest moment has to last, so that a day fits into the limit. In a large cluster with much traffic, the numbers are
// therefore stored less often.
func (w *Writer) pause() time.Duration { return pauseAfter(w.run.latest, w.limit) }

func pauseAfter(size int, limit int64) time.Duration {
	const share = 0.6 // the rest is for changes and complete moments
	return time.Duration(float64(size) / (share * float64(limit)) * float64(kept))
}

// changed reports whether anything has happened between two moments besides the usual traffic.
func changed(before, now Moment) bool {
	if len(diff.Between(before.Snapshot, now.Snapshot)) > 0 || !slices.Equal(states(before.Status), states(now.Status)) {
		return true
	}
	isSame := func(a, b health.Trouble) bool {
		return a.Condition == b.Condition && len(a.Partitions) == len(b.Partitions)
	}
	// such as a leader that has begun to lead
	return !slices.EqualFunc(health.TroublesOf(before.Snapshot), health.TroublesOf(now.Snapshot), isSame)
}

func states(s *cluster.Status) (all []string) {
	if s != nil {
		for _, n := range s.Nodes {
			all = append(all, n.Name, string(n.State), strconv.FormatBool(n.Hurt || n.Full), strconv.Itoa(len(n.PausedFollowers)))
		}
		for _, l := range s.Links {
			all = append(all, l.From, l.To, strconv.FormatBool(l.Cut))
		}
	}
	return all
}

// Close closes the current file. The next moment begins another one.
func (w *Writer) Close() {
	if w.file != nil {
		w.file.Close()
		if w.size == 0 { // on a full disk, each attempt would leave a file
			os.Remove(w.file.Name())
		}
	}
	w.file, w.run, w.size = nil, run{}, 0
}

// suffix ends the names of the files. The rest is the time of their first moment, so that their order is that of the names.
const suffix = ".kdrill"

// next creates a file and removes old ones.
func (w *Writer) next(at time.Time) error {
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	if err := w.prune(at); err != nil {
		return err
	}
	name := filepath.Join(w.dir, at.UTC().Format("20060102T150405.000")+suffix)
	file, err := w.open(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	w.file, w.began = file, at
	return nil
}

// prune removes files that are too old or too many.
func (w *Writer) prune(now time.Time) error {
	files, err := filesIn(w.dir)
	if err != nil {
		return err
	}
	total := w.limit / fileShare // of the next file
	var errs []error
	for i, f := range slices.Backward(files) {
		total += f.size
		if total > w.limit || i+1 < len(files) && files[i+1].began.Before(now.Add(-kept)) {
			errs = append(errs, os.Remove(f.path))
		}
	}
	return errors.Join(errs...)
}

// part is a file of the folder.
type part struct {
	path  string
	began time.Time
	size  int64
}

// filesIn returns the files of a folder, the oldest first.
func filesIn(dir string) (all []part, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		stamp, ours := strings.CutSuffix(e.Name(), suffix)
		began, wrong := time.Parse("20060102T150405.000", stamp)
		info, gone := e.Info()
		if !ours || wrong != nil || gone != nil || !info.Mode().IsRegular() {
			continue
		}
		all = append(all, part{filepath.Join(dir, e.Name()), began, info.Size()})
	}
	slices.SortFunc(all, func(a, b part) int { return cmp.Compare(a.path, b.path) })
	return all, err
}
