package records

import (
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// readNewTopic forgets all records of a topic that was deleted and created again, and reads the new one.
func (s *Screen) readNewTopic() []ui.Request {
	requests := append(s.transactions.stop(), contract.Untail{Name: s.stripName()})
	s.transactions, s.lost, s.shape, s.strip = transactions{}, lost{}, shape{}, strip{}
	s.cells, s.field = nil, 0
	s.arrivals.reached = nil
	s.interrupted = operate.CopyRecords{}
	s.Unmark()

	requests = append(requests, s.restart(lastOnes(100))...)
	s.startNote = s.topic + " was deleted and created again."
	return requests
}

// dropDeleted removes the records before the first offsets of the topic, as after a truncation.
func (s *Screen) dropDeleted(starts records.Place) {
	isDeleted := func(r records.Record) bool { return r.Offset < starts[r.Partition] }
	if slices.ContainsFunc(s.window.records, isDeleted) {
		s.drop(isDeleted)
	}
}

// drop removes records from the window.
func (s *Screen) drop(isGone func(records.Record) bool) {
	if r := s.selected(); r != nil && !s.isLost(r) && isGone(*r) {
		s.open = false // another record would take its place
	}
	before := len(s.window.records)
	s.window.records = slices.DeleteFunc(slices.Clone(s.window.records), isGone)
	s.found -= int64(before - len(s.window.records))
	s.show()
	s.recount(false)
}
