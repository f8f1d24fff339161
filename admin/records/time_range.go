package records

import (
	"context"
	"math"
	"slices"

	"kdrill/internal/human"
)

// Producers set the times of records, so these need not rise with the offsets. A leader finds the first offset with a time, which is
// where a range of time begins. Its end has no such offset. So each record is selected by its own time, and a partition ends:
//
//   - at its first newer record, if the broker has set that time (LogAppendTime)
//   - after [Spec.MaxNewer] newer records in a row, if the user has set that
//   - for a view of the last few records, after [longStretch] newer records in a row, if no time has fallen
//   - otherwise at the end of its log
const longStretch = 50_000

// maxViewed is the largest number of last records that counts as a view. More are an export, which must be complete.
const maxViewed = 1000

// firstTimes is the number of records from which [cursor.timeBeforeRange] estimates, so that one slow clock does not end a search.
const firstTimes = 8

// rangeTimes has what the times in a cursor's range of offsets have shown so far, in milliseconds.
type rangeTimes struct {
	count     int
	first     int64 // the latest time of the first records
	previous  int64
	hasFallen bool
	newer     int // records in a row that are not before [Spec.Until]
}

func (t *rangeTimes) add(at int64, isNewer bool) {
	if t.count++; t.count <= firstTimes {
		t.first = max(t.first, at)
	}
	t.hasFallen = t.hasFallen || at < t.previous
	t.previous = at
	if t.newer++; !isNewer {
		t.newer = 0
	}
}

// timeBeforeRange estimates the latest time of the records before the range that was read. It is the greatest number if that had none.
func (c *cursor) timeBeforeRange() int64 {
	if c.times.count == 0 {
		return math.MaxInt64
	}
	return c.times.first
}

// selectByTime reports whether an existing record is in the range of time. It returns errRangeEnds if no later one is expected there.
func (r *reading) selectByTime(c *cursor, record *Record) (bool, error) {
	at := record.Time.UnixMilli()
	isNewer := !r.spec.Until.IsZero() && !record.Time.Before(r.spec.Until)
	c.times.add(at, isNewer)

	switch {
	case isNewer:
		c.reached = r.spec.until() // other partitions need not wait for a record that would be out of order anyway
		return false, r.endAtNewer(c, record)
	case !r.spec.Since.IsZero() && at < r.spec.Since.UnixMilli():
		return false, nil
	case r.isFindingEnds:
		r.counts.Of += record.Offset + 1 - c.end
		c.first, c.end = record.Offset+1, record.Offset+1
		return false, nil
	}
	return true, nil
}

func (r *reading) endAtNewer(c *cursor, record *Record) error {
	isLimitReached := r.spec.MaxNewer > 0 && c.times.newer >= r.spec.MaxNewer
	mayGuess := r.isFindingEnds && r.spec.MaxNewer == 0 && r.spec.Start.Last <= maxViewed && !c.times.hasFallen
	switch {
	case r.phase == backwards && !r.isFindingEnds:
		return nil
	case record.TimeType == logAppendTime && !c.times.hasFallen:
	case record.Offset+1 >= c.until: // nothing is left to guess
		return nil
	case isLimitReached, mayGuess && c.times.newer >= longStretch:
		r.counts.GuessedEnd = "late records may be missing, because a partition was read only up to " +
			human.Counted(c.times.newer, "newer record") + " in a row"
	default:
		return nil
	}
	c.isEndAssumed, c.isEndOpen = false, false // the end of the log does not matter
	return errRangeEnds
}

// findEnds prepares a search for the last records before [Spec.Until]. It reads on from the first newer record of each partition, and
// moves the end after the last record in the range of time.
func (r *reading) findEnds(ctx context.Context) error {
	for r.sweep() {
		if err := r.step(ctx); err != nil {
			return err
		}
	}

	r.isFindingEnds = false
	r.open = slices.Clone(r.cursors)
	for _, c := range r.cursors {
		c.setRange(c.end, c.end)
	}
	return nil
}
