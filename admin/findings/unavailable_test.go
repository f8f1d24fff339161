package findings

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestNoRestartIsAdvisedWhileZooKeeperIsSuspected(t *testing.T) {
	for _, isSuspected := range []bool{false, true} {
		s := with(clusterOf("", "", ""), "orders", 3, 3, 2, 3)
		s.Mode = admin.ModeZooKeeper
		s.Watching = true
		s.ZooKeeperSuspected = isSuspected
		s.Brokers[1].Error = "did not answer within 4 s"
		s.Brokers[1].History.FailingSince = noon.Add(-time.Minute)
		s.Survey.Oversized = []admin.OversizedReplica{{Broker: 3}}
		got := Judge(s, admin.Judgement{})
		if f := got.Find(admin.Unavailable, "ZooKeeper"); (f != nil && f.Urgent) != isSuspected {
			t.Errorf("suspected %v: %+v", isSuspected, got.Findings)
		}
		down := got.Find(admin.Down, "broker-2")
		for _, f := range []*admin.Finding{down, got.Find(admin.Uncompacted, "broker-3")} {
			if strings.Contains(f.Advice, "restart") == isSuspected {
				t.Errorf("suspected %v: %s", isSuspected, f.Advice)
			}
		}
		if (down.Remedy == "") != isSuspected {
			t.Errorf("suspected %v: the remedy is %q", isSuspected, down.Remedy)
		}
	}
}

func TestAnElectionIsNoLostMajority(t *testing.T) {
	for silence, want := range map[time.Duration]string{3 * time.Second: "", 15 * time.Second: "risk", time.Minute: "urgent"} {
		s := clusterOf("", "")
		s.Mode = admin.ModeKRaft
		s.Controller = -1
		s.LeaderlessSince = noon.Add(-silence)
		got := ""
		for _, f := range Judge(s, admin.Judgement{}).Findings {
			got += map[bool]string{true: "urgent", false: "risk"}[f.Urgent]
		}
		if got != want {
			t.Errorf("after %s: %q, want %q", silence, got, want)
		}
	}
}
