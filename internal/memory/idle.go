package memory

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// After a burst of work, its memory (garbage, pooled buffers, free pages) is kept as long as work continues, because
// that is fastest. When a node has been quiet for a while, the memory is returned to the system once, if it is large
// compared to the live data. The runtime itself would return only a part, and only after some minutes.
const (
	checkInterval = 5 * time.Second
	quietBytes    = 8 << 20 // maximum of allocated bytes in a quiet interval
	quietChecks   = 2       // number of quiet intervals in a row before memory is returned
	longQuiet     = 24      // number of quiet intervals after which releases is reset
)

// idleCheck is the state of a node's memory at the last check.
type idleCheck struct {
	quiet     int    // number of quiet intervals in a row
	releases  int    // number of times that memory was returned since the last long quiet period
	allocated uint64 // bytes since the start of the process
	baseHeap  uint64 // lowest size of the heap since memory was last returned, in bytes
}

// next processes the bytes allocated since the start and the size of the heap. It reports whether memory should be
// returned now.
func (c idleCheck) next(allocated, held uint64) (idleCheck, bool) {
	if c.quiet++; allocated-c.allocated > quietBytes {
		c.quiet = 0
	}
	if c.quiet >= longQuiet {
		c.releases = 0
	}
	c.allocated, c.baseHeap = allocated, min(c.baseHeap, held)
	// Recurring work needs the same memory each time, so the waiting time doubles after each release.
	release := c.quiet >= min(quietChecks<<c.releases, longQuiet) && held-c.baseHeap > max(Room, c.baseHeap/2)
	if release {
		c.releases = min(c.releases+1, 8)
	}
	return c, release
}

// watch repeats the check while the process runs.
func (c idleCheck) watch() {
	time.AfterFunc(checkInterval, func() {
		next, release := c.next(heap())
		if release {
			runtime.GC() // pooled objects survive one collection
			debug.FreeOSMemory()
			next.allocated, next.baseHeap = heap()
		}
		next.watch()
	})
}

// heap returns the bytes allocated since the start and the size of the heap.
func heap() (allocated, held uint64) {
	sample := []metrics.Sample{
		{Name: "/gc/heap/allocs:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/unused:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
	}
	metrics.Read(sample)
	for _, s := range sample[1:] {
		held += s.Value.Uint64()
	}
	return sample[0].Value.Uint64(), held
}
