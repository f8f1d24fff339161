package observe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
)

func ordersPartition(id int32) admin.TopicPartition {
	return admin.TopicPartition{Topic: "orders", Partition: id}
}

// worldOfOrders returns a world with the partitions of one topic. The brokers 1 to 3 answer, and broker 4 is down.
func worldOfOrders(partitions ...admin.Partition) *world {
	w := newWorld(kclient.Config{})
	for _, id := range []int32{1, 2, 3} {
		w.Broker(id).Registered, w.Broker(id).Answered = true, time.Now()
	}
	w.Topic("orders").MinISR = 1
	for id, partition := range partitions {
		partition.ID = int32(id)
		w.change("orders", partition.ID, func(p *admin.Partition) { *p = partition })
	}
	return w
}

func inSyncOn(replicas ...int32) admin.Partition {
	return admin.Partition{Leader: replicas[0], Replicas: replicas, ISR: replicas, End: 100, PerSecond: 10}
}

func shrunkTo(p admin.Partition, isr ...int32) admin.Partition {
	p.ISR = isr
	return p
}

func TestReplicasAreComparedOnlyForAReason(t *testing.T) {
	pause := func(broker int32, at admin.TopicPartition) []admin.Missing {
		return []admin.Missing{{ID: broker, IsNotFetching: true, Partition: at}}
	}
	const outOfSync = "2[1 3]"
	for name, tt := range map[string]struct {
		pauses []admin.Missing
		note   func(*history.Partitions)
		want   string // each partition with its replicas
	}{
		"a running replica is out of sync": {want: outOfSync},
		"a paused replica":                 {pauses: pause(2, ordersPartition(1)), want: "1[1 2 3] " + outOfSync},
		"a pause without a replica":        {pauses: pause(3, ordersPartition(0)), want: outOfSync},
		"a paused broker":                  {pauses: pause(2, admin.TopicPartition{}), want: "0[1 2] 1[1 2 3] " + outOfSync + " 3[1 2]"},
		"a stopped high watermark": {
			note: func(h *history.Partitions) { h.Stopped[ordersPartition(0)] = true }, want: "0[1 2] " + outOfSync,
		},
		"unconfirmed records": {
			note: func(h *history.Partitions) { h.UnconfirmedSince[ordersPartition(3)] = time.Now() }, want: outOfSync + " 3[1 2]",
		},
		"a recent wait": {
			note: func(h *history.Partitions) { h.Waits[ordersPartition(0)] = history.Standstill{} }, want: "0[1 2] " + outOfSync,
		},
		"two reasons":     {note: func(h *history.Partitions) { h.Stopped[ordersPartition(2)] = true }, want: outOfSync},
		"a deleted topic": {note: func(h *history.Partitions) { h.Stopped[admin.TopicPartition{Topic: "gone"}] = true }, want: outOfSync},
	} {
		w := worldOfOrders(
			inSyncOn(1, 2), inSyncOn(1, 2, 3),
			shrunkTo(inSyncOn(1, 3, 4), 1), shrunkTo(inSyncOn(1, 2, 4), 1, 2), shrunkTo(inSyncOn(4, 2), 4),
		)
		if tt.note != nil {
			tt.note(&w.partitionHistory)
		}
		var got []string
		for _, set := range w.findSuspects(tt.pauses) {
			got = append(got, fmt.Sprintf("%d%v", set.Partition, set.replicas))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %v, want %s", name, got, tt.want)
		}
	}
}

func TestPausedAndWaitingPartitionsAreComparedAmongManyThatAreOutOfSync(t *testing.T) {
	const waiting, paused = maxSuspects + 10, maxSuspects + 11
	w := worldOfOrders(slices.Repeat([]admin.Partition{shrunkTo(inSyncOn(1, 2, 3), 1, 2)}, paused+1)...)
	w.partitionHistory.Stopped[ordersPartition(waiting)] = true
	sets := w.findSuspects([]admin.Missing{{ID: 2, IsNotFetching: true, Partition: ordersPartition(paused)}})
	if n := len(sets); n != maxSuspects+1 || sets[n-2].Partition != waiting || sets[n-1].Partition != paused {
		t.Errorf("got %d partitions, which end with %v", n, sets[max(n-2, 0):])
	}
}

func TestAFollowerIsStuckOnlyWhileItsLeaderAndItsEndStayTheSame(t *testing.T) {
	start, at := time.Now(), ordersPartition(0)
	for name, tt := range map[string]struct {
		leader int32
		ends   logEnds
		want   time.Duration
	}{
		"nothing has changed":  {1, logEnds{1: {at: 130}, 2: {at: 100}}, 3 * time.Second},
		"it has fetched":       {1, logEnds{1: {at: 130}, 2: {at: 101}}, 0},
		"it has truncated":     {1, logEnds{1: {at: 130}, 2: {at: 90}}, 0},
		"the leader is as far": {1, logEnds{1: {at: 100}, 2: {at: 100}}, 0},
		"it does not answer":   {1, logEnds{1: {at: 130}}, 0},
		"a new leader":         {3, logEnds{3: {at: 130}, 2: {at: 100}}, 0},
	} {
		w := worldOfOrders(inSyncOn(1, 2, 3))
		set := replicaSet{TopicPartition: at, leader: 1, replicas: []int32{1, 2, 3}}
		w.noteComparisons([]replicaSet{set}, logEnds{1: {at: 120}, 2: {at: 100}}, start)
		set.leader = tt.leader
		w.noteComparisons([]replicaSet{set}, tt.ends, start.Add(3*time.Second))

		c := w.partitionHistory.Comparisons.Of(at, tt.leader)
		if c.StuckFor(2) != tt.want || len(c.Followers) != len(tt.ends)-1 || c.IsCatchingUp(2) {
			t.Errorf("%s: got %+v, want it stuck for %s", name, c, tt.want)
		}
	}
}

