package records

import (
	"maps"
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// addAndExamine adds a batch, and updates everything that is derived from the records.
func (s *Screen) addAndExamine(b contract.Batch) []ui.Request {
	wasLive := s.session.Progress.Live
	requests := s.add(b)
	s.strip.advance(&b, wasLive, s.data.Now)
	if len(b.Older)+len(b.Records) > 0 {
		s.recount(wasLive && len(b.Older) == 0)
	}
	s.openWanted()
	if r := s.list.selected(); r != nil && s.target.partition == noTarget {
		s.target.partition = r.Partition
	}
	if wasLive || !s.session.Progress.Live {
		return requests
	}
	s.explainMiss()
	if s.list.table.HasDeadLetters && !s.session.HasSample && len(requests) == 0 {
		s.session.HasSample = true
		return s.loadSample()
	}
	return requests
}

// add adds the records of a batch.
func (s *Screen) add(b contract.Batch) []ui.Request {
	if b.Ended {
		return s.onEnded(b.Err)
	}
	hasReachedEnd := b.Live && !s.session.Progress.Live
	if !maps.Equal(b.Starts, s.session.Progress.Starts) {
		s.dropDeleted(b.Starts)
	}
	s.session.Report(&b.Batch)
	s.observe(&b.Batch)

	// The screen was too slow for a burst, and the batch begins after a gap. Adding it would drop the frozen rows, which the user is
	// reading. So the missed records are read when the user scrolls there.
	if b.Missed > 0 && !s.list.follow {
		return s.stop()
	}

	isFull := s.extendList(b.Batch, b.Live && !hasReachedEnd)
	isUnwatched := s.hidden && !s.session.IsSearching()
	if s.session.Stream == session.Newer && (isFull || isUnwatched) {
		return s.stop()
	}
	if hasReachedEnd {
		return s.fillList()
	}
	return nil
}

// extendList adds a batch to the window and to the rows. It reports whether the window has no room for newer records.
func (s *Screen) extendList(b records.Batch, areNew bool) (isFull bool) {
	before := len(s.list.rows)
	s.measure(s.filter.withoutProbes(b.Older), false)
	s.measure(s.filter.withoutProbes(b.Records), areNew)
	s.session.Add(b)

	// An empty batch changes no row, except after a restart: the list then still lacks the lost records.
	if len(b.Older)+len(b.Records) > 0 || len(s.list.rows) < len(s.session.Lost.Records) {
		isFull = s.session.Window.Trim(s.list.place(s.session))
		s.list.show(s.session, &s.filter)
		s.list.selectFirst()
	}
	if !s.list.follow && s.session.Stream == session.Newer && areNew {
		s.list.waiting += max(len(s.list.rows)-before, 0)
	}
	return isFull
}

// observe dates the records of a batch, and counts their arrival. It removes the lost ones.
func (s *Screen) observe(b *records.Batch) {
	date(b, s.lanes.IsWatching())
	if cuts := s.session.SetLostAside(b); cuts != nil {
		session.Cut(s.list.pausedAt, cuts)
		s.lanes.Cut(cuts)
		s.list.events.update(s.session, &s.data)
		s.list.show(s.session, &s.filter)
	}

	lost := &s.session.Lost
	lost.Restore(b.Older)
	lost.Restore(b.Records)
	s.list.onlyLost = s.list.onlyLost && len(lost.Records) > 0
	s.lanes.Add(b, b.Live && s.session.Stream == session.Newer)
}

// measure shows records to the parts that adapt to them.
func (s *Screen) measure(read []records.Record, areNew bool) {
	s.list.table.Measure(read, areNew, s.list.follow)
	s.strip.noteNewest(read)
}

// settleTransactions updates the pending records of the screen, and returns the requests for those that remain.
func (s *Screen) settleTransactions() []ui.Request {
	if s.hidden {
		return nil
	}
	var hidden []entry.ID
	for i := range s.session.Window.Records {
		r := &s.session.Window.Records[i]
		if !s.session.Transactions.Settle(r) {
			continue
		}
		if s.list.marks.has(r) {
			s.list.marks.set(r, true)
		}
		s.detail.ForgetRecord(entry.IDOf(r))
		if r.Transaction == records.Aborted && s.filter.text == s.session.Filter && s.filter.parsed.RejectsAborted(r) {
			hidden = append(hidden, entry.IDOf(r))
		}
	}

	if len(hidden) > 0 {
		s.drop(func(r records.Record) bool { return slices.Contains(hidden, entry.IDOf(&r)) })
	}
	return s.session.Transactions.Watch(s.session.Name, s.session.Window.Records, s.data.Now)
}
