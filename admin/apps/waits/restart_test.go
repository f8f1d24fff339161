package waits

import (
	"slices"
	"testing"

	"kdrill/admin"
)

// Without a quorum, nothing replaces a dead broker. It starts again at 7 s, and its old session ends at 9 s.
func TestARestartBeforeTheFailover(t *testing.T) {
	const noLeader, deadFollower = "the cluster had no leader for the partition", "the leader waited until a failed follower left the ISR"
	var (
		named    = event(-60, admin.KindLeader, "orders/0", "broker-3", "broker-2")
		killed   = event(0, admin.KindExit, "broker-2", "", "")
		started  = event(7, admin.KindStarted, "broker-2", "", "")
		expired  = event(9, admin.KindSession, "broker-2", "", "")
		joined   = event(9, admin.KindJoined, "broker-2", "", "")
		answers  = admin.Event{At: at(9), Subject: "broker-2", Detail: admin.ReachChanged{AnswersAgain: true}}
		elected  = event(9.1, admin.KindLeader, "orders/0", "broker-2", "broker-1")
		left     = event(9.1, admin.KindISR, "orders/0", "2,1,3", "1,3")
		caughtUp = event(9.2, admin.KindISR, "orders/0", "1,3", "1,3,2")
		handover = event(20, admin.KindLeader, "orders/0", "broker-2", "broker-1")
	)
	for name, tt := range map[string]struct {
		seconds float64
		events  []admin.Event
		stayed  float64 // how long the partition was observed without a leader, if no election followed
		want    string
	}{
		"the leader registers first":  {9.2, []admin.Event{killed, started, expired, joined, elected, left, caughtUp}, 0, noLeader},
		"the leader is fenced unseen": {9.2, []admin.Event{killed, started, answers, elected}, 0, noLeader},
		"the leader stays":            {9.2, []admin.Event{named, killed, started, expired, joined}, 9, noLeader},
		"a follower":                  {9.2, []admin.Event{killed, started, expired, joined, left, caughtUp}, 0, deadFollower},
		"a later handover is no failover": {
			20,
			[]admin.Event{named, killed, started, expired, joined, handover},
			9,
			"for 9.0 s, " + noLeader + "; for 11.0 s, the reason is unknown",
		},
		"a start without a repair excuses nothing": {20, []admin.Event{named, killed, started}, 0, "the reason is unknown"},
	} {
		wait := Wait{Partition: orders, From: began, Seconds: tt.seconds}
		past := Past(slices.Values(tt.events))
		if tt.stayed > 0 {
			past = past.With(observed(admin.Leaderless, 0, tt.stayed, "broker-2"))
		}
		if got := past.Explain(wait).Because(); got != tt.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, tt.want)
		}
	}
}

func TestAReplicaThatAMoveRemovesHasNotFailed(t *testing.T) {
	for removed, want := range map[string]int{"": 1, "2": 0} {
		var all failures
		all.add(new(admin.EventJSON{
			At: at(1), Kind: admin.KindISR, Subject: "bills/0", Old: "1,2,3", New: "1,3", Removed: removed,
		}.Event()))
		if got := all.byPartition[admin.TopicPartition{Topic: "bills"}]; len(got) != want {
			t.Errorf("removed %q: got %d failures, want %d", removed, len(got), want)
		}
	}
}
