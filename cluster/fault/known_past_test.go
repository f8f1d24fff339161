package fault

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

func TestUnknownPartitionsPermitNoBrokerToReturnBeforeOneThatMayBeAhead(t *testing.T) {
	t.Parallel()
	const never, together, later = 0, 100 * time.Millisecond, time.Minute
	ended := time.Now().Add(-time.Minute)
	first, both := []string{"broker-1"}, []string{"broker-1", "broker-2"}
	for story, c := range map[string]struct {
		attached *cluster.Attached
		gap      time.Duration // between the ends of broker-1 and broker-2
		recorded time.Duration // before the end of broker-2
		nodes    []string
		asks     bool
	}{
		"the broker that ended first":    {nil, later, never, first, true},
		"the broker that ended last":     {nil, later, never, []string{"broker-2"}, false},
		"one of two that ended together": {nil, together, never, first, false},
		"all, by their names":            {nil, together, never, both, false},
		"all, which ended together":      {nil, together, never, nil, false},
		"all, though one ended early":    {nil, later, never, nil, true},
		"a recorded one":                 {nil, later, time.Hour, first, false},
		"one on another host":            {&cluster.Attached{}, together, never, first, true},
		"all on other hosts":             {&cluster.Attached{}, together, never, nil, false},
		"one that was recorded long ago": {&cluster.Attached{}, together, time.Hour, first, true},
		"one that was recorded just now": {&cluster.Attached{}, together, time.Second, first, false},
	} {
		status := cluster.Status{Directory: t.TempDir(), Mode: cluster.ZooKeeper, Attached: c.attached}
		for i, since := range []time.Time{ended.Add(-c.gap), ended} {
			status.Nodes = append(status.Nodes, cluster.NodeStatus{
				Name: both[i], ID: i + 1, Role: cluster.Broker, State: cluster.Stopped, Since: since, Session: 2 * time.Second,
			})
		}
		if at := ended.Add(-c.recorded); c.recorded != never {
			record(t, status.Directory, &admin.Snapshot{At: at, TopicsAt: at})
		}

		if harm := PlanStarts(t.Context(), status, c.nodes...).Harm(); (harm != "") != c.asks {
			t.Errorf("%s: got %q", story, harm)
		}
		keepsUnknownCopy := c.recorded == never && len(c.nodes) == 1
		if harm := HarmOfEmptyDisk(t.Context(), status, c.nodes); (harm != "") != keepsUnknownCopy {
			t.Errorf("%s, with an empty disk: got %q", story, harm)
		}
	}
}

func record(t *testing.T, dir string, s *admin.Snapshot) {
	t.Helper()
	w := recording.NewWriter(filepath.Join(dir, recording.Folder))
	defer w.Close()
	if err := w.Add(recording.Moment{Snapshot: s}); err != nil {
		t.Fatal(err)
	}
}

func TestAReplicaThatWasElectedAfterItsDeathDoesNotCountAsComplete(t *testing.T) {
	killed := time.Now().Add(-time.Minute)
	reading := func(at time.Time, leader int32, isr ...int32) *admin.Snapshot {
		p := admin.Partition{Leader: leader, Replicas: []int32{2, 1}, ISR: isr}
		twin := &admin.Topic{Name: "twin", AllowsUnclean: true, Partitions: []admin.Partition{p}}
		return &admin.Snapshot{At: at, TopicsAt: at, Topics: []*admin.Topic{twin}}
	}
	dir := t.TempDir()
	record(t, dir, reading(killed.Add(-time.Second), 2, 2))

	for _, c := range []struct {
		story string
		exit  string        // of the former leader
		later time.Duration // when the stale replica was killed
		want  int32
	}{
		{"it died before the controller could notice the leader's death", "signal 9", 200 * time.Millisecond, 2},
		{"it lived long enough to lead", "signal 9", 5 * time.Second, 1},
		{"the leader handed over at once", "status 0", 200 * time.Millisecond, 1},
	} {
		broker := func(id int, since time.Time, exit string) cluster.NodeStatus {
			name := admin.NodeName(int32(id))
			return cluster.NodeStatus{
				Name: name, ID: id, Role: cluster.Broker, State: cluster.Stopped, Since: since, Exit: exit,
				Session: 2 * time.Second,
			}
		}
		status := &cluster.Status{Directory: dir}
		status.Nodes = []cluster.NodeStatus{broker(1, killed.Add(c.later), "signal 9"), broker(2, killed, c.exit)}

		s := WithKnownPast(status, reading(time.Now(), -1, 1))

		twin := s.Topics[0]
		if got := s.SuccessionOf(twin, &twin.Partitions[0]).Complete; !slices.Equal(got, []int32{c.want}) {
			t.Errorf("%s: the complete replicas are %v, want %d", c.story, got, c.want)
		}
	}
}

