package log

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// The files of a log directory that do not belong to a partition.
const (
	lockFile      = ".lock"
	cleanFile     = ".kafka_cleanshutdown"
	metaFile      = "meta.properties"
	hwFile        = "replication-offset-checkpoint"
	recoveryFile  = "recovery-point-offset-checkpoint"
	cleanerFile   = "cleaner-offset-checkpoint"
	startFile     = "log-start-offset-checkpoint"
	deletedSuffix = "-delete"
	straySuffix   = "-stray"
)

// Identity is the owner of a log directory.
type Identity struct {
	ClusterID string
	BrokerID  int32
	// DirectoryID returns the ID of a new directory of a KRaft cluster. It is nil with ZooKeeper.
	DirectoryID func(path string) string
}

// A Dir is one log directory, locked by one process.
type Dir struct {
	path  string
	log   *slog.Logger
	clean bool  // the last process closed it cleanly
	epoch int64 // see [Dirs.Epoch]
	lock  *os.File
	root  *os.Root // used to create, rename and remove folders; it prevents access outside of the directory

	space    space
	cordoned atomic.Bool

	mu      sync.Mutex // guards the following fields
	logs    map[TopicPartition]*Log
	saved   map[TopicPartition]offsets // partitions that are not open, with their values in the checkpoint files
	changes int                        // counts the partitions that were added or removed

	checkpointing  sync.Mutex // allows one checkpoint at a time; guards the following fields, and saved of every open log
	writtenAt      time.Time  // when all checkpoint files were written
	writtenChanges int        // changes at that time
	closed         bool
}

// offsets are the values of a partition in the checkpoint files.
type offsets struct{ hw, recovery, start, cleaned int64 }

// OpenDir locks a log directory and creates it if necessary. ErrLocked means that another process uses it, ErrIdentity
// that it belongs to another broker or cluster.
func OpenDir(path string, id Identity, logger *slog.Logger) (*Dir, error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, storage("create "+path, err)
	}
	d := &Dir{path: path, log: logger, epoch: noEpoch, logs: map[TopicPartition]*Log{}, saved: map[TopicPartition]offsets{}}
	if err := d.acquire(); err != nil {
		return nil, err
	}
	var err error
	if d.root, err = os.OpenRoot(path); err != nil {
		return nil, errors.Join(storage("open "+path, err), d.lock.Close())
	}
	if err := errors.Join(d.identify(id), d.readCheckpoints(), d.takeCleanMark()); err != nil {
		return nil, errors.Join(err, d.release())
	}
	return d, nil
}

// release unlocks the directory for other processes.
func (d *Dir) release() error { return errors.Join(d.root.Close(), d.lock.Close()) }

// within converts a path for use with root.
func (d *Dir) within(path string) string {
	name, err := filepath.Rel(d.path, path)
	if err != nil {
		return path
	}
	return name
}

// acquire takes two kinds of locks. Apache's brokers lock the file with fcntl. Only flock excludes this process on every system.
func (d *Dir) acquire() error {
	path := filepath.Join(d.path, lockFile)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return storage("open "+lockFile, err)
	}
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil || !lockRecords(f) {
		return errors.Join(fmt.Errorf("%w: another process holds %s: stop it first", ErrLocked, path), f.Close())
	}
	d.lock = f
	return nil
}

// cleanMark is the content of [cleanFile]. Before Kafka 4, the file was empty.
type cleanMark struct {
	Version int   `json:"version"`
	Epoch   int64 `json:"brokerEpoch"`
}

