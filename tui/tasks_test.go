package tui

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/operate"
)

func TestAMoveThatHasNotArrivedIsReportedUnlessTheUserStoppedIt(t *testing.T) {
	for isStopped, want := range map[bool]string{false: "orders/0 is elsewhere", true: "No replicas are moving."} {
		m := New(Config{})
		m.tasks.move = move{followed: true, seen: true, throttled: true}
		if isStopped {
			if err := m.tasks.begin(operate.CancelMoves{}); err != nil {
				t.Fatal(err)
			}
		}
		m.update(movedMsg{err: fmt.Errorf("%w: orders/0 is elsewhere", ErrNotArrived), unthrottled: true})
		if !strings.Contains(m.notice.Text, want) || m.tasks.move.throttled {
			t.Errorf("%q with %+v, want %q", m.notice.Text, m.tasks.move, want)
		}
	}
}
