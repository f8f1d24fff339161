package records

import (
	"cmp"
	"fmt"
	"math"
	"time"
)

// partitionName identifies a partition.
type partitionName struct {
	topic     string
	partition int32
}

func (n partitionName) String() string { return fmt.Sprintf("%s/%d", n.topic, n.partition) }

func (n partitionName) compare(other partitionName) int {
	return cmp.Or(cmp.Compare(n.topic, other.topic), cmp.Compare(n.partition, other.partition))
}

// unknown is the leader of a partition without a known leader.
const unknown int32 = -1

// cursor is the position of a tail in one partition.
type cursor struct {
	partitionName
	topicID     [16]byte
	leader      int32
	leaderEpoch int32
	isLocated   bool // its offsets are known
	isAdded     bool // the partition was created after the tail began

	isEndAssumed bool // end is the high watermark of a leader that hides the end
	isEndOpen    bool // an open transaction begins at stable, and hides later records

	logStart  int64 // as its leader has last reported it
	stable    int64 // the last stable offset when the tail began
	watermark int64 // the high watermark then; only for [Spec.AwaitsTransactions]

	start, end  int64 // the existing records that the tail may read
	first       int64 // the beginning of the delivered records
	from, until int64 // the range that is being read; new records have none
	next        int64

	isBusy    bool // it is part of a pending request
	isPending bool // the next record is after the beginning of an open transaction
	turn      int  // the number of the last answer with records for it

	unread  fetchedBatches // from next on
	waiting queue          // matches before next that wait for older ones of other partitions
	reached int64          // the time of the last record that was read, in milliseconds
	times   rangeTimes

	missing     absence // zero while it can be read
	isAbandoned bool    // its existing records are left out
	isRefused   bool    // so are its new ones

	epochs     epochHistory
	checksLeft int // attempts to compare the epochs with those of a leader that may be new
}

// fetchedBatches are records as a leader has sent them, usually compressed.
type fetchedBatches struct {
	data                  []byte
	aborted               aborted
	isPending             bool
	stable, highWatermark int64
	at                    time.Time

	isCopy bool // data does not keep the whole response in memory
	pauses int  // within the first batch
}

func newCursor(p *surveyed, isAdded bool) *cursor {
	return &cursor{partitionName: p.partitionName, topicID: p.topicID, leader: unknown, isAdded: isAdded, reached: math.MinInt64}
}

func (c *cursor) setRange(from, until int64) {
	c.from, c.until = from, until
	c.next = from
	c.isPending = false
	c.times = rangeTimes{previous: math.MinInt64, first: math.MinInt64}
}

// isDone reports whether no further record of the range will be read.
func (c *cursor) isDone() bool { return c.isAbandoned || (c.isLocated && c.next >= c.until) }

func (c *cursor) isMissing() bool { return c.missing.why != "" }
