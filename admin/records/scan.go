package records

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
)

var (
	errRangeEnds = errors.New("the range ends")
	errPaused    = errors.New("enough records wait")
)

const (
	// maxPauses limits how often a batch is unpacked again, which takes quadratic time.
	maxPauses = 256
	// usualScan is the weight of records after which a merge stops at the end of a batch.
	usualScan = 2 << 20
)

// unpack passes the matches in a cursor's unread batches to take. A merge leaves the batches that would exceed the cursor's share.
func (r *reading) unpack(ctx context.Context, c *cursor) error {
	r.batches.topic = c.topic
	r.batches.aborted = c.unread.aborted
	r.batches.pending = c.unread.isPending
	r.batches.fetchedAt = c.unread.at
	r.batches.lends = r.lends()

	s := scan{reading: r, cursor: c, next: c.next, weight: c.waiting.weight, limit: r.share()}
	source := func(add func(*Record) error) (int64, error) { return s.run(ctx, add) }
	next, err := r.pipeline.run(ctx, source, func(record *Record, isMatch bool) error {
		c.reached = record.Time.UnixMilli()
		if !isMatch {
			return nil
		}
		if r.batches.lends && r.spec.HasFilters() {
			record.own()
			r.mayLend = r.mayLend && record.KeyAs.JSON == nil && record.ValueAs.JSON == nil // the decoded forms refer to the lent bytes
		}
		return r.take(c, record)
	})

	switch {
	case errors.Is(err, errPaused):
		r.keepUnread(c)
		r.advance(c, next)
		return nil
	case errors.Is(err, errRangeEnds), err == nil && r.spec.isSample():
		next, err = c.until, nil
	case errors.Is(err, errEnough):
		next++
	case errors.Is(err, errNoBatch):
		err = r.fail(c, fmt.Errorf("from offset %d on: %w", next, err))
	}
	r.dropUnread(c)
	r.advance(c, next)
	return err
}

func (r *reading) keepUnread(c *cursor) {
	c.unread.aborted = r.batches.aborted
	if !c.unread.isCopy && len(r.open) > atOnce {
		c.unread.data = bytes.Clone(c.unread.data)
		c.unread.isCopy = true
	}
}

func (r *reading) dropUnread(c *cursor) {
	r.merger.unread -= len(c.unread.data)
	c.unread.data = nil
}

// lends reports whether records may point into their response. Records that wait for other partitions keep it in memory, so they must
// make up most of it. A match of a filter is copied instead.
func (r *reading) lends() bool {
	return r.mayLend && r.phase == forwards && (r.spec.HasFilters() || len(r.open) <= atOnce && r.spec.Most >= bytesWanted)
}

// own copies the bytes that a record has borrowed.
func (r *Record) own() {
	r.Key, r.Value = bytes.Clone(r.Key), bytes.Clone(r.Value)
	for i := range r.Headers {
		r.Headers[i].Value = bytes.Clone(r.Headers[i].Value)
	}
}

// areMatchesRare reports whether the filters have left out nine records in ten.
func (r *reading) areMatchesRare() bool {
	return r.selector.skipped.Count*10 > int64(r.selector.tested)*9
}

// scan is one pass over the unread batches of a cursor.
type scan struct {
	reading *reading
	cursor  *cursor
	next    int64
	weight  int // of the waiting records, and of those in the pipeline
	limit   int
}

// run implements [recordSource].
func (s *scan) run(ctx context.Context, add func(*Record) error) (int64, error) {
	r, c := s.reading, s.cursor
	addInRange := func(record *Record) error {
		if isAdmitted, err := s.admit(ctx, record); !isAdmitted {
			return err
		}
		record.Partitions = int32(r.counts.Partitions)
		return add(record)
	}

	for batch := firstBatch(c.unread.data); batch != nil; batch = firstBatch(c.unread.data) {
		base := int64(binary.BigEndian.Uint64(batch))
		if r.phase != following && (s.next >= c.until || (base >= c.until && batch[formatAt] >= 2)) {
			return s.next, errRangeEnds
		}
		if s.isFull(ctx, min(s.limit/2, usualScan)) {
			return s.next, errPaused
		}

		c.epochs = c.epochs.with(firstEpoch(batch), base)
		end, err := r.batches.one(batch, c.partition, s.next, addInRange)
		if err != nil {
			return s.next, err
		}
		s.next = max(s.next, end)
		c.unread.data = c.unread.data[len(batch):]
		c.unread.pauses = 0
		r.merger.unread -= len(batch)
	}

	if s.next == c.next { // another request would get the same answer
		return s.next, errNoBatch
	}
	return s.next, nil
}

// admit reports whether a record is examined. Its error is the reason to stop before it.
func (s *scan) admit(ctx context.Context, record *Record) (bool, error) {
	c := s.cursor
	if s.reading.phase == following {
		return true, nil
	}
	if record.Offset >= c.until {
		return false, errRangeEnds
	}
	if c.unread.pauses < maxPauses && s.isFull(ctx, s.limit) {
		c.unread.pauses++
		s.next = record.Offset
		return false, errPaused
	}

	isSelected, err := s.reading.selectByTime(c, record)
	if isSelected {
		s.weight += record.weight()
	}
	return isSelected, err
}

// isFull reports whether the cursor has enough waiting records. Only the pipeline knows how many match, but waiting for it
// leaves its workers idle, so that is avoided where few are likely to wait.
func (s *scan) isFull(ctx context.Context, limit int) bool {
	r, waiting := s.reading, &s.cursor.waiting
	if max(s.weight, waiting.weight) <= limit || r.phase != forwards || r.merger.isOverLimit() {
		return false
	}
	if len(r.open) > 1 && !r.areMatchesRare() {
		r.pipeline.flush(ctx)
	}
	s.weight = waiting.weight
	return waiting.weight > limit/2
}
