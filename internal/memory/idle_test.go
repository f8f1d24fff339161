package memory

import (
	"runtime"
	"testing"
)

func TestMemoryIsReleasedAfterWork(t *testing.T) {
	const mb = 1 << 20
	c := idleCheck{baseHeap: 10 * mb}
	for i, look := range []struct {
		allocated, held uint64 // allocated since the last check; size of the heap
		give            bool
	}{
		{1 * mb, 11 * mb, false},
		{1 * mb, 12 * mb, false}, // quiet, but there is nothing to release
		{900 * mb, 80 * mb, false},
		{3 * mb, 83 * mb, false},
		{900 * mb, 80 * mb, false},
		{3 * mb, 83 * mb, false},
		{3 * mb, 86 * mb, true},
		{1 * mb, 31 * mb, false}, // the live data has grown
		{1 * mb, 32 * mb, false},
		{1 * mb, 25 * mb, false}, // collected
		{1 * mb, 40 * mb, false},
		{1 * mb, 42 * mb, true},
		{1 * mb, 45 * mb, false},
	} {
		next, give := c.next(c.allocated+look.allocated, look.held)
		if give != look.give {
			t.Errorf("check %d: releases memory: %v", i, give)
		}
		if c = next; give {
			c.baseHeap = 30 * mb
		}
	}
}

// Requests of a console for a large cluster every 15 s are recurring work, not a single burst.
func TestRecurringWorkKeepsMemory(t *testing.T) {
	const mb = 1 << 20
	c, gave := idleCheck{baseHeap: 20 * mb}, 0
	for range 100 {
		for _, work := range []uint64{30, 1, 1} {
			next, give := c.next(c.allocated+work*mb, 45*mb)
			if c = next; give {
				c.baseHeap = 20 * mb
				gave++
			}
		}
	}
	if gave != 1 {
		t.Errorf("memory was released %d times", gave)
	}
	for range longQuiet {
		next, give := c.next(c.allocated, 45*mb)
		if c = next; give {
			c.baseHeap = 45 * mb
			gave++
		}
	}
	if gave != 2 || c.releases != 0 {
		t.Errorf("released %d times, the last time after the end of the work: %+v", gave, c)
	}
}

func TestHeap(t *testing.T) {
	before, _ := heap()
	block := make([]byte, 32<<20)
	after, held := heap()
	if after-before < uint64(len(block)) || held < uint64(len(block)) {
		t.Errorf("%d bytes allocated, heap of %d, after a block of %d", after-before, held, len(block))
	}
	runtime.KeepAlive(block)
}
