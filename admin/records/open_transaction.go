package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/sleep"
)

// transactionWait is how long [Spec.AwaitsTransactions] waits. Most transactions last less than a second.
const transactionWait = 2 * time.Second

// OpenTransaction is the error of a tail that has delivered the committed records before a transaction that is still open.
type OpenTransaction struct {
	Starts []admin.Position // the first record of such a transaction in each partition; never empty
}

func (o OpenTransaction) Error() string {
	text := fmt.Sprintf("an open transaction hides the records of %s from offset %d on", o.Starts[0].TopicPartition, o.Starts[0].Offset)
	if len(o.Starts) > 1 {
		text += fmt.Sprintf(", and those of %d more", len(o.Starts)-1)
	}
	return text
}

// openTransaction returns the error for the partitions with hidden records, or nil.
func (r *reading) openTransaction() error {
	var o OpenTransaction
	for _, c := range r.cursors {
		if at := (admin.TopicPartition{Topic: c.topic, Partition: c.partition}); c.isEndOpen {
			o.Starts = append(o.Starts, admin.Position{TopicPartition: at, Offset: c.stable})
		}
	}
	if len(o.Starts) == 0 {
		return nil
	}
	return o
}

// beginAfterTransactions repeats [reading.begin] while [Tail.KeepsWaiting] wants that. Each round compares with the first high
// watermarks, so a producer that opens one transaction after the other delays the tail only once.
func (r *reading) beginAfterTransactions(ctx context.Context, keepsWaiting func(OpenTransaction) bool) error {
	for {
		err := r.begin(ctx)
		open, isOpen := errors.AsType[OpenTransaction](r.openTransaction())
		if err != nil || !isOpen || keepsWaiting == nil || !keepsWaiting(open) {
			return err
		}
		r.watermarks = map[partitionName]int64{}
		for _, c := range r.cursors {
			if c.isLocated {
				r.watermarks[c.partitionName] = c.watermark
			}
		}
		r.cursors, r.open, r.counts, r.opened = nil, nil, Progress{}, time.Now()
		clear(r.byName)
	}
}

// locateEnds requests the ends of partitions. For [Spec.AwaitsTransactions], it repeats that until they have reached the high
// watermarks that it has read first.
func (s surveyor) locateEnds(ctx context.Context, leader int32, partitions []*surveyed) {
	if !s.awaitsUntil.IsZero() {
		s.askOffsets(ctx, leader, partitions, listoffsets.Query{Time: latest}, func(p *surveyed, sent listoffsets.Result) {
			p.watermark = sent.Offset // an error is repeated in the next answer
			if first, isKnown := s.watermarks[p.partitionName]; isKnown && sent.ErrorCode == 0 {
				p.watermark = min(first, sent.Offset)
			}
		})
	}
	s.locateTime(ctx, leader, partitions, latest)

	for time.Now().Before(s.awaitsUntil) {
		open := slices.DeleteFunc(slices.Clone(partitions), func(p *surveyed) bool { return p.err != nil || p.end >= p.watermark })
		if len(open) == 0 || sleep.For(ctx, betweenAsks) != nil {
			break
		}
		s.locateTime(ctx, leader, open, latest)
	}
	s.assumeEnds(ctx, leader, partitions)
}
