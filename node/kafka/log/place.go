package log

import "sync"

// places remembers where the latest reads ended, so that a reader that continues there needs no index. The index would
// lead to the previous batch, which may be as large as the requested data.
type places struct {
	mu sync.Mutex
	at [8]place // by offset
}

// place is the position of a batch, or of the next one to be appended, and its first offset.
type place struct {
	offset      int64
	base        int64 // base of the segment
	position    int64
	truncations int // truncations of the log at that time; positions are only valid until the next one
}

func (ps *places) slot(offset int64) *place { return &ps.at[uint64(offset)%uint64(len(ps.at))] }

func (ps *places) note(offset, base, position int64, truncations int) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	*ps.slot(offset) = place{offset, base, position, truncations}
}

// find returns the position of the batch in a segment that begins at this offset or, if the log has a gap, at the next
// later one.
func (ps *places) find(offset, base int64, truncations int) (position int64, ok bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	at := *ps.slot(offset)
	return at.position, at.position > 0 && at.offset == offset && at.base == base && at.truncations == truncations
}
