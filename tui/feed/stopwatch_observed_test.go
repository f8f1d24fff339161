package feed

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/testkit/uitest"
)

func TestALaterMoveDoesNotContinueAnObservedRecovery(t *testing.T) {
	after := func(seconds int) time.Time { return uitest.Now.Add(time.Duration(seconds) * time.Second) }
	var w stopwatch
	for _, step := range []struct {
		name              string
		fault, over, want int
	}{{"the recovery", 0, 50, 50}, {"a late event", 0, 52, 52}, {"a move", 0, 160, 52}, {"the next fault", 200, 230, 230}} {
		w.observe([]recovery.Clock{{Fault: admin.Event{At: after(step.fault)}, OverAt: after(step.over)}}, after(step.over))
		if got := w.clocks[0].OverAt; !got.Equal(after(step.want)) {
			t.Errorf("after %s, the fault has ended at %s", step.name, got)
		}
	}
}
