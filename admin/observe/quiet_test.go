package observe

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/internal/testkit/synctest"
)

// playPace returns a letter for each refresh of a period: q quick, R round, . ping, W waking round.
func playPace(p *quietPace, interval, period time.Duration) string {
	var letters strings.Builder
	for end := time.Now().Add(period); time.Now().Before(end); {
		letters.WriteByte("q.RW"[p.beginRefresh(time.Now(), interval)])
		pause := interval
		if p.isQuiet {
			pause = p.untilPing(time.Now(), interval)
		}
		time.Sleep(pause)
	}
	return letters.String()
}

func TestThePaceFollowsUseAndTrouble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &quietPace{quietTimes: defaultQuietTimes}
		expect := func(when string, period time.Duration, want string) {
			t.Helper()
			if got := playPace(p, time.Second, period); got != want {
				t.Errorf("%s:\n got %s\nwant %s", when, got, want)
			}
		}
		p.noteUse(time.Now())
		expect("after the start", 100*time.Second, strings.Repeat("q", 100))
		expect("untouched", time.Minute, "R."+strings.Repeat(".......R", 4)+".......")
		p.noteTrouble(time.Now())
		expect("after trouble", 33*time.Second, "W"+strings.Repeat("q", 29)+"R.")
		p.noteUse(time.Now())
		p.noteTrouble(time.Now())
		expect("after a key, which trouble does not shorten", 101*time.Second, "W"+strings.Repeat("q", 99)+"R.")
	})
}

func TestTheQuietPaceIsNeverTheFasterOne(t *testing.T) {
	for _, c := range []struct {
		times    quietTimes
		interval time.Duration
		want     string
	}{
		{defaultQuietTimes, 4 * time.Second, "R..R..R..R..R.."},
		{defaultQuietTimes, 20 * time.Second, "qqq"},
		{quietTimes{}, 10 * time.Second, "qqqqqq"},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := playPace(&quietPace{quietTimes: c.times}, c.interval, time.Minute); got != c.want {
				t.Errorf("%+v: %s", c, got)
			}
		})
	}
}

func TestTheRationLimitsFetchedBytes(t *testing.T) {
	for _, batch := range []int{100, 16_000, 1_000_000} {
		for _, rank := range []int{history.RankMayBeStuck, history.RankHasMembers} {
			due := map[int32][]history.Search{}
			for i := range int32(3000) {
				at := admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: i}}
				due[i%3] = append(due[i%3], history.Search{Position: at, Bytes: history.ProbeBytes, Rank: rank})
			}
			var ration fetchRation
			var fetched int
			start := time.Now()
			for now := start; now.Sub(start) < 10*time.Minute; now = now.Add(defaultQuietTimes.round) {
				for _, searches := range ration.choose(due, now) {
					response := batch + (len(searches)-1)*history.ProbeBytes
					ration.charge(response)
					fetched += response
				}
			}
			if fetched == 0 || fetched > 7_500_000 {
				t.Errorf("batches of %d bytes, rank %d: %d bytes in ten minutes", batch, rank, fetched)
			}
		}
	}
}

func TestAGroupThatMayBeStuckOverdrawsTheRation(t *testing.T) {
	now := time.Now()
	ration := fetchRation{balance: -800_000, at: now}
	due := map[int32][]history.Search{1: {{Group: "moves", Rank: history.RankHasMembers, Bytes: history.ProbeBytes}}}
	if got := ration.choose(due, now); len(got) > 0 {
		t.Errorf("sends %v", got)
	}
	due[2] = []history.Search{{Group: "stands", Rank: history.RankMayBeStuck, Bytes: history.ProbeBytes}}
	if got := ration.choose(due, now); len(got) != 1 || len(got[2]) != 1 {
		t.Errorf("sends %v", got)
	}
}

// observeQuietly returns an observer that has begun the quiet pace. Its next round is an hour away.
func observeQuietly(t *testing.T, f *fake) *Observer {
	o := New(kclient.Config{Bootstrap: f.addrs, Interval: 20 * time.Millisecond, Mode: admin.ModeZooKeeper, Deadline: 3 * time.Second})
	o.quietTimes = quietTimes{afterUse: time.Second, afterTrouble: time.Second, ping: 20 * time.Millisecond, round: time.Hour}
	o.SetInterest(interests.Everything())
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- o.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	await(t, o, "the quiet pace", isQuiet)
	return o
}

