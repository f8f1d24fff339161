package session

import (
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
)

// Before returns the start of the tail that extends the window at its beginning.
func (s *Session) Before() records.Start {
	start := LastOnes(Pageful)
	start.Place = maps.Clone(s.Window.From)
	return start
}

// After returns the start of the tail that extends the window at its end.
func (s *Session) After() records.Start {
	return records.Start{Kind: records.StartPlace, Place: maps.Clone(s.Window.To), Epochs: s.Window.epochs}
}

// Read returns the request for a tail. For a frozen list, the tail ends after one page.
func (s *Session) Read(stream Stream, start records.Start, filters filter.List, snapshot *admin.Snapshot, isFrozen bool) contract.Tail {
	s.Stream = stream
	s.continues = start.Kind == records.StartPlace && s.Window.From != nil

	spec := records.Spec{Topic: s.Topic, Partitions: s.Partitions, Start: start, Follow: stream == Newer, Filters: filters, Partial: true}
	if s.ReadsNewest() {
		spec = s.NewestSpec(filters, snapshot)
	}
	s.HasStarted, s.Follows = true, spec.Follow
	if s.IsSchemaNew {
		spec.Schema, s.IsSchemaNew = new(s.Schema), false
	}
	if s.Latest {
		spec.Latest, spec.AwaitsTransactions = true, true
		spec.Buffer = MaxRecords
	} else if isFrozen {
		spec.Max = Pageful
	}
	return contract.Tail{Name: s.Name, Spec: spec}
}

// Stop returns the request that ends the tail.
func (s *Session) Stop() contract.Untail {
	s.Stream = Still
	return contract.Untail{Name: s.Name}
}

// End notes that the tail has ended. err is nil if it has read all that was requested.
func (s *Session) End(err error) {
	s.Stream = Still
	if err != nil {
		s.Problem = err.Error()
	}
}

// EndPage is End for a tail that the next one may continue. The share of a search then counts the offsets of both.
func (s *Session) EndPage(err error) {
	if s.Stream == Newer {
		s.SearchedBefore += s.Progress.Searched
		s.Progress.Searched, s.Progress.Of = 0, s.Progress.Of-s.Progress.Searched
	}
	s.End(err)
}

// Report takes the progress of a batch, but not its records.
func (s *Session) Report(b *records.Batch) {
	if s.Start.Kind == records.StartOffset && s.Window.To == nil {
		s.noteNearest(b.From)
	}
	s.Progress, s.Problem, s.Epochs = b.Progress, "", b.Epochs
}

// noteNearest notes that reading started at another offset, because the requested one does not exist.
func (s *Session) noteNearest(from records.Place) {
	if offset, ok := from[s.Partitions[0]]; ok && offset != s.Start.Offset {
		s.Note = fmt.Sprintf("%s/%d has no offset %d: the nearest is %d", s.Topic, s.Partitions[0], s.Start.Offset, offset)
		s.Start.Offset = offset
	}
}

// Add counts the records of a batch, and adds them to the window.
func (s *Session) Add(b records.Batch) {
	s.count(b)
	if s.movesBeginning(b) {
		s.Window.prepend(b)
	}
	if s.Stream != Older {
		s.Window.extend(b)
	}
}

// movesBeginning reports whether a batch sets the beginning of the window. A tail that continues an empty window does not:
// the older records would be searched again and again.
func (s *Session) movesBeginning(b records.Batch) bool {
	return s.Stream == Older || len(b.Older) > 0 || (len(s.Window.Records) == 0 && !s.continues)
}

// span is a range of offsets.
type span struct{ first, behind int64 }

// count counts the matching records. It counts each one once, even if it is read again.
func (s *Session) count(b records.Batch) {
	if s.counted == nil {
		s.counted = map[int32]span{}
	}
	s.Found += b.Missed
	for _, r := range slices.Backward(b.Older) {
		if c, ok := s.counted[r.Partition]; !ok || r.Offset < c.first {
			s.Found++
			s.counted[r.Partition] = span{r.Offset, max(c.behind, r.Offset+1)}
		}
	}
	for _, r := range b.Records {
		if c, ok := s.counted[r.Partition]; !ok {
			s.Found++
			s.counted[r.Partition] = span{r.Offset, r.Offset + 1}
		} else if r.Offset >= c.behind {
			s.Found++
			s.counted[r.Partition] = span{c.first, r.Offset + 1}
		}
	}
}

// Drop removes records from the window, and from the number of matches.
func (s *Session) Drop(isGone func(records.Record) bool) {
	before := len(s.Window.Records)
	s.Window.Records = slices.DeleteFunc(slices.Clone(s.Window.Records), isGone)
	s.Found -= int64(before - len(s.Window.Records))
}

// Rewind empties the window, so that reading continues shortly before the record at an index.
func (s *Session) Rewind(selected int) {
	const recordsBefore = 100
	from := maps.Clone(s.Window.To)
	for _, r := range s.Window.Records[max(selected-recordsBefore, 0):] {
		from[r.Partition] = min(from[r.Partition], r.Offset)
	}
	s.Window = Window{From: from, To: maps.Clone(from)}
	s.Progress.Live = false
}
