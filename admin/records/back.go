package records

import (
	"context"
	"slices"
)

// mostAtOnce limits the records of a partition that are read at a time when searching backwards, so that results appear
// soon.
const mostAtOnce = 1 << 18

// back finds the last matching records of one topic before a place. It reads increasing parts of each partition, beginning at the
// end, until it has found enough or reaches the beginning. Each result is older than the previous ones, and together they
// leave no gap in a partition, so that another tail can continue.
func (r *reading) back(ctx context.Context) error {
	var found []Record
	wanted := r.spec.Start.Last
	for size := int64(wanted); wanted > 0; size = min(2*size, mostAtOnce) {
		for _, c := range r.cursors {
			c.setRange(max(c.start, c.first-size), c.first)
		}
		if r.open = slices.Clone(r.cursors); !r.sweep() {
			break
		}

		list, err := r.lastOfRanges(ctx, wanted)
		if err != nil {
			return err
		}
		wanted -= len(list)
		if r.older != nil {
			r.older(list)
		} else {
			found = Join(list, found)
		}
		r.seen()
	}
	return r.passAll(found)
}

// lastOfRanges returns the last matches in the open ranges, and moves the beginning of each cursor before them.
func (r *reading) lastOfRanges(ctx context.Context, wanted int) ([]Record, error) {
	var round order
	r.take = func(c *cursor, record *Record) error {
		round.add(*record)
		round.keep(c.partition, wanted+1, r.spec.Most)
		return nil
	}
	for r.sweep() {
		if err := r.step(ctx); err != nil {
			return nil, err
		}
	}

	for _, c := range r.cursors {
		if c.isAbandoned { // the last records read from it do not directly precede the rest
			c.from = c.first
			delete(round.lists, c.partition)
		}
	}
	list := round.takeNewest(wanted)
	for _, c := range r.cursors {
		c.first = min(c.first, c.from)
		if left := round.lists[c.partition]; len(left) > 0 {
			c.first = left[len(left)-1].Offset + 1
		}
	}
	return list, nil
}
