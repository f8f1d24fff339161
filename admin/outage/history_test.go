package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

var start = time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)

func after(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }

// refusing returns a snapshot in which the partitions with a true value lack a replica that they need.
func refusing(changedAt time.Time, refuses ...bool) *admin.Snapshot {
	s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}}
	bills := &admin.Topic{Name: "bills", MinISR: 2}
	for id, isShort := range refuses {
		p := admin.Partition{ID: int32(id), Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, ChangedAt: changedAt}
		if isShort {
			p.ISR = p.ISR[:1]
		}
		bills.Partitions = append(bills.Partitions, p)
	}
	s.Topics = []*admin.Topic{bills}
	return s
}

func (h History) see(s *admin.Snapshot, second int) History {
	return h.With(s, s.Troubles(), after(second))
}

func TestAnOutageEndsWhenTheClusterChanged(t *testing.T) {
	waiting := admin.Troubles{{Condition: admin.AwaitsFollower, Partitions: []admin.TopicPartition{{Topic: "bills"}}, IsPassing: true}}
	open := History{}.With(refusing(start, true), waiting, after(25))
	for name, c := range map[string]struct {
		changed   time.Time
		took      time.Duration
		isNotable bool
	}{
		"the console has learnt of it late": {after(3), 3 * time.Second, false},
		"the cluster has recorded no time":  {time.Time{}, 30 * time.Second, true},
	} {
		got := open.see(refusing(c.changed, false), 30)[0]
		if got.To.Sub(got.From) != c.took || got.IsNotable != c.isNotable {
			t.Errorf("%s: from %s to %s, notable: %v", name, got.From, got.To, got.IsNotable)
		}
	}
	if !open[0].IsNotable || !open[0].IsOpen() {
		t.Errorf("after 25 s: %#v", open[0])
	}
}

func TestPartitionsThatFailLaterDoNotGetTheLongestOutage(t *testing.T) {
	var unknown time.Time
	h := History{}.see(refusing(unknown, true, false, false), 0)
	h = h.see(refusing(unknown, true, true, true), 32).see(refusing(unknown, false, false, false), 40)
	want := []Share{{1, 1, "bills", 40 * time.Second, 40 * time.Second}, {2, 1, "bills", 8 * time.Second, 8 * time.Second}}
	if len(h) != 1 || !slices.Equal(h[0].Shares, want) || !slices.Equal(h[0].Steps, []Step{{after(0), 1}, {after(32), 3}, {after(40), 0}}) {
		t.Errorf("%+v", h)
	}
}

func TestAnOpenOutageOutlastsManyShortOnes(t *testing.T) {
	offline := admin.Trouble{Condition: admin.Leaderless, Partitions: []admin.TopicPartition{{Topic: "scratch"}}}
	var h History
	for second := range 10 * keptOutages {
		s := refusing(time.Time{}, second%2 == 0)
		h = h.With(s, append(admin.Troubles{offline}, s.Troubles()...), after(second))
	}
	if open := h.Notable(admin.Leaderless, after(1000)); len(open) != 1 || !open[0].From.Equal(start) || len(h) > keptOutages+1 {
		t.Errorf("%d outages, and open: %+v", len(h), open)
	}
}

// The witness counts the seconds of each partition, while the first one fails all the time.
func TestRandomOutagesAgreeWithAWitness(t *testing.T) {
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		refuses := make([]bool, 2+random.IntN(10))
		refuses[0] = true
		seconds := 20 + random.IntN(3*keptSteps)
		var h History
		var counts []int
		totals := make([]int, len(refuses))
		for second := range seconds {
			flipped := 1 + random.IntN(len(refuses)-1)
			refuses[flipped] = !refuses[flipped] && second != seconds/2 && second > 5
			h = h.see(refusing(time.Time{}, refuses...), second)
			counts = append(counts, countSeconds(refuses, totals))
		}
		o := h.see(refusing(time.Time{}, make([]bool, len(refuses))...), seconds)[0]
		for _, step := range o.Steps[1 : len(o.Steps)-1] {
			if want := counts[step.At.Sub(start)/time.Second]; step.Partitions != want || len(o.Steps) > keptSteps {
				t.Fatalf("seed %d: %+v of %d steps, but %d partitions failed", seed, step, len(o.Steps), want)
			}
		}
		checkShares(t, o.Shares, slices.DeleteFunc(totals, func(seconds int) bool { return seconds == 0 }))
	}
}

func countSeconds(refuses []bool, totals []int) (failing int) {
	for id, isShort := range refuses {
		if isShort {
			failing++
			totals[id]++
		}
	}
	return failing
}

func checkShares(t *testing.T, shares []Share, seconds []int) {
	t.Helper()
	slices.Sort(seconds)
	slices.Reverse(seconds)
	for _, s := range shares {
		if int(s.Longest.Seconds()) != seconds[0] || int(s.Shortest.Seconds()) != seconds[s.Partitions-1] {
			t.Errorf("%+v, but the partitions failed for %v s", s, seconds)
		}
		seconds = seconds[s.Partitions:]
	}
	if len(seconds) > 0 {
		t.Errorf("no share has the partitions that failed for %v s", seconds)
	}
}
