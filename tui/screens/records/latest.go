package records

import (
	"fmt"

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
	s.recount(false)
	s.explainMiss()
}
