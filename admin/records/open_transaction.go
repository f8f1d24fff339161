package records

import (
	"context"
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
	admin.Position     // of its first record
	Others         int // further partitions with such a transaction
}

func (o OpenTransaction) Error() string {
	text := fmt.Sprintf("an open transaction hides the records of %s/%d from offset %d on", o.Topic, o.Partition, o.Offset)
	if o.Others > 0 {
		text += fmt.Sprintf(", and those of %d more", o.Others)
	}
	return text
}

// openTransaction returns the error for the first partition with hidden records, or nil.
func (r *reading) openTransaction() error {
	open := slices.DeleteFunc(slices.Clone(r.cursors), func(c *cursor) bool { return !c.isEndOpen })
	if len(open) == 0 {
		return nil
	}
	o := OpenTransaction{Others: len(open) - 1}
	o.Topic, o.Partition, o.Offset = open[0].topic, open[0].partition, open[0].stable
	return o
}

// locateEnds requests the ends of partitions. For [Spec.AwaitsTransactions], it repeats that until they have reached the high
// watermarks that it has read first.
func (s surveyor) locateEnds(ctx context.Context, leader int32, partitions []*surveyed) {
	if !s.awaitsUntil.IsZero() {
		s.askOffsets(ctx, leader, partitions, listoffsets.Query{Time: latest}, func(p *surveyed, sent listoffsets.Result) {
			p.watermark = sent.Offset // an error is repeated in the next answer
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
