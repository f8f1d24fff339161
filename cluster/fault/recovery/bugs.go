package recovery

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/background"
)

// analyse runs code that times faults. If it panics, the open faults end without times, because their clocks have missed something.
// The next fault gets a clock as usual.
func (t *Tracker) analyse(analysis func()) {
	if background.Contain("the clock of a fault", analysis) == nil {
		return
	}
	const why = "not measured: a bug in kdrill stopped its clock"
	for _, c := range t.ledger.clocks {
		if c.Open() {
			t.supervisor.Record(cluster.Event(c.closingEvent(time.Now(), why)))
			c.abandon(time.Now(), why)
		}
	}

	broken := t.ledger
	t.ledger = Ledger{}
	_ = background.Contain("the record of a fault", func() { // the bug may lie in telling it
		broken.endStory()
		t.ledger.ended = broken.ended
	})
}

// recordBugs puts the contained panics of the supervisor into its log and on the timeline.
func (t *Tracker) recordBugs(all []*background.Panic) {
	for _, p := range all {
		t.log.Error("contained a panic", "err", p)
		t.supervisor.Record(cluster.Event{At: time.Now(), Kind: admin.KindObserver, Subject: cluster.SupervisorName, Note: p.Error()})
	}
}
