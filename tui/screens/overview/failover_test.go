package overview

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/testkit/uitest"
)

func TestAnElectionIsOfferedOnlyIfItWouldMoveALeader(t *testing.T) {
	for preferred, want := range map[int32]bool{2: true, 3: false} {
		d := uitest.Healthy()
		orders := uitest.Topic("orders", 1, 3, false)
		orders.Partitions[0].Replicas = []int32{preferred, 5 - preferred, 1}
		orders.Partitions[0].Leader = 3
		d.Snapshot.Topics = []*admin.Topic{orders}
		d.SetSnapshot(d.Snapshot)
		kill := uitest.Killed()
		kill.Undone, kill.Returned, kill.End.At = 3*time.Second, 3*time.Second, kill.Event.At.Add(4*time.Second)
		uitest.Hurt(&d, kill)
		d.Events = uitest.Fault() // orders/0 moves from broker-2 to broker-3

		screen := draw(watched(d), 160, 45)
		if !strings.Contains(screen, "Writes work.") || strings.Contains(screen, "leaders back") != want {
			t.Errorf("broker-%d is preferred, so the offer must be %v:\n%s", preferred, want, screen)
		}
	}
}
