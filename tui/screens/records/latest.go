package records

import (
	"bytes"
	"fmt"
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) toggleLatest() []ui.Request {
	if s.latest = !s.latest; s.latest {
		return s.restart(records.Start{Kind: records.StartBeginning})
	}
	return s.restart(lastOnes(100))
}

// addLatest takes the latest values of all keys. They arrive at once, and the window does not grow afterwards.
func (s *Screen) addLatest(b contract.Batch) {
	s.stream = still
	if b.Err != nil {
		s.problem = b.Err.Error()
	}
	if b.Ended {
		return
	}
	s.window = window{records: b.Records, to: records.Place{}, begins: true}
	s.progress = b.Progress
	s.found = int64(len(b.Records)) + b.Missed
	if b.Missed > 0 {
		const text = "These are the newest %s of %s keys."
		s.startNote = fmt.Sprintf(text, human.Count(int64(len(b.Records))), human.Count(s.found)) +
			ui.Keyed(" Press {/} to search all of them, or {w} to save them.")
	}
	s.measure(b.Records, false)
	s.show()
	hasChosenKey := func(r *records.Record) bool { return s.chosenKey != nil && bytes.Equal(r.Key, s.chosenKey) }
	if i := slices.IndexFunc(s.rows, hasChosenKey); i >= 0 {
		s.chosen = identify(s.rows[i])
	}
	s.chosenKey = nil
	s.recount(false)
	s.explainMiss()
}

// updateLatest reads the latest values again after the user has changed the topic. A failed change may have written records, too.
func (s *Screen) updateLatest(done contract.Done) []ui.Request {
	if !s.latest || !s.isChangedBy(done) {
		return nil
	}
	if s.hidden {
		s.window.to = nil // see [Screen.Enter]
		return nil
	}
	return s.readLatestAgain()
}

func (s *Screen) readLatestAgain() []ui.Request {
	if r := s.selected(); r != nil {
		s.chosenKey = r.Key
	}
	return s.restart(s.start)
}

// isChangedBy reports whether an action has changed a topic of the list.
func (s *Screen) isChangedBy(done contract.Done) bool {
	topics := append([]string{s.topic}, s.several.scope.Topics...)
	if s.readsAllTopics() {
		for _, r := range s.rows {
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
