package planner

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Dir is a working log directory.
type Dir struct {
	admin.LogDir
	Path  string                         // empty if it is unknown
	Bytes int64                          // of its replicas, -1 unknown
	Sizes map[admin.TopicPartition]int64 // only [EvenDirs] needs them
}

// DirsOf returns the directories that a snapshot has for a broker. They have no paths.
func DirsOf(b *admin.Broker) (all []Dir) {
	for _, dir := range b.Dirs {
		all = append(all, Dir{LogDir: dir, Bytes: -1})
	}
	if len(all) == 1 {
		all[0].Bytes = b.LogBytes
	}
	return all
}

// Sharing is whether two directories are on one file system. Kafka does not report it.
type Sharing int

// The kinds of sharing. As an argument, Shared or Separate is the assumption for directories whose numbers allow both.
const (
	Shared Sharing = iota
	Separate
	undecided
)

// sharingOf compares the numbers of two directories.
//
// One file system reports the same free space for both, and its used space contains the replicas of both. Separate disks of one size
// only have the same free space if they hold the same amount. That leaves one open case: equal amounts that are too small to exceed the
// used space together, as on new disks. The first replicas that arrive decide it.
func sharingOf(a, b Dir) Sharing {
	tolerance := a.Total / 1000 // the broker measures one directory after the other
	used := a.Total - a.Usable
	switch {
	case max(a.Usable-b.Usable, b.Usable-a.Usable) > tolerance:
		return Separate
	case a.Total != b.Total || a.Bytes < 0 || b.Bytes < 0: // the datasets of a ZFS pool have different totals
		return undecided
	case max(a.Bytes, b.Bytes) <= used+tolerance && a.Bytes+b.Bytes > used+tolerance:
		return Separate
	case max(a.Bytes-b.Bytes, b.Bytes-a.Bytes) > 2*tolerance:
		return Shared
	}
	return undecided
}

// Disks has the room for new replicas in the log directories of one broker. Every check of the disk limit uses it.
type Disks struct {
	broker      int32
	limit       int
	dirs        []*placedDir
	fileSystems []*fileSystem // those of a known size
}

type placedDir struct {
	Dir
	fileSystem *fileSystem // nil if its size is unknown
	arriving   int64
}

type fileSystem struct {
	admin.LogDir
	dirs     []*placedDir
	room     int64 // bytes that it may get
	arriving int64
}

// NewDisks returns the room below a limit, which is a percentage, or 0 for [DefaultDiskLimit].
func NewDisks(broker int32, dirs []Dir, limit int, assumed Sharing) *Disks {
	d := &Disks{broker: broker, limit: cmp.Or(limit, DefaultDiskLimit)}
	for _, dir := range dirs {
		placed := &placedDir{Dir: dir}
		d.dirs = append(d.dirs, placed)
		if dir.Total > 0 {
			placed.fileSystem = d.fileSystemOf(dir, assumed)
			placed.fileSystem.dirs = append(placed.fileSystem.dirs, placed)
		}
	}
	for _, f := range d.fileSystems {
		f.room = roomIn(f.LogDir, d.limit)
		if limit == 0 {
			f.allowSmallMoves()
		}
	}
	return d
}

func (d *Disks) fileSystemOf(dir Dir, assumed Sharing) *fileSystem {
	isShared := func(other *placedDir) bool {
		sharing := sharingOf(other.Dir, dir)
		return sharing == Shared || sharing == undecided && assumed == Shared
	}
	for _, f := range d.fileSystems {
		if slices.ContainsFunc(f.dirs, isShared) {
			f.Total = max(f.Total, dir.Total)
			f.Usable = min(f.Usable, dir.Usable)
			return f
		}
	}
	f := &fileSystem{LogDir: dir.LogDir}
	d.fileSystems = append(d.fileSystems, f)
	return f
}

func roomIn(dir admin.LogDir, limit int) int64 {
	reserve := int64(math.Ceil(float64(dir.Total) * float64(100-limit) / 100))
	return max(0, dir.Usable-reserve)
}

// allowSmallMoves keeps moves possible on a computer that other files have filled beyond the default limit, such as a laptop with a
// local cluster.
func (f *fileSystem) allowSmallMoves() {
	const shareOfFree = 100
	withoutLogs := f.LogDir
	for _, dir := range f.dirs {
		if dir.Bytes < 0 {
			return
		}
		withoutLogs.Usable += dir.Bytes
	}
	if roomIn(withoutLogs, DefaultDiskLimit) == 0 {
		f.room = f.Usable / shareOfFree
	}
}

