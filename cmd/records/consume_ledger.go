package records

import (
	"maps"
	"sync"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate/membership"
	"kdrill/admin/records"
	"kdrill/admin/records/printer"
	"kdrill/cmd/cli"
)

const (
	checkpointRecords = 512
	// readerGrace is how long the reader of a pipe must outlive its last read. head takes a whole block, prints a part, and exits.
	readerGrace = 50 * time.Millisecond
)

// ledger finds the offsets that may be committed: those of the records that have left kdrill. A record has left when it was written to
// a file or a terminal. In a pipe, the reader must also have taken it, and must still run a moment later.
//
// The reading goroutine calls add and advance, and the committing one the other methods.
type ledger struct {
	stream *printer.Stream
	pipe   *cli.Pipe // nil for other outputs

	// Only the reading goroutine uses these.
	open    map[admin.TopicPartition]membership.Position // since the last checkpoint
	reached map[admin.TopicPartition]int64
	added   int
	last    admin.TopicPartition // of the last record, whose position open still lacks
	next    membership.Position

	mu          sync.Mutex
	checkpoints []checkpoint // the oldest first
	total       int          // the records up to the last checkpoint
}

// checkpoint has the positions that have changed since the checkpoint before it.
type checkpoint struct {
	positions map[admin.TopicPartition]membership.Position
	records   int   // since the checkpoint before it
	total     int   // the records of the stream up to here
	bytes     int64 // of the stream, once these records are written; it may include later ones. -1 before that
}

func newLedger(stream *printer.Stream, pipe *cli.Pipe) *ledger {
	l := &ledger{stream: stream, pipe: pipe, reached: map[admin.TopicPartition]int64{}}
	l.open = map[admin.TopicPartition]membership.Position{}
	return l
}

// add notes a record that the stream has got.
func (l *ledger) add(r *records.Record) {
	at := admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}
	if l.added > 0 && at != l.last {
		l.open[l.last] = l.next
	}
	l.last, l.next = at, membership.Position{Offset: r.Offset + 1, LeaderEpoch: r.LeaderEpoch}
	if l.added++; l.added == checkpointRecords {
		l.advance(nil)
	}
}

// advance makes a checkpoint. next has the positions of the tail, which also passes aborted records and the markers of transactions.
func (l *ledger) advance(next map[admin.TopicPartition]int64) {
	if l.added > 0 {
		l.open[l.last] = l.next
	}
	for at, p := range l.open {
		l.reached[at] = p.Offset
	}
	for at, offset := range next {
		if l.reached[at] != offset {
			l.reached[at], l.open[at] = offset, membership.Position{Offset: offset, LeaderEpoch: -1}
		}
	}
	if len(l.open) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.total += l.added
	l.checkpoints = append(l.checkpoints, checkpoint{positions: l.open, records: l.added, total: l.total, bytes: -1})
	l.open, l.added = map[admin.TopicPartition]membership.Position{}, 0
}

// printed returns the number of records up to the last checkpoint.
func (l *ledger) printed() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.total
}

// forget drops the checkpoints of partitions that the member has lost. The reading must have ended.
func (l *ledger) forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.checkpoints = nil
	clear(l.reached)
}

// awaitsReader reports whether a pipe has bytes that its reader may still take.
func (l *ledger) awaitsReader() bool {
	if l.pipe == nil {
		return false
	}
	unread, err := l.pipe.Unread()
	return err == nil && unread > 0 && !l.pipe.ClosesWithin(0)
}

// delivered removes the checkpoints whose records have left kdrill. It returns their positions, and their number of records.
func (l *ledger) delivered() (positions map[admin.TopicPartition]membership.Position, count int, err error) {
	written := l.stream.Written()
	bytes := l.stream.WrittenBytes() // in this order, each figure errs on the side of a later commit
	var unread int64
	if l.pipe != nil {
		if unread, err = l.pipe.Unread(); err != nil {
			return nil, 0, err
		}
	}

	positions = map[admin.TopicPartition]membership.Position{}
	l.mu.Lock()
	for i := range l.checkpoints {
		if c := &l.checkpoints[i]; c.bytes < 0 && c.total <= written {
			c.bytes = bytes
		}
	}
	for len(l.checkpoints) > 0 && l.checkpoints[0].bytes >= 0 && l.checkpoints[0].bytes <= bytes-unread {
		maps.Copy(positions, l.checkpoints[0].positions)
		count += l.checkpoints[0].records
		l.checkpoints = l.checkpoints[1:]
	}
	isSettled := len(positions) == 0 && len(l.checkpoints) == 0
	l.mu.Unlock()

	var grace time.Duration
	if count > 0 {
		grace = readerGrace
	}
	if l.pipe != nil && !isSettled && l.pipe.ClosesWithin(grace) {
		return nil, 0, syscall.EPIPE
	}
	return positions, count, nil
}
