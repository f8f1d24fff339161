package recovery

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/background"
)

// analyse runs code that measures faults. If it panics, the open faults end without times, because their spans may be incomplete. The
// next fault is measured as usual.
func (t *Tracker) analyse(analysis func()) {
	if background.Contain("the measurement of a fault", analysis) == nil {
		return
	}
	for _, open := range t.ledger.faults.open() {
		t.supervisor.Record(t.ledger.abandon(open, t.now(), "a bug in kdrill stopped the measurement"))
	}

	broken := t.ledger
	t.ledger = Ledger{}
	_ = background.Contain("the record of a fault", func() { // the bug may lie in composing it
		broken.endFailure(t.now())
		t.ledger.ended = broken.ended
	})
}

// recordBugs puts the contained panics of the supervisor into its log and on the timeline.
func (t *Tracker) recordBugs(all []*background.Panic) {
	for _, p := range all {
		t.log.Error("contained a panic", "err", p)
		t.supervisor.Record(admin.Event{At: time.Now(), Subject: cluster.SupervisorName, Detail: admin.ReachChanged{Text: p.Error()}})
	}
}
