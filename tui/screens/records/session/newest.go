package session

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// The numbers of records that a tail of several topics keeps.
const MaxFound, MaxUnfiltered = 1000, 200

// NewestSpec returns the tail of the newest matches, or of the latest value of each key.
func (s *Session) NewestSpec(filters filter.List, snapshot *admin.Snapshot) records.Spec {
	last := MaxFound
	if s.Filter == "" {
		last = MaxUnfiltered
	}
	spec, _ := s.SearchedScope().Spec(last) // the filter was checked before the search
	spec.Filters = filters
	if s.Latest {
		spec.Start, spec.Since = records.Start{Kind: records.StartBeginning}, spec.Start.Time
		return spec
	}

	// Waiting for new records in more partitions would load the brokers.
	spec.Follow = s.countPartitions(snapshot) <= admin.OffsetsAtOnce && spec.Until.IsZero()
	return spec
}

// countPartitions returns the number of partitions in the scope, as far as it is known.
func (s *Session) countPartitions(snapshot *admin.Snapshot) (n int) {
	switch {
	case snapshot == nil:
	case s.ReadsAllTopics():
		return snapshot.PartitionCount()
	default:
		for _, name := range s.SearchedScope().Topics {
			if t, ok := snapshot.Topic(name); ok {
				n += len(t.Partitions)
			}
		}
	}
	return n
}

// SetNewest replaces the window by the newest matches, and returns those that it lacked.
func (s *Session) SetNewest(b *records.Batch) (fresh []records.Record) {
	fresh = s.unlisted(b.Records)
	s.Window = Window{Records: slices.Clone(b.Records), To: records.Place{}, Begins: b.Begins} // the tail still has them
	s.Found = int64(len(s.Window.Records))
	return fresh
}

// AppendNewest extends the window by the matches that it lacks, and returns them. It changes nothing if the window is full, or if it would
// get a gap: when all 1,000 matches of a batch are new, more may lie between the window and them.
func (s *Session) AppendNewest(b *records.Batch) (fresh []records.Record, ok bool) {
	fresh = s.unlisted(b.Records)
	hasGap := len(fresh) == len(b.Records) && !b.Begins
	if hasGap || records.Newest(s.Window.Records, MaxRecords, MaxBytes) > 0 {
		return nil, false
	}
	s.Window.Records = append(s.Window.Records, fresh...)
	s.Found = int64(len(s.Window.Records))
	return fresh, true
}

// unlisted returns the records that the window lacks.
func (s *Session) unlisted(list []records.Record) (fresh []records.Record) {
	isListed := make(map[entry.ID]bool, len(s.Window.Records))
	for i := range s.Window.Records {
		isListed[entry.IDOf(&s.Window.Records[i])] = true
	}
	for i := range list {
		if !isListed[entry.IDOf(&list[i])] {
			fresh = append(fresh, list[i])
		}
	}
	return fresh
}

// SetLatest takes the latest values of all keys. They arrive at once, and the window does not grow afterwards.
func (s *Session) SetLatest(b *records.Batch) {
	s.Window = Window{Records: b.Records, To: records.Place{}, Begins: true}
	s.Progress = b.Progress
	s.Found = int64(len(b.Records)) + b.Missed
	if b.Missed > 0 {
		const text = "These are the newest %s of %s keys."
		s.Note = fmt.Sprintf(text, human.Count(int64(len(b.Records))), human.Count(s.Found)) +
			ui.Keyed(" Press {/} to search all of them, or {w} to save them.")
	}
}