// countOpen returns the number of directories that take replicas.
func (f *fileSystem) countOpen() (n int64) {
	for _, dir := range f.dirs {
		if !dir.Cordoned {
			n++
		}
	}
	return n
}

func (p *placedDir) spare() int64 { return p.fileSystem.room - p.fileSystem.arriving }

// roomiest returns the directory with the most room, or nil if no known one takes replicas.
func (d *Disks) roomiest() (best *placedDir) {
	for _, dir := range d.dirs {
		if dir.Cordoned || dir.fileSystem == nil {
			continue
		}
		if best == nil ||
			cmp.Or(cmp.Compare(best.spare(), dir.spare()), cmp.Compare(dir.Bytes+dir.arriving, best.Bytes+best.arriving)) < 0 {
			best = dir
		}
	}
	return best
}

// Reserve counts a replica in the directory with a path, or without a path in the one with the most room. It returns that path, or ""
// if the broker has no choice. After an error, nothing is counted.
func (d *Disks) Reserve(at admin.TopicPartition, size int64, path string) (string, error) {
	dir := d.roomiest()
	if path != "" {
		i := slices.IndexFunc(d.dirs, func(dir *placedDir) bool { return dir.Path == path })
		if i < 0 {
			return "", fmt.Errorf("%s has no working log directory %q: kdrill log-dirs lists them", admin.NodeName(d.broker), path)
		}
		dir = d.dirs[i]
	}
	switch {
	case dir != nil && dir.Cordoned:
		return "", fmt.Errorf("%s of %s is cordoned: name another directory", path, admin.NodeName(d.broker))
	case dir == nil || dir.fileSystem == nil || size == 0:
		return path, nil
	case max(size, 1) > dir.spare():
		return "", d.noRoom(dir, at, size, dir.fileSystem.arriving)
	}
	dir.arriving += max(size, 0)
	dir.fileSystem.arriving += max(size, 0)
	if len(d.dirs) == 1 {
		return path, nil
	}
	return dir.Path, nil
}

// Grow counts further bytes of a reserved replica, and reports whether its file system stays below the limit.
func (d *Disks) Grow(path string, bytes int64) bool {
	i := slices.IndexFunc(d.dirs, func(dir *placedDir) bool { return path == "" || dir.Path == path })
	if i < 0 || d.dirs[i].fileSystem == nil {
		return true
	}
	d.dirs[i].fileSystem.arriving += bytes
	return d.dirs[i].spare() >= 0
}

// Free returns the usable bytes. Like [Disks.size], it counts each file system once, and is 0 if they are unknown.
func (d *Disks) Free() (bytes int64) {
	for _, f := range d.fileSystems {
		bytes += f.Usable
	}
	return bytes
}

func (d *Disks) size() (bytes int64) {
	for _, f := range d.fileSystems {
		bytes += f.Total
	}
	return bytes
}

// Peak returns how full the fullest growing file system gets, in percent, or -1 if no known one grows.
func (d *Disks) Peak() int {
	peak := -1
	for _, f := range d.fileSystems {
		if f.arriving > 0 {
			peak = max(peak, percent(f.Total-f.Usable+f.arriving, f.Total))
		}
	}
	return peak
}

// ErrNoRoom matches the errors that a higher disk limit can avoid.
var ErrNoRoom = errors.New("no room")

type noRoomError struct{ error }

func (noRoomError) Is(target error) bool { return target == ErrNoRoom }

func (d *Disks) noRoom(dir *placedDir, at admin.TopicPartition, size, arriving int64) error {
	name := admin.NodeName(d.broker)
	if len(d.dirs) > 1 && dir.Path != "" {
		name = dir.Path + " of " + name
	}
	needed := fmt.Sprintf("%s (%s)", at, human.Bytes(size))
	if arriving > 0 {
		needed += " beside " + human.Bytes(arriving) + " of other new replicas"
	}
	const text = "%s has no room for %s: its disk is %s full with %s free, and the limit is %s. " +
		"Free some space, use more brokers, or raise --disk-limit"
	used := human.Percent(percent(dir.Total-dir.Usable, dir.Total))
	return noRoomError{fmt.Errorf(text, name, needed, used, human.Bytes(dir.Usable), human.Percent(d.limit))}
}
