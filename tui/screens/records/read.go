package records

import (
	"maps"
	"slices"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// stream is the direction of a tail.
type stream int

const (
	still stream = iota
	newer        // forwards from the end of the window
	older        // backwards from its beginning
)

// pageful is how many records are read at an end of the window.
const pageful = 1000

// Enter implements contract.Visited. It starts or continues the tail.
func (s *Screen) Enter() []ui.Request {
	away := s.hidden
	s.hidden = false
	if s.readsNewest() {
		return s.enterNewest()
	}
	wasLeftEarly := s.searchedFilter == "" && len(s.window.records) == 0 && !s.progress.Live // before its first records came
	switch {
	case wasLeftEarly && s.group != "":
		return s.startAtCommit()
	case wasLeftEarly, s.window.to == nil && (!away || s.restored != "" || s.latest):
		return s.restart(s.start)
	case s.follow && s.stream == still:
		return s.readNewer()
	}
	return nil
}

// Leave implements contract.Visited. It stops the tail, except during a search that the user has started.
func (s *Screen) Leave() []ui.Request {
	s.hidden = true
	if s.searching() && s.restored == "" {
		return s.transactions.stop()
	}
	return append(s.stop(), s.transactions.stop()...)
}

// restart reads from another position.
func (s *Screen) restart(start records.Start) []ui.Request {
	s.start, s.window, s.rows, s.waiting, s.found, s.searchedBefore, s.problem = start, window{}, nil, 0, 0, 0, ""
	s.hiddenProbes, s.tracksCommit = 0, false
	s.counted, s.columnsProblem, s.startNote = nil, "", ""
	s.lost.isOnly = false
	if s.text != s.searchedFilter {
		s.lost.found = nil
	}
	s.progress, s.searchedFilter, s.open, s.cachedLayout = records.Progress{}, s.text, false, layout{}
	s.chosen = identity{partition: -1} // the first record
	s.follow = start.Kind == records.StartLast || start.Kind == records.StartEnd
	s.latest = s.latest && !s.follow
	s.pausedAt = nil
	s.skipped = records.Skipped{}
	s.correction = ""
	s.sampled = false
	s.several.keepsRows = false
	scope := &s.several.scope
	scope.Since, scope.Until, _ = human.ParseRange(s.several.since, s.several.until, s.data.Local(s.data.Now)) // SetRange has checked them
	if s.readsNewest() && !s.latest {
		s.start, s.follow = lastOnes(100), true
	}
	s.focusList()
	return s.read(newer, s.start)
}

func (s *Screen) readOlder() []ui.Request {
	start := lastOnes(pageful)
	start.Place = maps.Clone(s.window.from)
	return s.read(older, start)
}

func (s *Screen) readNewer() []ui.Request {
	return s.read(newer, records.Start{Kind: records.StartPlace, Place: maps.Clone(s.window.to), Epochs: s.window.epochs})
}

func (s *Screen) read(what stream, start records.Start) []ui.Request {
	s.stream = what
	s.leaveEnd()
	s.continues = start.Kind == records.StartPlace && s.window.from != nil
	spec := records.Spec{Topic: s.topic, Partitions: s.partitions, Start: start, Follow: what == newer, Filters: s.filter, Partial: true}
	if s.readsNewest() {
		spec = s.newestSpec()
	}
	s.several.hasStarted, s.several.follows = true, spec.Follow
	if s.schemaChosen {
		spec.Schema, s.schemaChosen = new(s.schema), false
	}
	if s.latest {
		spec.Latest, spec.AwaitsTransactions = true, true
		spec.Buffer = capacity
	} else if !s.follow {
		spec.Max = pageful
	}
	return []ui.Request{contract.Tail{Name: s.name, Spec: spec}}
}

// more reads further records if the selected one is near an end of the window.
func (s *Screen) more() []ui.Request {
	switch at := s.cursor(); {
	case s.latest, s.lost.isOnly, s.readsNewest():
	case at < s.page && !s.window.begins && s.stream != older:
		return s.readOlder()
	case at >= len(s.rows)-s.page && s.stream == still:
		return s.readNewer()
	}
	return nil
}

func (s *Screen) stop() []ui.Request {
	s.stream = still
	s.leaveEnd()
	return []ui.Request{contract.Untail{Name: s.name}}
}

// leaveEnd notes that new records are no longer read as they arrive.
func (s *Screen) leaveEnd() {
	if s.readsNew {
		s.arrivals.leftAt = s.data.Now
	}
	s.readsNew = false
}

// newest selects the latest record and follows new ones.
func (s *Screen) newest() []ui.Request {
	if s.latest {
		return s.choose(len(s.rows) - 1)
	}
	s.waiting, s.tracksCommit = 0, false
	isComplete := s.readsNewest() && !s.several.follows
	if (s.stream == newer || isComplete) && s.progress.Live {
		s.follow = true
		s.lost.isOnly = false
		s.show()
		return nil
	}
	return s.restart(lastOnes(100))
}

// unfinished reports whether a part of the topic has not been searched yet.
func (s *Screen) unfinished() bool { return s.searchedFilter != "" && !s.progress.Live }

// searching reports whether a search is running.
func (s *Screen) searching() bool {
	return s.searchedFilter != "" && s.stream != still && !s.progress.Live
}

// add adds the records of a batch.
func (s *Screen) add(b contract.Batch) []ui.Request {
	if b.Ended {
		return s.onEnded(b.Err)
	}
	if s.start.Kind == records.StartOffset && s.window.to == nil {
		s.nearest(b.From)
	}
	reached := b.Live && !s.progress.Live
	if !maps.Equal(b.Starts, s.progress.Starts) {
		s.dropDeleted(b.Starts)
	}
	s.progress, s.problem, s.epochs = b.Progress, "", b.Epochs
	s.observe(&b.Batch)
	if b.Missed > 0 && !s.follow {
		return s.stop() // they are read when the user scrolls there
	}
	before := len(s.rows)
	s.measure(s.withoutProbes(b.Older), false)
	s.measure(s.withoutProbes(b.Records), b.Live && !reached)
	s.count(b.Batch)
	if s.movesBeginning(b) {
		s.window.prepend(b.Batch)
	}
	full := false
	if s.stream != older {
		s.window.extend(b.Batch)
	}
	if len(b.Older)+len(b.Records) > 0 || len(s.rows) < len(s.lost.records) {
		full = s.window.trim(s.place())
		s.show()
		s.selectFirst()
	}
	if !s.follow && s.stream == newer && b.Live && !reached {
		s.waiting += max(len(s.rows)-before, 0)
	}
	if s.stream == newer && (full || s.hidden && !s.searching()) {
		return s.stop()
	}
	if reached {
		return s.fillList()
	}
	return nil
}

// fillList reads further records when the tail has reached the end, if the list needs them.
func (s *Screen) fillList() []ui.Request {
	switch {
	case !s.follow:
		return s.more()
	case s.isShortOfRows():
		return s.restart(lastOnes(pageful))
	}
	return nil
}

// selectFirst selects the first row of a paused list without a selection. It stays selected when older records arrive.
func (s *Screen) selectFirst() {
	if !s.follow && s.chosen.partition < 0 && len(s.rows) > 0 {
		s.chosen = identify(s.rows[0])
	}
}

// onEnded starts the next stream, if one is needed.
func (s *Screen) onEnded(err error) []ui.Request {
	s.leaveEnd()
	was := s.stream
	if s.stream = still; was == newer {
		s.searchedBefore += s.progress.Searched
		s.progress.Searched, s.progress.Of = 0, s.progress.Of-s.progress.Searched
	}
	switch {
	case err != nil:
		s.problem = err.Error()
	case s.hidden:
	case s.follow || was == older:
		return s.readNewer()
	default:
		return s.more()
	}
	return nil
}

// observe dates the records of a batch, and counts their arrival. It removes the lost ones.
func (s *Screen) observe(b *records.Batch) {
	date(b, s.readsNew)
	if s.setLostAside(b) {
		s.show()
	}
	s.lost.restore(b.Older)
	s.lost.restore(b.Records)
	s.arrivals.add(b, s.readsNew)
	s.readsNew = b.Live && s.stream == newer
}

// movesBeginning reports whether a batch sets the beginning of the window. A tail that continues an empty window does not:
// the older records would be searched again and again.
func (s *Screen) movesBeginning(b contract.Batch) bool {
	return s.stream == older || len(b.Older) > 0 || len(s.window.records) == 0 && !s.continues
}

// span is a range of offsets.
type span struct{ first, behind int64 }

// count counts the matching records. It counts each one once, even if it is read again.
func (s *Screen) count(b records.Batch) {
	if s.counted == nil {
		s.counted = map[int32]span{}
	}
	s.found += b.Missed
	for _, r := range slices.Backward(b.Older) {
		if c, ok := s.counted[r.Partition]; !ok || r.Offset < c.first {
			s.found++
			s.counted[r.Partition] = span{r.Offset, max(c.behind, r.Offset+1)}
		}
	}
	for _, r := range b.Records {
		if c, ok := s.counted[r.Partition]; !ok {
			s.found++
			s.counted[r.Partition] = span{r.Offset, r.Offset + 1}
		} else if r.Offset >= c.behind {
			s.found++
			s.counted[r.Partition] = span{c.first, r.Offset + 1}
		}
	}
}

// place returns the position of the selected record in the window.
func (s *Screen) place() int {
	if !s.follow && !s.lost.isOnly {
		for i := range s.window.records {
			if identify(&s.window.records[i]) == s.chosen {
				return i
			}
		}
		return min(max(s.cursor(), 0), max(len(s.window.records)-1, 0)) // near a lost record
	}
	return len(s.window.records) - 1
}
