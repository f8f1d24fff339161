package planner

import "math"

// disk sums up a broker's log directories for the choice between brokers.
type disk struct {
	*Disks
	total, free int64   // of all file systems; 0 if they are unknown
	minTotal    int64   // if all directories that may share a file system do so
	cordoned    bool    // all directories are
	rooms       []int64 // of each file system that takes replicas
}

func newDisk(broker int32, dirs []Dir, limit int) disk {
	d := disk{Disks: NewDisks(broker, dirs, limit, Separate), cordoned: len(dirs) > 0}
	d.total = d.size()
	d.free = d.Free()
	d.minTotal = NewDisks(broker, dirs, limit, Shared).size()
	for _, dir := range dirs {
		d.cordoned = d.cordoned && dir.Cordoned
	}
	for _, f := range d.fileSystems {
		if f.countOpen() > 0 {
			d.rooms = append(d.rooms, f.room)
		}
	}
	return d
}

// settleSizes decides the size of each broker whose directories may or may not share a file system.
//
// Such directories are nearly empty, so their numbers cannot decide it. But the brokers of a cluster are usually alike: the size that is
// nearer to the mean of the certain ones counts. Without a certain one, the smaller size counts. A wrong guess only affects the shares,
// because each batch checks the disk limit.
func settleSizes(brokers []*broker) {
	var sum, certain int64
	for _, b := range brokers {
		if b.disk.total > 0 && b.disk.total == b.disk.minTotal {
			sum += b.disk.total
			certain++
		}
	}
	mean := sum / max(certain, 1)
	for _, b := range brokers {
		if d := &b.disk; d.total > d.minTotal && mean-d.minTotal <= d.total-mean {
			d.free = int64(float64(d.free) * float64(d.minTotal) / float64(d.total))
			d.total = d.minTotal
		}
	}
}

func (d *disk) isKnown() bool { return len(d.rooms) > 0 }

// holds reports whether there is room for a replica, beside others that arrive.
//
// A replica cannot be divided. It only lacks a place if the others leave less than its size on every file system, and for that they
// need more than the sum of room minus size. So [Disks.Reserve] finds a directory for each accepted replica, the largest first.
func (d *disk) holds(arriving, size int64) bool {
	if !d.isKnown() || size == 0 {
		return true
	}
	var spare int64
	fits := false
	for _, room := range d.rooms {
		spare += max(0, room-size)
		fits = fits || size <= room
	}
	return fits && arriving <= spare
}

// percent returns how full the disk is with further bytes, or -1 if that is unknown.
func (d *disk) percent(further int64) int {
	if d.total == 0 {
		return -1
	}
	return percent(d.total-d.free+further, d.total)
}

// percent rounds up, so that a disk never looks emptier than it is.
func percent(used, total int64) int {
	return int(math.Ceil(100 * float64(max(0, used)) / float64(total)))
}
