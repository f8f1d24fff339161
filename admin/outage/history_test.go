package outage

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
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
	return h.With(s, health.TroublesOf(s), after(second))
}

func TestAnOutageEndsWhenTheClusterChanged(t *testing.T) {
	open := History{}.see(refusing(start, true), 25)
	for name, c := range map[string]struct {
		changed time.Time
		took    time.Duration
	}{
		"the console has learnt of it late": {after(3), 3 * time.Second},
		"the cluster has recorded no time":  {time.Time{}, 30 * time.Second},
	} {
		if got := open.see(refusing(c.changed, false), 30).Total().Longest(); got != c.took {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAnOutageEndsWithItsSnapshotIfThePartitionHasNoEarlierOrLaterState(t *testing.T) {
	offline := health.Troubles{{Condition: admin.Leaderless, Partitions: []admin.TopicPartition{firstBill}}}
	for name, h := range map[string]History{
		"it was not listed": History{}.With(&admin.Snapshot{}, offline, start).see(refusing(after(3), false), 30),
		"it is deleted":     History{}.see(refusing(start, true), 0).see(refusing(after(3)), 30),
	} {
		if got := h.Total().Longest(); got != 30*time.Second {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAnOldCauseDoesNotCoverATimeInWhichAPartitionWorked(t *testing.T) {
	h := History{}.see(refusing(start, false), 60).see(refusing(start, true), 61).see(refusing(start, false), 63)
	if got := h.answer(); got != "the only partition took no writes for 2.0 s: below min ISR" {
		t.Error(got)
	}
}

func TestARecoveryNamesOnlyAnUnknownStateThatLasts(t *testing.T) {
	unknown := health.Troubles{{Condition: admin.ConditionUnknown, Partitions: []admin.TopicPartition{{Topic: "bills"}}}}
	for seconds, want := range map[int]int{1: 0, 3: 1} {
		h := History{}.With(&admin.Snapshot{}, unknown, start).With(&admin.Snapshot{}, unknown, after(seconds))
		if got := h.AtRecovery().Answer(Cause{From: start}, start, time.Time{}).Unknown; got != want {
			t.Errorf("after %d s: %d unknown, want %d", seconds, got, want)
		}
	}
}

func TestPartitionsThatFailLaterDoNotGetTheLongestOutage(t *testing.T) {
	var unknown time.Time
	h := History{}.see(refusing(unknown, true, false, false), 0).see(refusing(unknown, true, true, true), 32)
	if got := h.answer(); got != "all 3 partitions have taken no writes for at most 32.0 s: below min ISR" {
		t.Error(got)
	}
	h = h.see(refusing(unknown, false, false, false), 40)
	if got := h.answer(); got != "1 of 3 partitions took no writes for 40.0 s: below min ISR; 2 other partitions took no writes for 8.0 s" {
		t.Error(got)
	}
	if earlier := h.Until(after(31)); earlier.Count(admin.TooFewInSync) != 1 {
		t.Errorf("%+v", earlier)
	}
}

func TestTheBlameGoesToTheFaultThatCanExplainASpan(t *testing.T) {
	faults := []Cause{
		{Nodes: []string{"broker-1"}, From: after(0), To: after(100)}, {Nodes: []string{"broker-2"}, From: after(10), To: after(20)},
	}
	for name, c := range map[string]struct {
		span Span
		want int
	}{
		"before all faults":         {Span{From: after(-5), To: after(50)}, -1},
		"before the second":         {Span{From: after(0), To: after(15)}, 0},
		"with the second":           {Span{From: after(10), To: after(20)}, 1},
		"it names the first's node": {Span{From: after(11), To: after(20), Node: "broker-1"}, 0},
		"it outlasts the second":    {Span{From: after(12), To: after(99)}, 0},
		"after the second":          {Span{From: after(30), To: after(40)}, 0},
		"after all faults":          {Span{From: after(101)}, -1},
	} {
		if got := (&division{faults: faults}).findOwner(&c.span, admin.TopicPartition{}); got != c.want {
			t.Errorf("%s: fault %d", name, got)
		}
	}
}

func TestInternalTopicsCountOnceTheyFail(t *testing.T) {
	for minISR, want := range map[int]int{1: 1, 2: 3} {
		s := refusing(start, false)
		internal := refusing(start, true, true).Topics[0]
		internal.Name, internal.Internal, internal.MinISR = "__consumer_offsets", true, minISR
		s.Topics = []*admin.Topic{internal, s.Topics[0]}
		s.Count()
		if got := Counted(s).PartitionCount(); got != want {
			t.Errorf("min ISR %d: %d partitions", minISR, got)
		}
	}
}

func TestAnOpenOutageOutlastsManyShortOnes(t *testing.T) {
	h := History{}.see(refusing(time.Time{}, true, false), 0)
	for second := range maxSpans - 10 {
		h.Spans = append(h.Spans, Span{Condition: admin.Leaderless, From: after(second), To: after(second + 1)})
	}
	for second := range 100 {
		h = h.see(refusing(time.Time{}, true, second%2 == 0), maxSpans+second)
	}
	if open := h.Open().Spans; len(open) != 1 || !open[0].From.Equal(start) || len(h.Spans) > maxSpans || !h.From.After(start) {
		t.Errorf("%d spans from %s, and open: %+v", len(h.Spans), h.From, open)
	}
}

// The witness counts the seconds of each partition.
func TestRandomOutagesAgreeWithAWitness(t *testing.T) {
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		refuses := make([]bool, 2+random.IntN(10))
		seconds := 20 + random.IntN(100)
		var h History
		var counts []int
		totals := make([]int, len(refuses))
		for second := range seconds {
			flipped := random.IntN(len(refuses))
			refuses[flipped] = !refuses[flipped]
			h = h.see(refusing(time.Time{}, refuses...), second)
			counts = append(counts, countSeconds(refuses, totals))
		}
		h = h.see(refusing(time.Time{}, make([]bool, len(refuses))...), seconds)
		counts = append(counts, 0)
		for _, step := range h.Steps() {
			want := counts[step.At.Sub(start)/time.Second]
			if step.Partitions != want || h.Until(step.At).Count(admin.TooFewInSync) != want {
				t.Fatalf("seed %d: %+v, but %d partitions failed", seed, step, want)
			}
		}
		checkShares(t, h.Total().Shares, slices.DeleteFunc(totals, func(seconds int) bool { return seconds == 0 }))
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

// BenchmarkDeadRack measures the history of 100,000 partitions that lose a rack and get it back. The leaders change in 200 waves.
func BenchmarkDeadRack(b *testing.B) {
	before := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}, {ID: 3, Registered: true}}}
	after := *before
	for n := range 1000 {
		name := fmt.Sprintf("topic-%03d", n)
		whole, short := &admin.Topic{Name: name, MinISR: 3}, &admin.Topic{Name: name, MinISR: 3}
		for id := range int32(100) {
			all := []int32{1, 2, 3}
			changed := start.Add(2*time.Second + time.Duration(n%200)*resolution)
			whole.Partitions = append(whole.Partitions, admin.Partition{ID: id, Leader: 3, Replicas: all, ISR: all})
			short.Partitions = append(short.Partitions, admin.Partition{ID: id, Leader: 1, Replicas: all, ISR: all[:2], ChangedAt: changed})
		}
		before.Topics = append(before.Topics, whole)
		after.Topics = append(after.Topics, short)
	}
	dead := before.Without(admin.Missing{ID: 3, Broker: true})
	var h History
	for b.Loop() {
		h = History{}.see(dead, 0).see(&after, 5).see(before, 60)
	}
	withHistory := heapInUse()
	partitions := h.Total().Partitions
	b.ReportMetric(float64(withHistory-heapInUse())/1e6, "MB-history")
	b.ReportMetric(float64(partitions), "partitions")
	runtime.KeepAlive([]*admin.Snapshot{before, &after, dead})
}

func heapInUse() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestTheLongestContinuedOutageIsNamedAlikeInEachRun(t *testing.T) {
	first := causedBy(span(admin.Leaderless, 5, 20, 2, 1, 3), "broker-1")
	h := minuteOf(first, causedBy(span(admin.TooFewInSync, 20, 25, 2, 1, 3), "broker-2"))
	faults := []Cause{
		{Nodes: []string{"broker-1"}, From: after(5), To: after(20)},
		{Nodes: []string{"broker-2"}, From: after(20), To: after(26)},
	}
	for range 20 {
		if got := h.byFault(faults)[1].Answer(faults[1], after(5), after(26)).Continued; got.Partition != "bills/1" {
			t.Fatalf("got %+v", got)
		}
	}
}

func TestAnAnswerIsBesideAnOutageOnlyWithoutOneOfItsOwn(t *testing.T) {
	earlier := causedBy(span(admin.Leaderless, 1, -1, 0), "broker-3")
	own := causedBy(span(admin.Leaderless, 20, 25, 1), "broker-2")
	faults := []Cause{{Nodes: []string{"broker-3"}, From: after(1)}, {Nodes: []string{"broker-2"}, From: after(20), To: after(26)}}
	for want, h := range map[bool]History{true: minuteOf(earlier), false: minuteOf(earlier, own)} {
		if got := h.byFault(faults)[1].Answer(faults[1], after(1), time.Time{}); got.IsBesideOutage != want {
			t.Errorf("got %+v", got)
		}
	}
}

// byFault returns the share of each fault.
func (h History) byFault(faults []Cause) (each []History) {
	for _, f := range faults {
		each = append(each, h.Divided(faults).OfFault(f))
	}
	return each
}