func TestNoComparisonIsKeptWithoutTheEndOfTheLeader(t *testing.T) {
	w, at := worldOfOrders(shrunkTo(inSyncOn(1, 2), 1)), ordersPartition(0)
	w.noteComparisons(w.findSuspects(nil), logEnds{1: {at: 100}, 2: {at: 50}}, time.Now())
	if got := w.partitionHistory.Comparisons; len(got) != 1 || got[0].IsCatchingUp(2) {
		t.Fatalf("got %+v, want one comparison that shows no progress yet", got)
	}
	w.noteComparisons(w.findSuspects(nil), logEnds{2: {at: 50}}, time.Now())
	if got := w.partitionHistory.Comparisons; len(got) != 0 {
		t.Errorf("got %+v", got)
	}
}

func TestAWaitIsBlamedOnlyOnTheFollowerThatItsLeaderHasDropped(t *testing.T) {
	now, at := time.Now(), ordersPartition(0)
	for name, tt := range map[string]struct {
		leader int32   // during the wait
		isr    []int32 // during the wait
		want   []int32
	}{
		"one of two is dropped": {1, []int32{1, 2, 3}, []int32{2}},
		"it was out before":     {1, []int32{1, 3}, nil},
		"under a former leader": {3, []int32{1, 2, 3}, nil},
	} {
		w := worldOfOrders(shrunkTo(inSyncOn(1, 2, 3), 1, 3))
		still := admin.Standstill{From: now.Add(-4 * time.Second), To: now}
		w.partitionHistory.Waits[at] = history.Standstill{Standstill: still, Leader: tt.leader, ISR: tt.isr, LeaderEnd: 100, BlockedAt: now}
		w.noteComparisons(w.findSuspects(nil), logEnds{1: {at: 100}, 2: {at: 100}, 3: {at: 100}}, now)

		c := w.partitionHistory.Comparisons.Of(at, 1)
		if got := slices.DeleteFunc([]int32{2, 3}, func(id int32) bool { return !c.IsStuck(id) }); !slices.Equal(got, tt.want) {
			t.Errorf("%s: the stuck followers are %v, want %v", name, got, tt.want)
		}
	}
}

func TestASnapshotHasOnlyARecentStandstillOfTheSameLeaderWithWaitingWrites(t *testing.T) {
	now, at := time.Now(), ordersPartition(0)
	for name, change := range map[string]func(*history.Standstill){
		"":                func(*history.Standstill) {},
		"an old one":      func(s *history.Standstill) { s.To = now.Add(-time.Minute) },
		"a former leader": func(s *history.Standstill) { s.Leader = 2 },
		"no write waited": func(s *history.Standstill) { s.BlockedAt = time.Time{} },
	} {
		w := worldOfOrders(inSyncOn(1, 2))
		known := history.Standstill{Standstill: admin.Standstill{From: now.Add(-time.Hour), To: now}, Leader: 1, BlockedAt: now}
		change(&known)
		w.partitionHistory.Standstills[at] = known
		w.partitionHistory.Comparisons = admin.ReplicaComparisons{{TopicPartition: at, At: now, Leader: 1}}

		if got := w.snapshot(now).Comparisons[0].Standstill; got.From.IsZero() == (name == "") {
			t.Errorf("%q: got %+v", name, got)
		}
		if got := w.partitionHistory.Comparisons[0].Standstill; !got.From.IsZero() {
			t.Errorf("%q: the list that earlier snapshots share has %+v", name, got)
		}
	}
}

func TestOnlyBusyReplicatedPartitionsAndUnconfirmedOnesAreWatched(t *testing.T) {
	slow := inSyncOn(1, 2)
	slow.PerSecond = 0.1
	w := worldOfOrders(inSyncOn(1, 2), inSyncOn(2, 1), inSyncOn(3), slow, slow)
	w.noteLogEnds(1, map[admin.TopicPartition]int64{ordersPartition(0): 101, ordersPartition(3): 100, ordersPartition(4): 101}, time.Now())
	w.noteLogEnds(2, map[admin.TopicPartition]int64{ordersPartition(3): 101}, time.Now()) // a follower

	got := map[int32][]int32{}
	for leader, list := range w.watchedWatermarks([]string{"gone", "orders"}) {
		for at := range list.Each {
			got[leader] = append(got[leader], at.Partition)
		}
		slices.Sort(got[leader])
	}
	if fmt.Sprint(got) != "map[1:[0 4] 2:[1]]" {
		t.Errorf("got %v", got)
	}
}