func isQuiet(s *admin.Snapshot) bool { return s.QuietEvery > 0 }

func TestAQuietObserverOnlyPings(t *testing.T) {
	t.Parallel()
	f := newFake(t, 3, kfake.SeedTopics(3, "orders"))
	o := observeQuietly(t, f)
	f.count()
	o.SetInterest(interests.Interest{Offsets: []string{"orders"}})
	total, byKey := f.counted()
	for deadline := time.Now().Add(time.Minute); total < 90 && time.Now().Before(deadline); total, byKey = f.counted() {
		<-time.After(20 * time.Millisecond)
	}
	const ofLastRound = 12
	if pings := byKey["ApiVersions"] + byKey["Metadata"]; pings < total-ofLastRound || byKey["Metadata"] == 0 {
		t.Errorf("requests: %v", byKey)
	}
	o.NoteUse()
	await(t, o, "the quick pace", func(s *admin.Snapshot) bool {
		o.NoteUse() // on a slow computer, the waking round can take longer than afterUse
		return !isQuiet(s)
	})
	await(t, o, "the quiet pace again", isQuiet)
}

func TestPingsFindTrouble(t *testing.T) {
	t.Parallel()
	t.Run("a broker hangs", func(t *testing.T) {
		t.Parallel()
		f := newFake(t, 3, kfake.SeedTopics(3, "orders"))
		o := observeQuietly(t, f)
		f.hung[1].Store(true)
		await(t, o, "the error at the quick pace", func(s *admin.Snapshot) bool { return s.Brokers[1].Error != "" && !isQuiet(s) })
	})
	t.Run("a leader changes", func(t *testing.T) {
		t.Parallel()
		f := newFake(t, 3, kfake.SeedTopics(3, "orders"))
		o := observeQuietly(t, f)
		next := (f.LeaderFor("orders", 0) + 1) % 3
		if err := f.MoveTopicPartition("orders", 0, next); err != nil {
			t.Fatal(err)
		}
		await(t, o, "the new leader", func(s *admin.Snapshot) bool { return s.Topics[0].Partitions[0].Leader == next })
	})
}

func TestOnlyRepeatedRebalancesNeedTheQuickPace(t *testing.T) {
	now := time.Now()
	rebalance := func(secondsAgo, members int) admin.Rebalance {
		return admin.Rebalance{At: now.Add(-time.Duration(secondsAgo) * time.Second), Members: members}
	}
	for name, c := range map[string]struct {
		rebalances []admin.Rebalance
		want       bool
	}{
		"a member joins":            {[]admin.Rebalance{rebalance(0, 3)}, false},
		"a member joins and leaves": {[]admin.Rebalance{rebalance(24, 3), rebalance(0, 2)}, true},
		"that was long ago":         {[]admin.Rebalance{rebalance(124, 3), rebalance(100, 2)}, false},
		"a job runs":                {[]admin.Rebalance{rebalance(24, 1), rebalance(0, 0)}, false},
	} {
		g := admin.Group{History: admin.GroupHistory{Rebalances: c.rebalances}}
		if keepsRebalancing(&g, now) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

// Pings cannot find a change that a late answer has already stored.
func TestALateAnswerOfAQuietRoundGetsASnapshot(t *testing.T) {
	for pending, want := range map[string]bool{askMetadata: true, askQuorum: true, askPing + "1": false} {
		o := &observation{world: newWorld(kclient.Config{}), busy: map[string]bool{pending: true}}
		o.quiet.pace.isQuiet = true
		o.quiet.unpublished = true
		o.finishQuietRound() // the next ping is due
		o.changed = time.Time{}

		delete(o.busy, pending)
		o.afterAnswer(t.Context())
		if isScheduled := !o.changed.IsZero(); isScheduled != want {
			t.Errorf("after %s, a snapshot is scheduled: %t, want %t", pending, isScheduled, want)
		}
	}
}
