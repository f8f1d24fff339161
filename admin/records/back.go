package records

import (
	"context"
	"math"
	"slices"
)

// mostAtOnce limits the records of a partition that are read at a time when searching backwards, so that results appear
// soon.
const mostAtOnce = 1 << 18

// back finds the last matching records of one topic before a place. It merges the partitions by time, beginning at their ends, and reads
// an increasing earlier range of each partition that has no match left. Each result is older than the previous ones, and together they
// leave no gap in a partition, so that another tail can continue.
func (r *reading) back(ctx context.Context) error {
	var found []Record
	var matches order
	wanted := r.spec.Start.Last
	for size := int64(wanted); wanted > 0; size = min(2*size, mostAtOnce) {
		r.open = slices.DeleteFunc(slices.Clone(r.cursors), func(c *cursor) bool { return !needsEarlierRange(c, &matches) })
		for _, c := range r.open {
			c.setRange(max(c.start, c.from-size), c.from)
		}
		if len(r.open) == 0 && matches.oldest() == nil {
			break
		}
		if err := r.readRanges(ctx, &matches, wanted); err != nil {
			return err
		}

		list := r.takeLast(&matches, wanted)
		wanted -= len(list)
		if r.older != nil {
			r.older(list)
		} else {
			found = Join(list, found)
		}
		r.seen()
	}
	return r.passFound(ctx, found)
}

func needsEarlierRange(c *cursor, matches *order) bool {
	return !c.isAbandoned && c.from > c.start && len(matches.lists[c.partition]) == 0
}

// readRanges adds the last matches in the open ranges.
func (r *reading) readRanges(ctx context.Context, matches *order, wanted int) error {
	r.take = func(c *cursor, record *Record) error {
		matches.addReached(r.hold(record))
		matches.keep(c.partition, wanted+1, r.spec.Most)
		return nil
	}
	for r.sweep() {
		if err := r.step(ctx); err != nil {
			return err
		}
	}

	for _, c := range r.cursors {
		if c.isAbandoned { // the last records read from it do not directly precede the rest
			c.from = c.first
			delete(matches.lists, c.partition)
		}
	}
	return nil
}

// takeLast returns the last matches, the oldest first, and moves the beginning of each cursor before them. Markers of transactions,
// compaction and filters leave ranges with few matches, so it stops where the earlier range of a partition may have a newer one.
func (r *reading) takeLast(matches *order, wanted int) (list []Record) {
	unread := int64(math.MinInt64) // the latest time that such a range may have
	noteUnread := func(c *cursor) {
		switch {
		case !needsEarlierRange(c, matches):
		case r.spec.HasFilters(): // a partition without a match would be searched to its beginning
			unread = max(unread, c.timeBeforeRange())
		default:
			unread = math.MaxInt64
		}
	}
	for _, c := range r.cursors {
		noteUnread(c)
	}

	for last := matches.newest(); last != nil && len(list) < wanted; last = matches.newest() {
		if unread == math.MaxInt64 || last.reachedMillis < unread {
			break
		}
		list = append(list, matches.takeNewest(last.Partition))
		noteUnread(r.byName[partitionName{r.spec.Topic, list[len(list)-1].Partition}])
	}
	slices.Reverse(list)

	for _, c := range r.cursors {
		c.first = min(c.first, c.from)
		if left := matches.lists[c.partition]; len(left) > 0 {
			c.first = left[len(left)-1].Offset + 1
		}
	}
	return list
}

// hold returns what a search for the last records keeps of a match. If they must stay whole and may exceed its memory, that is only
// the position.
func (r *reading) hold(record *Record) Record {
	if r.heldBytes += record.Held(); !r.spec.Whole || r.heldBytes <= mostHeld {
		return *record
	}
	return Record{Topic: record.Topic, Partition: record.Partition, Offset: record.Offset, Time: record.Time, isPositionOnly: true}
}

// passFound delivers the last records. If [reading.hold] has dropped the content of one, it reads them again, forwards.
func (r *reading) passFound(ctx context.Context, found []Record) error {
	if !slices.ContainsFunc(found, func(record Record) bool { return record.isPositionOnly }) {
		return r.passAll(found)
	}

	offsets := map[*cursor][]int64{} // ascending
	for i := range found {
		c := r.byName[partitionName{found[i].Topic, found[i].Partition}]
		offsets[c] = append(offsets[c], found[i].Offset)
	}
	r.open = slices.DeleteFunc(slices.Clone(r.cursors), func(c *cursor) bool { return offsets[c] == nil })
	for _, c := range r.open {
		c.setRange(offsets[c][0], offsets[c][len(offsets[c])-1]+1)
		c.reached = math.MinInt64
	}

	skipped := r.selector.skipped // the search has counted these records
	r.phase = forwards
	defer func() {
		r.phase = backwards
		r.selector.skipped = skipped
		r.seen()
	}()
	return r.forwardWith(ctx, func(c *cursor, record *Record) error {
		if _, isFound := slices.BinarySearch(offsets[c], record.Offset); !isFound {
			return nil
		}
		return r.merge(c, record)
	})
}
