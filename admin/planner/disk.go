package planner

import "math"

// disk sums up a broker's log directories for the choice between brokers.
type disk struct {
	*Disks
	total, free int64   // of all directories; 0 if they are unknown
	cordoned    bool    // all directories are
	rooms       []int64 // of each file system that takes replicas
}

func newDisk(broker int32, dirs []Dir, limit int) disk {
	d := disk{Disks: NewDisks(broker, dirs, limit, Separate), cordoned: len(dirs) > 0}
	for _, dir := range dirs {
		d.total += dir.Total
		d.free += dir.Usable
		d.cordoned = d.cordoned && dir.Cordoned
	}
	for _, f := range d.fileSystems {
		if f.countOpen() > 0 {
			d.rooms = append(d.rooms, f.room)
		}
	}
	return d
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
