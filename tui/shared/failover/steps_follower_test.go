package failover

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestAnElectionIsNoStepOfAPausedFollower(t *testing.T) {
	election := admin.Event{At: atSecond(1), Subject: "orders/1", Detail: admin.LeaderChanged{From: 3, To: 1}}
	for verb, want := range map[cluster.Verb]int{cluster.PauseReplication: 1, cluster.Kill: 2} {
		if got := storyOf(faultAt(0, verb, "broker-3"), election).Steps(); len(got) != want {
			t.Errorf("%s: got %+v, want %d steps", verb, got, want)
		}
	}
}