// The recording still lists broker-1 in the ISR, but only broker-2 has the last record.
func TestARecordingThatLacksTheLastElectionPermitsNoStaleLeader(t *testing.T) {
	killed := time.Now()
	for gap, isLoss := range map[time.Duration]bool{2 * time.Second: true, 100 * time.Millisecond: false} {
		status := &cluster.Status{Directory: t.TempDir(), Nodes: []cluster.NodeStatus{
			{Name: "broker-1", ID: 1, Role: cluster.Broker, State: cluster.Paused, Since: killed.Add(-gap), Session: 2 * time.Second},
			{Name: "broker-2", ID: 2, Role: cluster.Broker, State: cluster.Exited, Since: killed, Session: 2 * time.Second},
		}}
		d := listDisks(status)
		d.byBroker[1], d.byBroker[2] = disk{node: status.Nodes[0]}, disk{node: status.Nodes[1]}
		topic := &admin.Topic{Name: "t", Partitions: []admin.Partition{{Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, End: 5}}}
		all := map[int32]logs.Stored{1: {Log: logs.UpTo(logs.Position{Offset: 5})}, 2: {Log: logs.UpTo(logs.Position{Offset: 6})}}

		d.addCommitted(&admin.Snapshot{TopicsAt: killed}, topic, &topic.Partitions[0], all)

		if got := all[1].HasLost(all[2]); got != isLoss {
			t.Errorf("broker-1 left %s before broker-2: it counts as incomplete: %t, want %t", gap, got, isLoss)
		}
	}
}

// broker-1 has led in epoch 1, and its log ends at offset 10. broker-2 has 30 committed records of epoch 0.
func TestOnlyAnUncleanElectionExplainsALeaderWithoutCommittedRecords(t *testing.T) {
	killed := time.Now()
	stopped := killed.Add(-time.Minute)
	for story, c := range map[string]struct {
		isr        []int32 // when broker-2 stopped
		end        int64   // that was recorded under broker-1
		other      cluster.State
		isRestored bool
	}{
		"it was in sync":                     {[]int32{1, 2}, 30, cluster.Stopped, true},
		"the recording lacks the last end":   {[]int32{1, 2}, 10, cluster.Stopped, true},
		"the other one has returned":         {[]int32{2}, 10, cluster.Serving, true},
		"it caught up after the other's end": {[]int32{2}, 30, cluster.Stopped, true},
		"it won an unclean election":         {[]int32{2}, 10, cluster.Stopped, false},
	} {
		reading := func(p admin.Partition) *admin.Snapshot {
			p.Replicas = []int32{1, 2}
			return &admin.Snapshot{Topics: []*admin.Topic{{Name: "t", Partitions: []admin.Partition{p}}}}
		}
		d := listDisks(&cluster.Status{})
		d.byBroker[1] = disk{node: cluster.NodeStatus{State: cluster.Exited, Since: killed}}
		d.byBroker[2] = disk{node: cluster.NodeStatus{State: c.other, Since: stopped}}
		d.recorded[stopped] = reading(admin.Partition{Leader: c.isr[0], ISR: c.isr})
		d.recorded[killed] = reading(admin.Partition{Leader: 1, LeaderEpoch: 1, ISR: []int32{1}, End: c.end})
		all := map[int32]logs.Stored{}
		for id, end := range map[int32]int64{1: 10, 2: 30} {
			all[id] = logs.Stored{Log: logs.Log{End: end, Epochs: []logs.EpochStart{{}}}, Committed: end}
		}

		topic := reading(admin.Partition{Leader: -1, ISR: []int32{1}}).Topics[0]
		d.addLedEpochs(topic, &topic.Partitions[0], all)

		if hasLost, erases := all[1].HasLost(all[2]), all[1].Erases(all[2]); hasLost != c.isRestored || erases == c.isRestored {
			t.Errorf("%s: broker-1 has lost records: %t, and has superseded them: %t", story, hasLost, erases)
		}
	}
}
