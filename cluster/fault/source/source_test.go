package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/testkit/three"
)

// The tests of package recovery play whole faults. These have the readings that its model of a cluster never gives.

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func after(seconds float64) time.Time {
	return start.Add(time.Duration(seconds*1000) * time.Millisecond)
}

// A step changes the cluster, and gives the sources its snapshot and its status. Only orders/0 exists, which broker-1 leads.
type step struct {
	at      float64
	changes []change
}

type change func(*admin.Snapshot, *cluster.Status)

func at(second float64, changes ...change) step { return step{second, changes} }

func node(broker int, state cluster.State, since float64) change {
	return func(_ *admin.Snapshot, status *cluster.Status) {
		n := &status.Nodes[2*(broker-1)]
		n.State, n.Since = state, after(since)
		n.Exit = map[cluster.State]string{cluster.Exited: "signal 9", cluster.Stopped: "status 0"}[state]
	}
}

func partition(changedAt float64, leader int32, isr ...int32) change {
	return func(s *admin.Snapshot, _ *cluster.Status) {
		p := &s.Topics[0].Partitions[0]
		p.Leader, p.ISR, p.ChangedAt = leader, isr, after(changedAt)
	}
}

func broker1(isRegistered bool, err string) change {
	return func(s *admin.Snapshot, _ *cluster.Status) {
		s.Brokers[0].Registered, s.Brokers[0].Error = isRegistered, err
	}
}

func traffic(perSecond float64, highWatermark int64) change {
	return func(s *admin.Snapshot, _ *cluster.Status) {
		s.Topics[0].Partitions[0].PerSecond, s.Topics[0].Partitions[0].End = perSecond, highWatermark
	}
}

// compared shows that broker-2 has the first ten records.
func compared(leaderEnd int64) change {
	return func(s *admin.Snapshot, _ *cluster.Status) {
		f := admin.FollowerEnd{Broker: 2, End: 10, WasInISR: true}
		if leaderEnd > f.End {
			f.BehindSince = s.At
		}
		c := admin.ReplicaComparison{At: s.At, Leader: 1, LeaderEnd: leaderEnd, Followers: []admin.FollowerEnd{f}}
		c.Topic = "orders"
		s.Comparisons = admin.ReplicaComparisons{c}
	}
}

func pauseFollower(_ *admin.Snapshot, status *cluster.Status) {
	status.Nodes[2].PausedFollowers = []cluster.ReplicationPause{{Since: start}}
}

func resumeFollower(_ *admin.Snapshot, status *cluster.Status) { status.Nodes[2].PausedFollowers = nil }
func kraft(s *admin.Snapshot, _ *cluster.Status)               { s.Mode = admin.ModeKRaft }
func deleteTopic(s *admin.Snapshot, _ *cluster.Status)         { s.Topics = nil }

func play(steps []step) *All {
	var sources All
	status, s := three.Cluster(start)
	s.Watching, s.Topics[0].Partitions = true, s.Topics[0].Partitions[:1]
	for _, step := range append([]step{at(-0.5)}, steps...) {
		orders := *s.Topics[0]
		orders.Partitions = slices.Clone(orders.Partitions)
		s.At, s.Topics = after(step.at), []*admin.Topic{&orders}
		s.Brokers, status.Nodes = slices.Clone(s.Brokers), slices.Clone(status.Nodes)
		for _, change := range step.changes {
			change(&s, &status)
		}
		sources.AddSnapshot(new(s), new(status))
	}
	return &sources
}

