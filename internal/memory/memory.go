// Package memory controls when a node collects garbage.
//
// A collection after every 2 MB of allocations would cost a busy node more than its work. An idle node should not keep
// garbage just because there is room for it, and a large node should not use twice the memory of its live data. So the
// heap may grow by a fraction of the live data, or by a fixed room if that is more. The room is [Room] while
// collections follow each other quickly, and an eighth of it otherwise. After a burst of work, the freed memory is
// returned to the system. The environment variable GOGC takes precedence.
package memory

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Room is the number of bytes by which the heap of a busy node may grow between two collections, regardless of the live
// data.
const Room = 16 << 20

const minRoom = Room / 8

// Tune adjusts the pace of garbage collection now and after each collection, and returns memory after bursts of work.
// The heap may always grow by at least the given percentage.
func Tune(minPercent int) { TuneWithRoom(minPercent, minRoom) }

// TuneWithRoom is [Tune] for a process that allocates steadily. Its heap may also always grow by a number of bytes.
func TuneWithRoom(minPercent int, leastRoom int64) {
	if os.Getenv("GOGC") == "" {
		tune(minPercent, leastRoom, defaultPercent)
	}
}

// startRoom is enough for a console to read and show 30,000 partitions.
const startRoom = 32 << 20

// TuneForQuickStart is [TuneWithRoom] for a process whose user waits for its first result. Until the next collection, the heap may grow
// by 32 MB. Most of that data stays alive, so earlier collections would free little.
func TuneForQuickStart(minPercent int, leastRoom int64) {
	if os.Getenv("GOGC") != "" {
		return
	}

	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	tune(minPercent, leastRoom, percent(minPercent, startRoom, int64(live[0].Value.Uint64())))
}

// defaultPercent is the runtime's initial setting.
const defaultPercent = 100

func tune(minPercent int, leastRoom int64, firstPercent int) {
	setFirstPercent(firstPercent)
	allocated, held := heap()
	idleCheck{allocated: allocated, baseHeap: held}.watch()
	p := pace{minPercent: minPercent, leastRoom: leastRoom, room: minRoom, percent: firstPercent, at: time.Now()}
	p.adjustLater()
}

// pace determines how far the heap may grow until the next collection.
type pace struct {
	minPercent int // minimum growth in percent
	leastRoom  int64
	room       int64
	percent    int           // current setting of the runtime
	cycles     uint64        // number of collections caused by a grown heap
	at         time.Time     // time of the last one
	lasted     time.Duration // between the last two
}

// adjustLater adjusts the pace after the next collection. A finalizer signals that.
func (p pace) adjustLater() {
	runtime.SetFinalizer(&mark{}, func(*mark) {
		sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/cycles/automatic:gc-cycles"}}
		metrics.Read(sample)
		if cycles := sample[1].Value.Uint64(); cycles != p.cycles {
			now := time.Now()
			lasted := now.Sub(p.at)
			p.room = room(p.room, p.lasted, lasted)
			p.lasted = lasted
			p.cycles, p.at = cycles, now
		}
		next := percent(p.minPercent, max(p.room, p.leastRoom), int64(sample[0].Value.Uint64()))
		if d := next - p.percent; d < -p.percent/8 || d > p.percent/8 || next == p.minPercent && d != 0 { // small differences are ignored, because changing the setting stops the world
			debug.SetGCPercent(next)
			p.percent = next
		}
		p.adjustLater()
	})
}

// room returns the next room, given the previous one and the last two pauses between collections. A single burst
// does not enlarge it.
func room(was int64, before, lasted time.Duration) int64 {
	switch {
	case max(before, lasted) < time.Second:
		return min(2*was, Room)
	case lasted > 3*time.Second:
		return max(was/2, minRoom)
	}
	return was
}

// percent converts a room to the percentage for [debug.SetGCPercent]. The runtime assumes a heap of at least 4 MB, so
// percent does the same.
func percent(minPercent int, room, live int64) int {
	return max(minPercent, int(room*100/max(live, 4<<20)))
}

// mark is large enough to get its own block of memory. Finalizers require that.
type mark struct{ _ [4]*byte }
