// Package session reads the records of a tail's screen.
//
// A [Session] turns the wish for older or newer records into the request for a tail, and adds the batches of that tail to its [Window].
// Another start, filter or [Source] needs another session: see [Session.Next]. The package knows nothing of rows, cursors or frames.
//
// Everything runs on the root model's goroutine.
package session

import (
	"fmt"

	"kdrill/admin/records"
	"kdrill/tui/contract"
)

// Session is one reading of a source, from one start and with one filter. Its tails come and go as the user scrolls.
type Session struct {
	Source
	*History

	Start  records.Start
	Filter string // of the records in the window

	Stream     Stream
	HasStarted bool // a tail was requested
	Follows    bool // the last tail continues with new records
	KeepsRows  bool // the window stays until the tail has read the existing records again
	continues  bool // the tail began at the end of the window

	Window         Window
	Progress       records.Progress
	SearchedBefore int64           // offsets that earlier tails have searched
	Found          int64           // matching records
	counted        map[int32]span  // offsets already included in Found
	Skipped        records.Skipped // by a search without a match
	HasSample      bool            // older dead letters were read to count their causes

	Note    string // why the window is not what the user has asked for
	Problem string // why reading ended
}

// History is what is known about the logs of a topic. It does not depend on a start or a filter, so each session passes it to the next.
type History struct {
	Epochs       records.Epochs // of the last batch
	Lost         Lost
	Transactions Transactions
}

// Stream is the direction of a tail.
type Stream int

// The directions of a tail.
const (
	Still Stream = iota // no tail runs
	Newer               // forwards from the end of the window
	Older               // backwards from its beginning
)

// Pageful is how many records are read at an end of the window.
const Pageful = 1000

// LastOnes returns the start of the last n records.
func LastOnes(n int) records.Start { return records.Start{Kind: records.StartLast, Last: n} }

// New returns the first session of a screen. It has not requested a tail yet.
func New(source Source, start records.Start) *Session {
	return &Session{Source: source, History: &History{}, Start: start}
}

// Next returns the session that replaces this one. It takes over the history, and nothing else.
func (s *Session) Next(source Source, start records.Start, filter string) *Session {
	// A lost record that matched ".n > 5" need not match ".n > 7", and no broker can be asked for it again.
	if filter != s.Filter {
		s.Lost.found = nil
	}
	return &Session{Source: source, History: s.History, Start: start, Filter: filter}
}

// IsUnfinished reports whether a part of the topic has not been searched yet.
func (s *Session) IsUnfinished() bool { return s.Filter != "" && !s.Progress.Live }

// IsSearching reports whether a search is running.
func (s *Session) IsSearching() bool {
	return s.Filter != "" && s.Stream != Still && !s.Progress.Live
}

// Narrowed returns the filter of the session with one more condition.
func (s *Session) Narrowed(condition string) string {
	if s.Filter == "" || s.Filter == condition {
		return condition
	}
	return s.Filter + " && " + condition
}

// SearchedScope returns the topics or the partition, with the filter and the range.
func (s *Session) SearchedScope() contract.Scope {
	scope := s.Scope
	scope.Filter = s.Filter
	if len(s.Partitions) == 1 {
		scope.Topics = []string{fmt.Sprintf("%s/%d", s.Topic, s.Partitions[0])}
	} else if s.Topic != "" {
		scope.Topics = []string{s.Topic}
	}
	return scope
}
