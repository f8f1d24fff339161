package failover

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
)

func TestAnElectionIsNoStepOfAPausedFollower(t *testing.T) {
	start := time.Unix(1000, 0)
	events := []admin.Event{{At: start.Add(time.Second), Kind: admin.KindLeader, Subject: "orders/1", Old: "broker-3", New: "broker-1"}}
	for verb, want := range map[cluster.Verb]int{cluster.PauseReplication: 1, cluster.Kill: 2} {
		c := recovery.Clock{Broker: 3, Fault: admin.Event{At: start, Kind: admin.KindFault, Subject: "broker-3", New: string(verb)}}
		if got := new(Story).Next(recovery.Tell([]recovery.Clock{c}, outage.History{}, nil, start), events).Steps(); len(got) != want {
			t.Errorf("%s: got %+v, want %d steps", verb, got, want)
		}
	}
}
