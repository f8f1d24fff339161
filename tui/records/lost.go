package records

import (
	"slices"

	"kdrill/admin/records"
)

// lost has the listed records that a new leader lacks. No broker can return them, so they outlive the window, within its limits.
type lost struct {
	records []records.Record // in the order of the list
	has     map[identity]bool
	losses  []records.Loss // the oldest first
}

// maxLosses limits the losses that the list marks with a line.
const maxLosses = 5000

// unseen returns the losses of a tail that are new, by partition.
func (l *lost) unseen(ofTail []records.Loss) map[int32][]records.Loss {
	if n := len(l.losses); n > 0 {
		ofTail = ofTail[slices.Index(ofTail, l.losses[n-1])+1:]
	}
	if len(ofTail) == 0 {
		return nil
	}

	l.losses = append(l.losses, ofTail...)
	l.losses = l.losses[max(len(l.losses)-maxLosses, 0):]
	byPartition := map[int32][]records.Loss{}
	for _, loss := range ofTail {
		byPartition[loss.Partition] = append(byPartition[loss.Partition], loss)
	}
	return byPartition
}

// take keeps the lost records of a list, and returns the others.
func (l *lost) take(list []records.Record, losses map[int32][]records.Loss) (others []records.Record) {
	for i := range list {
		r := &list[i]
		if slices.ContainsFunc(losses[r.Partition], func(loss records.Loss) bool { return loss.Covers(r) }) {
			l.records = append(l.records, *r)
		} else {
			others = append(others, *r)
		}
	}
	slices.SortStableFunc(l.records, func(a, b records.Record) int { return a.Seen.Compare(b.Seen) })

	l.has = map[identity]bool{}
	first, size := len(l.records), 0
	for first > 0 && len(l.has) < capacity && size < mostBytes {
		first--
		size += l.records[first].Held()
		l.has[identify(&l.records[first])] = true
	}
	l.records = slices.Clone(l.records[first:])
	return others
}

// restore forgets the lost records that a broker has returned after all, as when their former leader is elected again.
func (l *lost) restore(read []records.Record) {
	before := len(l.has)
	for i := 0; len(l.has) > 0 && i < len(read); i++ {
		delete(l.has, identify(&read[i]))
	}
	if len(l.has) < before {
		l.records = slices.DeleteFunc(slices.Clone(l.records), func(r records.Record) bool { return !l.has[identify(&r)] })
	}
}

// setLostAside moves the records of new losses out of the window and the batch. It reports whether there were such losses.
func (s *Screen) setLostAside(b *records.Batch) bool {
	losses := s.lost.unseen(b.Losses)
	if losses == nil {
		return false
	}
	s.window.records = s.lost.take(s.window.records, losses)
	b.Older = s.lost.take(b.Older, losses)
	b.Records = s.lost.take(b.Records, losses)

	for p, all := range losses {
		for _, loss := range all {
			s.rewindTo(p, loss.From)
		}
	}
	s.noteEvents()
	return true
}

// rewindTo prepares the counts of a partition for new records with old offsets.
func (s *Screen) rewindTo(partition int32, offset int64) {
	for _, place := range []records.Place{s.window.from, s.window.to, s.pausedAt, s.arrivals.reached} {
		if place[partition] > offset {
			place[partition] = offset
		}
	}
	if c, isCounted := s.counted[partition]; isCounted {
		s.counted[partition] = span{min(c.first, offset), min(c.behind, offset)}
	}
}

func (s *Screen) isLost(r *records.Record) bool { return s.lost.has[identify(r)] }

// stateOf returns the word that warns of a record, or "".
func (s *Screen) stateOf(r *records.Record) string {
	if s.isLost(r) {
		return "lost"
	}
	return r.Transaction
}

// withLost returns the rows with the matching lost records at their former places.
func (s *Screen) withLost(rows []*records.Record) []*records.Record {
	if len(s.lost.records) == 0 || s.latest {
		return rows
	}
	all := make([]*records.Record, 0, len(rows)+len(s.lost.records))
	for i := range s.lost.records {
		r := &s.lost.records[i]
		if !s.matchesQuickly(r) {
			continue
		}
		for len(rows) > 0 && precedes(rows[0], r) {
			all = append(all, rows[0])
			rows = rows[1:]
		}
		all = append(all, r)
	}
	return append(all, rows...)
}

func precedes(kept, lost *records.Record) bool {
	if kept.Partition == lost.Partition {
		return kept.Offset < lost.Offset && kept.LeaderEpoch <= lost.LeaderEpoch
	}
	return !kept.Seen.After(lost.Seen)
}
