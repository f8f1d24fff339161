package records

import (
	"container/heap"
	"context"
	"slices"
	"time"
)

// merger sorts the records of several partitions by time while they are read forwards. Records of one partition keep their order.
//
// A record is due when every other partition has reached its time. A megabyte from a broker may unpack to a million records, so
// each partition unpacks only its share of the limit, and the rest of its answer waits as it was sent. If the waiting records or
// the unread batches still exceed the limit, as with large batches in hundreds of partitions, records are delivered early.
type merger struct {
	limit  int // bytes
	weight int // of all waiting records
	unread int // bytes of all unread batches

	due     cursorHeap
	current Record // the waiting record that is being delivered

	last      *cursor // of the last delivered record
	lastTime  int64
	disorder  string // why a record was delivered before it was due, if one was
	hasWarned bool
}

func (m *merger) isOverLimit() bool { return m.weight > m.limit || m.unread > m.limit }

// share returns the weight of the records that may wait in one partition.
func (r *reading) share() int { return r.merger.limit / 2 / max(len(r.open), 1) }

// forward reads the existing records by time, up to the ends that the partitions had at the start.
func (r *reading) forward(ctx context.Context) error { return r.forwardWith(ctx, r.merge) }

func (r *reading) forwardWith(ctx context.Context, take func(*cursor, *Record) error) error {
	r.take = take
	for r.sweep() && (!r.spec.Follow || slices.ContainsFunc(r.open, r.isAwaited)) {
		if err := r.step(ctx); err != nil {
			return err
		}
	}

	err := r.release(ctx)
	r.merger.current = Record{} // it may be large
	return err
}

// isAwaited reports whether the records of other partitions wait for those of a cursor.
func (r *reading) isAwaited(c *cursor) bool {
	switch {
	case c.isDone():
		return false
	case !c.isMissing() || len(c.unread.data) > 0 || r.spec.several():
		return true
	}
	return !r.spec.Follow && time.Since(c.missing.since) < election
}

// merge delivers a match, or lets it wait.
func (r *reading) merge(c *cursor, record *Record) error {
	if r.spec.Unmerged {
		return r.pass(record)
	}
	if len(r.open) > 1 && !r.merger.isOverLimit() {
		r.merger.weight += c.waiting.push(record)
		return nil
	}

	if len(r.open) > 1 {
		r.merger.disorder = "more than 64 MB of them waited for other partitions"
	}
	for !c.waiting.isEmpty() {
		if err := r.passWaiting(c); err != nil {
			r.merger.weight += c.waiting.push(record) // the progress must not count it as delivered
			return err
		}
	}
	return r.passMerged(c, record)
}

// release delivers the records that are due, and unpacks further ones.
func (r *reading) release(ctx context.Context) (err error) {
	if r.phase != forwards {
		return nil
	}
	due := &r.merger.due
	*due = (*due)[:0]
	for rank, c := range r.open {
		if r.isInMerge(c) {
			*due = append(*due, rankedCursor{c, c.nextTime(), rank})
		}
	}
	heap.Init(due)

	for len(*due) > 0 && err == nil {
		first := &(*due)[0]
		switch {
		case !first.waiting.isEmpty():
			err = r.passWaiting(first.cursor)
		case len(first.unread.data) > 0 && ctx.Err() == nil:
			err = r.unpack(ctx, first.cursor)
		default:
			return ctx.Err()
		}

		if first.time = first.nextTime(); r.isInMerge(first.cursor) {
			heap.Fix(due, 0)
		} else {
			first.waiting = queue{} // frees its room
			heap.Pop(due)
		}
	}
	return err
}

// isInMerge reports whether a cursor has records or is awaited. Otherwise, it notes if its records may come late.
func (r *reading) isInMerge(c *cursor) bool {
	if !c.waiting.isEmpty() || r.isAwaited(c) {
		return true
	}
	if !c.isDone() {
		r.merger.disorder = c.String() + " could not be read for a while"
	}
	return false
}

func (r *reading) passWaiting(c *cursor) error {
	m := &r.merger
	c.waiting.load(&m.current)
	err := r.passMerged(c, &m.current)
	m.weight -= c.waiting.pop()
	return err
}

func (r *reading) passMerged(c *cursor, record *Record) error {
	m := &r.merger
	if m.disorder != "" && !m.hasWarned && !r.spec.needsAll {
		at := record.Time.UnixMilli()
		if m.hasWarned = m.last != nil && m.last != c && at < m.lastTime; m.hasWarned {
			r.tell("some records are not in order of time, because " + m.disorder)
		}
		m.last, m.lastTime = c, at
	}
	return r.pass(record)
}

// nextTime returns the time of the next record to deliver, or the time from which the partition may still have records.
func (c *cursor) nextTime() int64 {
	if !c.waiting.isEmpty() {
		return c.waiting.first().millis
	}
	return c.reached
}

type rankedCursor struct {
	*cursor
	time int64
	rank int // by name
}

// cursorHeap has the cursor with the oldest record first.
type cursorHeap []rankedCursor

func (h cursorHeap) Len() int      { return len(h) }
func (h cursorHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursorHeap) Push(c any)   { *h = append(*h, c.(rankedCursor)) }

func (h cursorHeap) Less(i, j int) bool {
	return h[i].time < h[j].time || (h[i].time == h[j].time && h[i].rank < h[j].rank)
}

func (h *cursorHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