func describe(spans failure.Spans) string {
	var all []string
	for _, s := range spans {
		text := fmt.Sprintf("%s %v..", s.State, s.Begin().Sub(start).Seconds())
		if !s.IsOpen() {
			text += fmt.Sprint(s.To.Moment().Sub(start).Seconds())
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func TestWhenAPartitionFails(t *testing.T) {
	const refuses, failover = "refuses connections", "waits_for_election 0..2.1"
	killed, gone, elected := node(1, cluster.Exited, 0), broker1(false, refuses), partition(2.1, 2, 2, 3)
	registered := func(s *admin.Snapshot, _ *cluster.Status) { s.Brokers[0].RegisteredAt = after(8.9) }
	for name, test := range map[string]struct {
		steps []step
		want  string
	}{
		"no snapshot until the election": {[]step{at(3, killed, gone, elected)}, failover},
		"the status comes after the election": {
			[]step{at(0.5, broker1(true, refuses)), at(2.5, gone, elected), at(3, killed)}, failover,
		},
		"it has handed over its partitions": {[]step{at(3, node(1, cluster.Stopped, 2.2), gone, elected)}, ""},
		"it was killed after it had left":   {[]step{at(2.5, gone, elected), at(4, node(1, cluster.Exited, 2.6))}, ""},
		"its old registration remains": {
			[]step{at(0.1, killed, broker1(true, refuses)), at(1.1, node(1, cluster.Starting, 1)), at(2.2, gone, elected)}, failover,
		},
		"it is elected before it accepts clients": {[]step{
			at(0.1, kraft, killed), at(2.2, gone, partition(2.1, -1, 1)),
			at(9, node(1, cluster.Starting, 5), broker1(true, refuses), registered, partition(8.9, 1, 1, 2, 3)),
			at(10.5, node(1, cluster.Serving, 10.4), broker1(true, "")),
		}, "waits_for_election 0..2.1, no_leader 2.1..10.5"},
		"a late snapshot shows more than a resumption": {[]step{
			at(0, node(2, cluster.Paused, 0), partition(0, 1, 1)), at(22, node(2, cluster.Serving, 20), partition(21, 1, 1, 2)),
		}, "too_few_in_sync 0..21"},
		"its topic is deleted": {[]step{at(0.1, killed), at(1, deleteTopic)}, "waits_for_election 0..1"},

		"writes have ceased before a pause": {
			[]step{at(0.1, traffic(50, 10), pauseFollower), at(0.3, compared(10)), at(1, compared(10)), at(1.7, compared(10))}, "",
		},
		"a pause ends before a comparison": {
			[]step{at(0.1, traffic(50, 10), pauseFollower), at(0.6, resumeFollower)}, "waits_for_follower 0..0.6",
		},
		"the last record is unconfirmed": {
			[]step{at(0.1, traffic(0, 9), pauseFollower), at(2.5, compared(10)), at(3.6, partition(3.5, 1, 1, 3))},
			"waits_for_follower 0..3.5",
		},
		"the high watermark was outdated": {
			[]step{at(0.1, traffic(0, 9), pauseFollower), at(1.2, compared(10)), at(1.6, traffic(0, 10)), at(2.8, compared(10))}, "",
		},
		"the high watermark rises before the ISR shrinks": {[]step{
			at(0.1, traffic(10, 9), pauseFollower), at(1.2, compared(10)), at(2.8, compared(10)), at(3.2, traffic(10, 10)),
		}, "waits_for_follower 0..3.2"},
		"a slow writer": {
			[]step{at(0.1, traffic(0.5, 10), pauseFollower), at(1.5, compared(10)), at(2.5, compared(11))}, "waits_for_follower 2.5..",
		},
		"a new leader waits for the paused follower, too": {[]step{
			at(0.1, traffic(50, 10), pauseFollower), at(0.7, compared(40)), at(2.1, partition(2, 3, 1, 2, 3)), at(2.6),
			at(6.1, partition(6, 3, 1, 3)),
		}, "waits_for_follower 0..6"},
	} {
		if got := describe(play(test.steps).Spans().In(failure.Failing...)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestWhichElectionsMayLoseRecords(t *testing.T) {
	blocked := func(s *admin.Snapshot, _ *cluster.Status) {
		s.Comparisons[0].Standstill = admin.Standstill{From: start, To: s.At}
	}
	uncompared := func(s *admin.Snapshot, _ *cluster.Status) { s.Comparisons = nil }
	nextEpoch := func(s *admin.Snapshot, _ *cluster.Status) { s.Topics[0].Partitions[0].LeaderEpoch++ }
	for name, test := range map[string]struct {
		before step
		next   int32
		want   string
	}{
		"an ordinary failover":        {at(1), 2, ""},
		"between a write and a fetch": {at(1, compared(11)), 2, ""},
		"the next leader was behind":  {at(1, compared(24), blocked), 2, "of broker-1"},
		"another one takes over":      {at(1, compared(24), blocked), 3, ""},
		"an unclean election":         {at(1, partition(1, 1, 1)), 2, "of orders/0 by broker-2"},
	} {
		sources := play([]step{
			test.before, at(2, uncompared, broker1(true, "refuses connections")),
			at(6, broker1(false, "refuses connections"), partition(6, test.next, test.next), nextEpoch),
		})
		got := ""
		for _, l := range sources.Losses() {
			got += strings.TrimSuffix("of "+l.Leader+l.Partition+" by "+l.UncleanLeader, " by ")
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// A returning broker drops what it had never committed, joins the ISR, and is elected as the preferred leader, all between two readings.
func TestACleanElectionBetweenTwoReadingsLosesNothing(t *testing.T) {
	nextEpoch := func(s *admin.Snapshot, _ *cluster.Status) { s.Topics[0].Partitions[0].LeaderEpoch++ }
	for name, isr := range map[string][]int32{"the former leader stays in sync": {1, 2}, "the former leader has stopped": {2}} {
		sources := play([]step{at(1, partition(1, 1, 1)), at(2, partition(2, 2, isr...), nextEpoch)})
		cut := admin.Event{At: after(1.9), Subject: "orders/0", By: "broker-2", Detail: admin.LogTruncated{Records: 5}}
		sources.AddEvent(&cut, &cluster.Status{})

		losses := sources.Losses()
		if len(losses) != 1 || losses[0].Records.IsCommitted || losses[0].UncleanLeader != "" {
			t.Errorf("%s: got %+v, want one truncation of uncommitted records", name, losses)
		}
	}
}

// wait returns the report of a client. A negative length is that of a wait that lasts.
func wait(client, partition string, from, seconds float64) admin.Event {
	d := admin.Waited{For: time.Duration(max(seconds, 0) * float64(time.Second)), IsOpen: seconds <= 0}
	d.Wait = waits.Wait{From: after(from), Seconds: max(seconds, -seconds)}.Details()
	return admin.Event{By: client, Subject: partition, Detail: d}
}

func TestAWaitEndsOnlyByItsOwnReport(t *testing.T) {
	open, ended := wait("writer-1", "orders/0", 0, -1), wait("writer-1", "orders/0", 0, 3)
	for name, test := range map[string]struct {
		events []admin.Event
		want   string
	}{
		"its end":           {[]admin.Event{open, ended}, "cannot_write 0..3"},
		"repeated reports":  {[]admin.Event{open, ended, open, ended}, "cannot_write 0..3"},
		"another partition": {[]admin.Event{open, wait("writer-1", "orders/1", 0, 3)}, "cannot_write 0.., cannot_write 0..3"},
		"another client":    {[]admin.Event{open, wait("writer-2", "orders/0", 0, 3)}, "cannot_write 0.., cannot_write 0..3"},
		"its next wait":     {[]admin.Event{ended, wait("writer-1", "orders/0", 5, -1)}, "cannot_write 0..3, cannot_write 5.."},
		"its exit":          {[]admin.Event{open, {At: after(2), Subject: "writer-1", Detail: admin.Exited{}}}, "cannot_write 0..2"},
	} {
		var sources All
		for _, e := range test.events {
			sources.AddEvent(&e, new(cluster.Status))
		}
		if got := describe(sources.Spans().In(failure.Waiting...)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOfTooManyWaitsTheLongestStay(t *testing.T) {
	var sources All
	sources.AddEvent(new(wait("writer-1", "orders/0", 0, 9)), new(cluster.Status))
	for i := range maxWaits {
		sources.AddEvent(new(wait("writer-1", "orders/0", float64(10+i), 0.5)), new(cluster.Status))
	}
	kept := sources.Spans().In(failure.Waiting...)
	if longest := kept.Longest(start).Length(start); len(kept) > maxWaits || longest.Likely != 9*time.Second {
		t.Errorf("%d waits stay, and the longest one took %s", len(kept), longest)
	}
}

// The leader dies at 10 s, and writes resume at about 16 s, just before the preferred leader takes over. A reading sees both at once.
func TestRecordsThatArriveWithASecondElectionEndASilence(t *testing.T) {
	var f flows
	var l list
	f.byPartition = map[admin.TopicPartition]flow{}
	read := func(second float64, leader int32, end int64) {
		f.follow(&l, admin.TopicPartition{Topic: "orders"}, &admin.Partition{Leader: leader, End: end}, after(second), time.Time{})
	}
	for second := range 11 {
		read(float64(second), 1, int64(10*second))
	}
	for second := 12; second <= 16; second++ {
		read(float64(second), 2, 100)
	}
	for second := 18; second <= 21; second++ {
		read(float64(second), 1, int64(10*second))
	}

	if len(l.spans) != 1 || l.spans[0].To != failure.Between(after(16), after(18)) {
		t.Errorf("got %+v, want one silence that ends between 16 s and 18 s", l.spans)
	}
}
