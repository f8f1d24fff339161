package records

import (
	"time"
	"unsafe"
)

// queue has the waiting records of a partition.
//
// Every record of a large topic passes through a queue, and a [Record] has over 500 bytes without its data. Neighbours
// usually differ only in the fields of [queued]. So the queue keeps one whole Record for each run of such neighbours, and builds the
// others from it when they are delivered. A record that is decoded or cut is a run of its own.
type queue struct {
	records fifo[queued]
	runs    fifo[Record]
	weight  int

	isRunOpen bool // the last record is neither decoded nor cut
}

// queued has the fields in which the records of a run differ.
type queued struct {
	offset, millis int64
	key, value     []byte
	headers        []Header
	weight         int
	beginsRun      bool
}

func (q *queue) isEmpty() bool { return q.records.isEmpty() }

func (q *queue) first() *queued { return q.records.first() }

// push adds a record, and returns its weight.
func (q *queue) push(r *Record) int {
	weight := r.weight() + int(unsafe.Sizeof(queued{}))
	isAsFetched := r.Cut == Cut{} && r.KeyAs.isZero() && r.ValueAs.isZero()
	beginsRun := !isAsFetched || !q.isRunOpen || q.runs.isEmpty() || !r.continues(q.runs.last())
	q.isRunOpen = isAsFetched
	if beginsRun {
		*q.runs.add() = *r
	} else {
		weight -= int(unsafe.Sizeof(*r))
	}
	added := q.records.add()
	added.offset, added.millis, added.weight, added.beginsRun = r.Offset, r.Time.UnixMilli(), weight, beginsRun
	added.key, added.value, added.headers = r.Key, r.Value, r.Headers
	q.weight += weight
	return weight
}

// load sets r to the first record.
func (q *queue) load(r *Record) {
	first := q.first()
	*r = *q.runs.first()
	r.Offset, r.Time = first.offset, time.UnixMilli(first.millis)
	r.Key, r.Value, r.Headers = first.key, first.value, first.headers
}

// pop removes the first record, and returns its weight.
func (q *queue) pop() int {
	weight := q.first().weight
	if q.records.pop(); q.isEmpty() || q.first().beginsRun {
		q.runs.pop()
	}
	q.weight -= weight
	return weight
}

// continues reports whether a record that is neither decoded nor cut differs from another of its partition only in the fields of [queued].
func (r *Record) continues(run *Record) bool {
	return r.fetchedAt.Equal(run.fetchedAt) &&
		r.TimeType == run.TimeType && r.LeaderEpoch == run.LeaderEpoch && r.Partitions == run.Partitions &&
		r.ProducerID == run.ProducerID && r.ProducerEpoch == run.ProducerEpoch &&
		r.Transactional == run.Transactional && r.Transaction == run.Transaction
}

func (d *Decoded) isZero() bool {
	return d.JSON == nil && d.Schema == "" && d.Problem == "" && d.Typed == nil && d.Display == nil &&
		d.Unpacked == nil && d.Packing == "" && !d.IsPrinted && !d.FromLine && !d.SkipsValidation && !d.IsLong && !d.isCut
}

// fifo is a queue in one slice, whose room is used again.
type fifo[T any] struct {
	items []T
	head  int
}

func (f *fifo[T]) isEmpty() bool { return f.head == len(f.items) }
func (f *fifo[T]) first() *T     { return &f.items[f.head] }
func (f *fifo[T]) last() *T      { return &f.items[len(f.items)-1] }

// add returns a new last item.
func (f *fifo[T]) add() *T {
	if len(f.items) == cap(f.items) {
		f.makeRoom()
	}
	f.items = f.items[:len(f.items)+1]
	return f.last()
}

// makeRoom moves the items to the beginning of a slice that they fill by half at most.
func (f *fifo[T]) makeRoom() {
	waiting := f.items[f.head:]
	if f.head <= len(waiting) {
		f.items = make([]T, 2*len(waiting)+1)
	}
	n := copy(f.items, waiting)
	clear(waiting)
	f.items, f.head = f.items[:n], 0
}

func (f *fifo[T]) pop() {
	clear(f.items[f.head : f.head+1])
	if f.head++; f.isEmpty() {
		f.items, f.head = f.items[:0], 0
	}
}
