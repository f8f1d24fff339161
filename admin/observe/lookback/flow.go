package lookback

import (
	"slices"
	"sort"
	"time"

	"kdrill/admin"
)

// flow has the writes of a partition, and the reads of one group there.
type flow struct {
	admin.TopicPartition
	writes  Curve
	commits []progress
	row     *admin.GroupLag // nil without a group
}

// progress is a commit that has changed an offset.
type progress struct {
	at     time.Time
	offset int64
	read   int64 // all steps forward until then
}

// progressAt returns the last commit until a time, or else the first one.
func (f *flow) progressAt(at time.Time) progress {
	if len(f.commits) == 0 {
		return progress{offset: f.row.Committed}
	}
	i := sort.Search(len(f.commits), func(i int) bool { return f.commits[i].at.After(at) })
	return f.commits[max(0, i-1)]
}

// span is a period of time.
type span struct{ from, to time.Time }

func (s span) seconds() float64 { return s.to.Sub(s.from).Seconds() }

func (s span) middle() time.Time { return s.from.Add(s.to.Sub(s.from) / 2) }

// flows are partitions whose traffic is added up.
type flows []*flow

// meter returns records per second in a period, or -1.
type meter func(span) float64

func (all flows) written(in span) float64 {
	var sum int64
	for _, f := range all {
		if !f.writes.Covers(in.from) {
			return -1
		}
		sum += f.writes.EndAt(in.to) - f.writes.EndAt(in.from)
	}
	return float64(sum) / in.seconds()
}

func (all flows) read(in span) (sum float64) {
	for _, f := range all {
		sum += f.read(in)
	}
	return sum
}

// unlessStopped returns a meter whose present rate is 0 after a stop. An average would hide the stop behind earlier records.
func (measure meter) unlessStopped(now time.Time) meter {
	return func(in span) float64 {
		if in.to.Equal(now) && measure(span{now.Add(-leastSpan), now}) == 0 {
			return 0
		}
		return measure(in)
	}
}

// read measures from commit to commit, because a group does not report its position in between. A commit that is overdue counts as a stop.
func (f *flow) read(in span) float64 {
	last := f.progressAt(in.to)
	previous := f.progressAt(last.at.Add(-time.Millisecond))
	first := f.progressAt(in.from)
	gap := last.at.Sub(previous.at)
	grace := gap
	if earlier := f.progressAt(previous.at.Add(-time.Millisecond)); earlier != previous { // one long gap is no rhythm
		grace = min(gap, max(finestStep, previous.at.Sub(earlier.at)))
	}
	isOverdue := in.to.Sub(last.at) > max(finestStep, gap+grace)
	resumed := f.writes.TimeOf(first.offset)
	switch {
	case isOverdue || last == previous:
		return float64(last.read-first.read) / in.seconds()
	case !first.at.Before(last.at):
		first = previous
	case resumed.Sub(first.at) > finestStep: // the group had nothing to read after the first commit, which may be minutes old
		return float64(last.read-first.read) / max(in.seconds(), span{resumed, in.to}.seconds())
	}
	return float64(last.read-first.read) / last.at.Sub(first.at).Seconds()
}

// writesFrom returns the time from which all writes are known, or zero.
func (all flows) writesFrom() (from time.Time) {
	for _, f := range all {
		if len(f.writes) == 0 {
			return time.Time{}
		}
		from = latest(from, f.writes[0].At)
	}
	return from
}

// changedWrites returns the partitions whose writes have changed as their sum has. If the rest has changed too, it returns all.
func (s split) changedWrites(all flows) flows {
	direction := s.rates(all.written).Direction
	changed := flows(those(all, func(f *flow) bool {
		own := s.rates(flows{f}.written)
		hasStopped := own.Direction < 0 && own.Now == 0
		return own.Direction != 0 && own.Direction == direction || direction == 0 && hasStopped
	}))
	rest := flows(those(all, func(f *flow) bool { return !slices.Contains(changed, f) }))
	if len(changed) == 0 || direction != 0 && s.rates(rest.written).Direction == direction {
		return all
	}
	return changed
}
