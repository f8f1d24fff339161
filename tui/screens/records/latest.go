package records

import (
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) toggleLatest() []ui.Request {
	source := s.session.Source
	if source.Latest = !source.Latest; source.Latest {
		return s.restartOn(source, records.Start{Kind: records.StartBeginning})
	}
	return s.restartOn(source, session.LastOnes(100))
}

// addLatest takes the latest values of all keys. Their tail ends with its first batch.
func (s *Screen) addLatest(b contract.Batch) {
	s.session.End(b.Err)
	if b.Ended {
		return
	}
	s.session.SetLatest(&b.Batch)
	s.measure(b.Records, false)
	s.list.show(s.session, &s.filter)
	s.list.selectChosenKey()
	s.recount(false)
	s.explainMiss()
}

// updateLatest reads the latest values again after the user has changed the topic. A failed change may have written records, too.
func (s *Screen) updateLatest(done contract.Done) []ui.Request {
	if !s.session.Latest || !s.list.isChangedBy(done, s.session) {
		return nil
	}
	if s.hidden {
		s.session.Window.To = nil // see [Screen.Enter]
		return nil
	}
	return s.readLatestAgain()
}

func (s *Screen) readLatestAgain() []ui.Request {
	if r := s.list.selected(); r != nil {
		s.list.chosenKey = r.Key
	}
	return s.restart(s.session.Start)
}

// isChangedBy reports whether an action has changed a topic of the list.
func (l *list) isChangedBy(done contract.Done, ses *session.Session) bool {
	topics := append([]string{ses.Topic}, ses.Scope.Topics...)
	if ses.ReadsAllTopics() {
		for _, r := range l.rows {
			topics = append(topics, r.Topic)
		}
	}
	return slices.ContainsFunc(topics, func(topic string) bool { return changesRecords(done, topic) })
}

func changesRecords(done contract.Done, topic string) bool {
	switch o := done.Action.(type) {
	case operate.Produce:
		return o.Topic == topic
	case operate.CopyRecords:
		return o.To == topic || o.To == "" // each record may name its target
	case operate.TruncateTopics:
		return slices.Contains(o.Topics, topic)
	case operate.DeleteTopics:
		return slices.Contains(o.Topics, topic)
	}
	return false
}
