package findings

import (
	"testing"

	"kdrill/admin"
)

func TestFindingsOfTopicsFollowTheStates(t *testing.T) {
	for name, tt := range map[string]struct {
		killed           int32
		lacksQuorum      bool
		offline, refused string
	}{
		"a dead leader":                    {killed: 1, offline: "1 partition waits for a new leader"},
		"a dead leader without a quorum":   {killed: 1, lacksQuorum: true, offline: "1 partition has no leader"},
		"a dead follower":                  {killed: 2},
		"a dead follower without a quorum": {killed: 2, lacksQuorum: true, refused: "1 partition waits for a follower's ack"},
	} {
		s := with(clusterOf("", "", ""), "orders", 1, 3, 2, 3)
		s.ZooKeeperSuspected = tt.lacksQuorum
		got := map[admin.FindingKind]string{}
		for _, f := range Judge(s.Without(admin.Missing{ID: tt.killed, Broker: true}), admin.Judgement{}).Findings {
			got[f.Kind] = f.Summary
		}
		if got[admin.Offline] != tt.offline || got[admin.Refused] != tt.refused {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestAPausedFollowerStaysAFindingOutsideTheISR(t *testing.T) {
	for _, isr := range [][]int32{{1, 2, 3}, {1, 3}} {
		s := with(clusterOf("", "", ""), "orders", 1, 3, 2, 3)
		s.Topics[0].Partitions[0].ISR = isr
		pause := admin.Missing{ID: 2, Broker: true, IsNotFetching: true, Partition: admin.TopicPartition{Topic: "orders"}}
		got := map[string]string{}
		for _, f := range Judge(s.Without(pause), admin.Judgement{}).Findings {
			if f.Kind == admin.Slow {
				got[f.Subject] = f.Summary
			}
		}
		if got["broker-2"] != "paused as a follower of orders/0" {
			t.Errorf("ISR %v: got %q, want the pause of broker-2", isr, got)
		}
	}
}