// takeCleanMark reads and removes the mark of a clean shutdown, which is valid only once.
func (d *Dir) takeCleanMark() error {
	path := filepath.Join(d.path, cleanFile)
	text, _ := os.ReadFile(path)
	mark := cleanMark{Epoch: noEpoch}
	if json.Unmarshal(text, &mark) != nil {
		mark.Epoch = noEpoch
	}
	err := os.Remove(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if d.clean = err == nil; d.clean {
		d.epoch = mark.Epoch
	}
	return storage("remove "+cleanFile, err)
}

func (d *Dir) readCheckpoints() error {
	read := func(name string) map[TopicPartition]int64 {
		text, err := os.ReadFile(filepath.Join(d.path, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		var m map[TopicPartition]int64
		if err == nil {
			m, err = decodeOffsets(text)
		}
		if err != nil {
			d.log.Warn("checkpoint ignored", "file", name, "err", err)
		}
		return m
	}
	hw, recovery, start, cleaned := read(hwFile), read(recoveryFile), read(startFile), read(cleanerFile)
	for _, tp := range d.Existing() {
		d.saved[tp] = offsets{hw[tp], recovery[tp], start[tp], cleaned[tp]}
	}
	return nil
}

// Path returns the path of the directory.
func (d *Dir) Path() string { return d.path }

// Clean reports whether the last process closed the directory cleanly.
func (d *Dir) Clean() bool { return d.clean }

// Existing returns the partitions that have a folder.
func (d *Dir) Existing() []TopicPartition {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		d.log.Error("log directory cannot be listed", "path", d.path, "err", err)
	}
	var all []TopicPartition
	for _, e := range entries {
		if tp, ok := parseFolder(e.Name()); ok && e.IsDir() {
			all = append(all, tp)
		}
	}
	return all
}

// Open opens and recovers a partition's log, and creates its folder if necessary. Different partitions may be opened
// concurrently. If the log is already open, it is returned. Dir.Close and Delete close logs.
func (d *Dir) Open(topic string, partition int32, cfg Config) (*Log, error) {
	tp := TopicPartition{topic, partition}
	d.mu.Lock()
	if l, ok := d.logs[tp]; ok {
		d.mu.Unlock()
		return l, nil
	}
	saved := d.saved[tp]
	d.mu.Unlock()

	l := &Log{tp: tp, dir: d, path: filepath.Join(d.path, tp.folder()), ps: producers{}}
	l.config.Store(&cfg)
	if err := l.open(d.clean, saved); err != nil {
		return nil, fmt.Errorf("open %s: %w", tp, err)
	}
	if l.recovery.Reason != "" {
		d.log.Warn("log recovered", "partition", tp.String(), "end", l.end, "cut", l.recovery.TruncatedBytes, "reason", l.recovery.Reason)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if other, ok := d.logs[tp]; ok {
		return other, nil
	}
	l.saved = l.offsets()
	d.logs[tp] = l
	delete(d.saved, tp)
	d.changes++
	return l, nil
}

// Delete closes a log and renames its folder. Sweep removes the folder later.
func (d *Dir) Delete(l *Log) error {
	_, err := d.drop(l, deletedSuffix)
	return err
}

// SetAside closes a log and renames its folder, which stays until a person deletes it. It returns the new path.
func (d *Dir) SetAside(l *Log) (path string, err error) { return d.drop(l, straySuffix) }

func (d *Dir) drop(l *Log, suffix string) (path string, err error) {
	l.write.Lock()
	defer l.write.Unlock()
	l.mu.Lock()
	l.closed = true
	segments := l.segments
	l.mu.Unlock()
	for _, s := range segments {
		s.log.close()
	}
	d.mu.Lock()
	delete(d.logs, l.tp)
	d.changes++
	d.mu.Unlock()
	if path, err = d.rename(l.tp, l.path, suffix); err != nil {
		return "", fmt.Errorf("delete %s: %w", l.tp, err)
	}
	return path, nil
}

// Sweep removes the folders of partitions that were deleted longer than delay (file.delete.delay.ms) ago.
func (d *Dir) Sweep(now time.Time, delay time.Duration) error {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return storage("list "+d.path, err)
	}
	for _, e := range entries {
		if !e.IsDir() || !strings.HasSuffix(e.Name(), deletedSuffix) {
			continue
		}
		if info, ierr := e.Info(); ierr == nil && now.Sub(info.ModTime()) >= delay {
			err = errors.Join(err, storage("remove "+e.Name(), d.root.RemoveAll(e.Name())))
		}
	}
	return err
}

// Close closes all logs and unlocks the directory. With clean, the next start trusts the logs instead of scanning them.
func (d *Dir) Close(clean bool) error {
	logs, _ := d.open()
	var errs error
	if clean {
		errs = closeAll(logs)
	} else {
		for _, l := range logs {
			l.abandon()
		}
	}
	d.checkpointing.Lock()
	defer d.checkpointing.Unlock()
	d.closed = true
	if clean {
		errs = errors.Join(errs, d.checkpoint(true))
		if errs == nil && d.recovered() {
			mark, _ := json.Marshal(cleanMark{Epoch: d.epoch})
			errs = replace(filepath.Join(d.path, cleanFile), mark, true)
		}
	}
	return errors.Join(errs, d.release())
}

// recovered reports whether no log needs a scan: the last process had closed them cleanly, or this one has opened all.
func (d *Dir) recovered() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.clean || !slices.ContainsFunc(slices.Collect(maps.Keys(d.saved)), TopicPartition.ofBrokers)
}

// closeAll closes logs concurrently, so that the disk can combine their syncs.
func closeAll(logs []*Log) error {
	const atOnce = 64
	var wg sync.WaitGroup
	turns := make(chan struct{}, atOnce)
	errs := make([]error, len(logs))
	for i, l := range logs {
		turns <- struct{}{}
		wg.Go(func() {
			errs[i] = l.close()
			<-turns
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}
