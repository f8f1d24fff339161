package session

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/screens/records/entry"
)

// Lost has the listed records that a new leader lacks. No broker can return them, so they outlive the window, within its limits.
type Lost struct {
	Records []records.Record // in the order of the list
	has     map[entry.ID]bool
	Losses  []records.Loss // the oldest first

	found  map[entry.ID]bool // by the current search, before their loss
	resent map[entry.ID]bool // by the user
}

// maxLosses limits the losses that the list marks with a line.
const maxLosses = 5000

// unseen returns the losses of a tail that are new, by partition.
func (l *Lost) unseen(ofTail []records.Loss) map[int32][]records.Loss {
	if n := len(l.Losses); n > 0 {
		ofTail = ofTail[slices.Index(ofTail, l.Losses[n-1])+1:]
	}
	if len(ofTail) == 0 {
		return nil
	}

	l.Losses = append(l.Losses, ofTail...)
	l.Losses = l.Losses[max(len(l.Losses)-maxLosses, 0):]
	byPartition := map[int32][]records.Loss{}
	for _, loss := range ofTail {
		byPartition[loss.Partition] = append(byPartition[loss.Partition], loss)
	}
	return byPartition
}

// take keeps the lost records of a list, and returns the others. It drops lost probes.
func (l *Lost) take(list []records.Record, losses map[int32][]records.Loss) (others []records.Record) {
	if l.found == nil {
		l.found = map[entry.ID]bool{}
	}
	for i := range list {
		r := &list[i]
		if !slices.ContainsFunc(losses[r.Partition], func(loss records.Loss) bool { return loss.Covers(r) }) {
			others = append(others, *r)
		} else if !r.IsProbe() {
			l.Records = append(l.Records, *r)
			l.found[entry.IDOf(r)] = true
		}
	}
	sortLost(l.Records)

	l.has = map[entry.ID]bool{}
	first, size := len(l.Records), 0
	for first > 0 && len(l.has) < MaxRecords && size < MaxBytes {
		first--
		size += l.Records[first].Held()
		l.has[entry.IDOf(&l.Records[first])] = true
	}
	l.Records = slices.Clone(l.Records[first:])
	maps.DeleteFunc(l.found, func(id entry.ID, _ bool) bool { return !l.has[id] })
	return others
}

// sortLost sorts records by their time, but those of a partition as they were written. Timestamps need not grow with the offset.
func sortLost(all []records.Record) {
	slices.SortStableFunc(all, func(a, b records.Record) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.LeaderEpoch, b.LeaderEpoch), cmp.Compare(a.Offset, b.Offset))
	})
	for i := 1; i < len(all); i++ {
		if before := &all[i-1]; before.Partition == all[i].Partition && all[i].Seen.Before(before.Seen) {
			all[i].Seen = before.Seen
		}
	}
	slices.SortStableFunc(all, func(a, b records.Record) int { return a.Seen.Compare(b.Seen) })
}

// Restore forgets the lost records that a broker has returned after all, as when their former leader is elected again.
func (l *Lost) Restore(read []records.Record) {
	before := len(l.has)
	for i := 0; len(l.has) > 0 && i < len(read); i++ {
		delete(l.has, entry.IDOf(&read[i]))
	}
	if len(l.has) < before {
		l.Records = slices.DeleteFunc(slices.Clone(l.Records), func(r records.Record) bool { return !l.has[entry.IDOf(&r)] })
	}
}

// Has reports whether a record is lost.
func (l *Lost) Has(r *records.Record) bool { return l.has[entry.IDOf(r)] }

// WasFound reports whether a lost record had matched the current search.
func (l *Lost) WasFound(r *records.Record) bool { return l.found[entry.IDOf(r)] }

// WereAllFound reports whether all lost records had matched the current search.
func (l *Lost) WereAllFound() bool { return len(l.found) >= len(l.Records) }

// StateOf returns the word that warns of a record, or "".
func (l *Lost) StateOf(r *records.Record) string {
	switch {
	case !l.Has(r):
		return r.Transaction
	case l.resent[entry.IDOf(r)]:
		return "lost, sent again"
	}
	return "lost"
}

// NoteResent marks a lost record that the user has written again.
func (l *Lost) NoteResent(r *records.Record) {
	if !l.Has(r) {
		return
	}
	if l.resent == nil {
		l.resent = map[entry.ID]bool{}
	}
	l.resent[entry.IDOf(r)] = true
}

// SetLostAside moves the records of new losses out of the window and the batch. It returns the offset at which each log was cut, or nil
// without a new loss.
func (s *Session) SetLostAside(b *records.Batch) (cuts records.Place) {
	losses := s.Lost.unseen(b.Losses)
	if losses == nil {
		return nil
	}
	counted := len(s.Window.Records)
	s.Window.Records = s.Lost.take(s.Window.Records, losses)
	s.Found -= int64(counted - len(s.Window.Records)) // the list adds the lost ones that it shows
	b.Older = s.Lost.take(b.Older, losses)
	b.Records = s.Lost.take(b.Records, losses)

	// The new leader writes other records at the lost offsets. They must be read and counted, although the tail has passed these offsets.
	cuts = records.Place{}
	for p, all := range losses {
		cuts[p] = slices.MinFunc(all, func(a, b records.Loss) int { return cmp.Compare(a.From, b.From) }).From
		if c, isCounted := s.counted[p]; isCounted {
			s.counted[p] = span{min(c.first, cuts[p]), min(c.behind, cuts[p])}
		}
	}
	Cut(s.Window.From, cuts)
	Cut(s.Window.To, cuts)
	return cuts
}

// Cut moves the offsets of a place back to those at which their logs were cut.
func Cut(place, cuts records.Place) {
	for p, offset := range cuts {
		if place[p] > offset {
			place[p] = offset
		}
	}
}
