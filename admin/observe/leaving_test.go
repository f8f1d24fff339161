package observe

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/watch"
	"kdrill/internal/layout"
)

// watchedWorld has the topic orders, whose only partition is in sync on three brokers.
func watchedWorld(now time.Time, updates ...watch.Update) *world {
	w := newWorld(kclient.Config{})
	w.zookeeper.states = map[string][]readState{}
	start := []watch.Update{watch.Online{}, watch.Topics{Names: []string{"orders"}}, assignedTo(nil, 1, 2, 3), ledBy(1, 0, 1, 2, 3)}
	for _, u := range slices.Concat(start, []watch.Update{watch.Synced{}}, updates) {
		w.applyWatch(u, now)
	}
	return w
}

func assignedTo(removing []int32, replicas ...int32) watch.Assignment {
	a := layout.NewTopicAssignment("", [][]int32{replicas})
	if removing != nil {
		a.Removing["0"] = removing
	}
	return watch.Assignment{Topic: "orders", TopicAssignment: a}
}

func ledBy(leader, version int32, isr ...int32) watch.State {
	return watch.State{Topic: "orders", Version: version, PartitionState: layout.PartitionState{Leader: leader, ISR: isr}}
}

// The controller shrinks the ISR before it writes the final assignment.
func TestAReplicaThatAMoveRemovesIsNotOutOfSync(t *testing.T) {
	now := time.Now()
	for _, tt := range []struct {
		removing, isr []int32
		want          string
	}{
		{[]int32{3}, []int32{1, 2}, "broker-3 is no longer a replica"},
		{[]int32{3}, []int32{1, 3}, "broker-2 is out of sync"},
		{[]int32{3}, []int32{1}, "broker-2, broker-3 are out of sync"},
		{nil, []int32{1, 2}, "broker-3 is out of sync"},
	} {
		w := watchedWorld(now, assignedTo(tt.removing, 1, 2, 3))
		before := w.snapshot(now)
		w.applyWatch(ledBy(1, 1, tt.isr...), now)
		events := diff.Between(before, w.snapshot(now))
		if len(events) != 1 || events[0].Words().Note != tt.want {
			t.Errorf("removing %v, with the ISR %v: %+v, want %q", tt.removing, tt.isr, events, tt.want)
		}
	}
}

// The znodes of a topic stay while a broker with a replica is down, but the brokers no longer list it.
func TestATopicThatIsMarkedForDeletionIsGone(t *testing.T) {
	now := time.Now()
	marked := watch.Deletions{Names: []string{"orders"}}
	for name, tt := range map[string]struct {
		updates []watch.Update
		topics  int
	}{
		"it is marked":                {[]watch.Update{marked, ledBy(-1, 1, 3), assignedTo(nil, 1, 2, 3)}, 0},
		"a move delays the deletion":  {[]watch.Update{assignedTo([]int32{3}, 1, 2, 3), marked}, 1},
		"that move has ended":         {[]watch.Update{assignedTo([]int32{3}, 1, 2, 3), marked, assignedTo(nil, 1, 2)}, 0},
		"its name is used once again": {[]watch.Update{marked, watch.Deletions{}, assignedTo(nil, 1), ledBy(1, 0, 1)}, 1},
	} {
		if s := watchedWorld(now, tt.updates...).snapshot(now); len(s.Topics) != tt.topics || s.Sum.Offline > 0 {
			t.Errorf("%s: %d topics, with %d offline partitions", name, len(s.Topics), s.Sum.Offline)
		}
	}
}

func TestAGroupWithoutLagIsLookedUpWhileItsMembersChange(t *testing.T) {
	now := time.Now()
	left := admin.GroupHistory{Rebalances: []admin.Rebalance{{At: now, Left: []string{"worker-1"}}}}
	members := []admin.Member{{ID: "worker-0"}}
	s := &admin.Snapshot{At: now, Groups: []admin.Group{
		{ID: "calm", At: now, State: "Stable", Members: members},
		{ID: "left", At: now, State: "Stable", Members: members, History: left},
		{ID: "rebalancing", At: now, State: "PreparingRebalance", Members: members},
	}}
	plan := &lookbackPlan{cluster: s, isSingleReading: true}
	plan.addSuspects(true)
	if len(plan.suspects) != 2 || slices.Contains(plan.suspects, &s.Groups[0]) {
		t.Errorf("the plan has %+v", plan.suspects)
	}
}

func TestASurveyWithGapsIsRepeatedAfterABrokerHasReturned(t *testing.T) {
	now := time.Now()
	gaps := []admin.SurveyGap{{Kind: admin.Failing, Subject: "orders-dlq", Reason: "a leader did not answer"}}
	for since, want := range map[time.Duration]bool{-time.Minute: false, time.Second: true} {
		broker := admin.Broker{History: admin.BrokerHistory{AnswersSince: now.Add(since)}}
		s := &admin.Snapshot{Brokers: []admin.Broker{broker}, Survey: admin.Survey{At: now, Gaps: gaps}}
		if mayCloseGaps(s) != want {
			t.Errorf("the broker answers since %s after the survey: want %t", since, want)
		}
	}
}
