package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/watch"
	"kdrill/internal/layout"
)

// Znodes have the time of the server that wrote them. A broker is away for 5 s, and a leader moves 50 ms after it went.
func TestChangesAreDatedByOurClock(t *testing.T) {
	for _, ahead := range []time.Duration{-time.Minute, -time.Millisecond, 0, time.Millisecond, time.Minute} {
		start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
		ours := func(ms int) time.Time { return start.Add(ahead + time.Duration(ms)*time.Millisecond) }
		theirs := func(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }
		w := newWorld(kclient.Config{ZooKeeper: "z1"})
		apply := func(ms int, all ...watch.Update) {
			for _, u := range all {
				w.applyWatch(u, ours(ms))
			}
		}
		state := func(leader, version int32, at time.Time) watch.State {
			return watch.State{Topic: "orders", PartitionState: layout.PartitionState{Leader: leader, LeaderEpoch: version, ISR: []int32{1, 2}}, Version: version, At: at}
		}
		apply(0, watch.Online{}, watch.Brokers{IDs: []int32{1, 2}}, watch.Broker{ID: 1, Epoch: 1, At: theirs(-90_000)}, watch.Broker{ID: 2, Epoch: 2, At: theirs(-90_000)},
			watch.Topics{Names: []string{"orders"}}, state(1, 0, theirs(-80_000)), watch.Synced{})
		last := w.snapshot(ours(10))
		apply(1000, watch.Brokers{IDs: []int32{2}})
		apply(1055, state(2, 1, theirs(1050)))
		away := w.snapshot(ours(2000))
		apply(6005, watch.Brokers{IDs: []int32{1, 2}}, watch.Broker{ID: 1, Epoch: 3, At: theirs(6000)})
		events := append(diff.Between(last, away), diff.Between(away, w.snapshot(ours(6010)))...)
		for _, e := range events {
			want, known := map[admin.Kind]int{admin.KindLeader: 1050, admin.KindJoined: 6000}[e.Kind()]
			if late := e.At.Sub(ours(want)); known && (late < -2*time.Millisecond || late > 6*time.Millisecond) {
				t.Errorf("our clock is %s ahead: %s is dated %s late", ahead, e.Kind(), late)
			}
			if e.Kind() == admin.KindJoined && e.Words().Note != "after 5.0 s outside the cluster" {
				t.Errorf("our clock is %s ahead: back %s", ahead, e.Words().Note)
			}
		}
		if len(events) != 3 {
			t.Errorf("%+v", events)
		}
	}
}

func TestADepartureIsNotDatedAfterTheElectionThatFollowedIt(t *testing.T) {
	const leftIn = 50 // a zxid
	for name, test := range map[string]struct {
		zxid             int64
		elected, noticed int // milliseconds
		isAfterGap       bool
		want             int
	}{
		"the controller is faster than the watch":  {zxid: leftIn + 1, elected: 1000, noticed: 1003, want: 1000},
		"the watch is faster":                      {zxid: leftIn + 1, elected: 1005, noticed: 1003, want: 1003},
		"the broker handed over before it left":    {zxid: leftIn - 1, elected: 1000, noticed: 1003, want: 1003},
		"both changed in one transaction":          {zxid: leftIn, elected: 1000, noticed: 1003, want: 1003},
		"the longest delay":                        {zxid: leftIn + 1, elected: 1000, noticed: 1250, want: 1000},
		"the clocks may differ":                    {zxid: leftIn + 1, elected: 1000, noticed: 1251, want: 1251},
		"the first reading after a gap is a bound": {zxid: leftIn + 1, elected: 1000, noticed: 1003, isAfterGap: true, want: 1003},
	} {
		at := func(ms int) time.Time { return time.UnixMilli(1_800_000_000_000 + int64(ms)) }
		w := newWorld(kclient.Config{ZooKeeper: "z1"})
		for _, u := range []watch.Update{
			watch.Online{},
			watch.Brokers{IDs: []int32{1, 2}},
			watch.Broker{ID: 1, At: at(0)},
			watch.Broker{ID: 2, At: at(0)},
			watch.Topics{Names: []string{"orders"}},
			watch.Synced{},
		} {
			w.applyWatch(u, at(0))
		}
		if test.isAfterGap {
			w.noteLook(at(test.noticed))
		}
		w.applyWatch(watch.Brokers{IDs: []int32{2}, Changed: leftIn}, at(test.noticed))
		elected := layout.PartitionState{Leader: 2, LeaderEpoch: 1, ISR: []int32{2}}
		w.applyWatch(watch.State{Topic: "orders", PartitionState: elected, Changed: test.zxid, At: at(test.elected)}, at(test.noticed+5))
		if b, _ := w.snapshot(at(2000)).Broker(1); !b.GoneAt.Equal(at(test.want)) {
			t.Errorf("%s: it left at %s, want %d ms", name, b.GoneAt.Sub(at(0)), test.want)
		}
	}
}
