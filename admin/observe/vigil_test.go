package observe

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
)

// A late refresh uses the time of an earlier, quick look at the brokers. Leaders move at the moment when a broker is fenced.
func TestWhatIsSeenLateIsDatedByAGlimpse(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	at := func(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	w.applyMetadata(toldBy(4, 1, 1, 1, 2, 3), at(0))
	last := w.snapshot(at(10))
	look := func(ms int) map[string]int {
		next := w.snapshot(at(ms))
		dated := map[string]int{}
		for _, e := range diff.Between(last, next) {
			dated[e.Kind()] = int(e.At.Sub(start).Milliseconds())
		}
		last = next
		return dated
	}
	w.brokerHistory.Glimpse([]int32{2, 3}, at(2050))
	w.brokerHistory.Glimpse([]int32{1, 2, 3}, at(2100)) // a broker that trails behind says otherwise
	w.applyMetadata(toldBy(5, 2, 1, 2, 3), at(2900))
	if got := look(3000); got[admin.KindSession] != 2050 || got[admin.KindLeader] != 2050 || got[admin.KindISR] != 2050 {
		t.Errorf("all of it happened after 2050 ms, not %v", got)
	}
	w.brokerHistory.Glimpse([]int32{1, 2, 3}, at(9000))
	w.applyMetadata(toldBy(6, 2, 1, 1, 2, 3), at(9900))
	if got := look(10_000); got[admin.KindJoined] != 9000 || got[admin.KindISR] != 10_000 {
		t.Errorf("it was back after 9000 ms, and in sync when that was seen, not %v", got)
	}
	if b, _ := last.Broker(1); !b.Heard {
		t.Error("brokers said so, and the controllers knew earlier")
	}
	w.brokerHistory.DecidedAt[1] = at(19_000)
	w.brokerHistory.Glimpse([]int32{2, 3}, at(19_200))
	w.applyMetadata(toldBy(7, 2, 1, 2, 3), at(19_900))
	if got := look(19_900); got[admin.KindSession] != 19_000 {
		t.Errorf("the controllers had decided so after 19,000 ms, not %v", got)
	}
	if b, _ := last.Broker(1); b.Heard {
		t.Error("the controllers said so themselves")
	}
	w.applyMetadata(toldBy(8, 2, 1, 1, 2, 3), at(19_950))
	look(19_950)
	w.brokerHistory.Glimpse([]int32{2, 3}, at(20_000)) // nothing confirms it
	w.applyMetadata(toldBy(9, 2, 1, 2, 3), at(60_000))
	if got := look(60_000); got[admin.KindSession] != 60_000 {
		t.Errorf("an old glimpse counts: %v", got)
	}
}

// Between two refreshes an hour lies here.
func TestDuringAVigilABrokerIsMissedWithoutARefresh(t *testing.T) {
	f := newFake(t, 3, kfake.SeedTopics(3, "orders"))
	o := observe(t, kclient.Config{Bootstrap: f.addrs, Interval: time.Hour}, interests.Interest{ExactTimes: true})
	all := await(t, o, "three members", func(s *admin.Snapshot) bool { return s.Members() == 3 && s.Mode != admin.ModeUnknown })
	gone := all.Brokers[2].ID
	if err := f.RemoveNode(gone); err != nil {
		t.Fatal(err)
	}
	await(t, o, "two members", func(s *admin.Snapshot) bool { b, _ := s.Broker(gone); return !b.Registered && !b.GoneAt.IsZero() })
}
