package records

import (
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// readNewTopic forgets all records of a topic that was deleted and created again, and reads the new one.
func (s *Screen) readNewTopic(epochs records.Epochs) []ui.Request {
	requests := append(s.session.Transactions.Stop(), contract.Untail{Name: stripName(s.session)})
	s.session.History = &session.History{Epochs: epochs}
	s.strip = strip{}
	s.list.table.ForgetShape()
	s.lanes.ForgetOffsets()
	s.deadLetters.interrupted = operate.CopyRecords{}
	s.Unmark()

	requests = append(requests, s.restart(session.LastOnes(100))...)
	s.session.Note = s.session.Topic + " was deleted and created again."
	return requests
}

// dropDeleted removes the records before the first offsets of the topic, as after a truncation.
func (s *Screen) dropDeleted(starts records.Place) {
	isDeleted := func(r records.Record) bool { return r.Offset < starts[r.Partition] }
	if slices.ContainsFunc(s.session.Window.Records, isDeleted) {
		s.drop(isDeleted)
	}
}

// drop removes records from the window.
func (s *Screen) drop(isGone func(records.Record) bool) {
	if r := s.list.selected(); r != nil && !s.session.Lost.Has(r) && isGone(*r) {
		s.detail.Close() // another record would take its place
	}
	s.session.Drop(isGone)
	s.list.show(s.session, &s.filter)
	s.recount(false)
}
