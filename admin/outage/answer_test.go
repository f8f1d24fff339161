package outage

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

// answer blames one fault for the whole history.
func (h History) answer() string {
	return h.Answer(Cause{From: h.From}, h.From, time.Time{}).Statements(h.To, false).String()
}

// span is a state of some partitions of "bills". It lasts if to is negative.
func span(c admin.Condition, from, to int, ids ...int32) Span {
	s := Span{Condition: c, From: after(from)}
	if to >= 0 {
		s.To = after(to)
	}
	for _, id := range ids {
		s.Partitions = append(s.Partitions, admin.TopicPartition{Topic: "bills", Partition: id})
	}
	return s
}

func failover(from, to int, ids ...int32) Span {
	s := span(admin.Leaderless, from, to, ids...)
	s.IsPassing = true
	return s
}

func deadFollower(from, to int, ids ...int32) Span {
	s := failover(from, to, ids...)
	s.Condition = admin.AwaitsFollower
	return s
}

const lostLeader = ": bills/0 lost its leader"

// minuteOf returns the first minute of a cluster with four partitions.
func minuteOf(spans ...Span) History {
	calm := refusing(start, false, false, false, false)
	h := History{}.see(calm, 0).see(calm, 60)
	h.Spans = spans
	return h
}

func TestAFaultHasOneAnswer(t *testing.T) {
	offsets := span(admin.TooFewInSync, 2, 20)
	offsets.Partitions = []admin.TopicPartition{{Topic: "__consumer_offsets"}}
	for want, spans := range map[string][]Span{
		"all 4 partitions stayed writable":                                                 nil,
		"2 of 4 partitions took no writes for 2.0 s: they lost their leader":               {failover(0, 2, 0, 1)},
		"1 of 4 partitions took no writes for 4.0 s: bills/1 waited for a follower's ack":  {deadFollower(0, 4, 1)},
		"2 of 4 partitions have taken no writes for 5.0 s: they wait for a follower's ack": {deadFollower(55, -1, 1, 2)},
		"3 of 4 partitions took no writes for 2.0 s: 1 partition lost its leader, 2 waited for a follower's ack": {
			failover(0, 2, 0), deadFollower(0, 2, 1, 2),
		},
		"all 4 partitions took no writes for at most 7.0 s: below min ISR": {
			span(admin.TooFewInSync, 0, 7, 0, 1, 2), span(admin.TooFewInSync, 0, 6, 3),
		},
		"1 of 4 partitions took no writes for at most 55.0 s: offline": {
			span(admin.Leaderless, 0, 52, 0), span(admin.StaleLeader, 52, 55, 0),
		},
		"2 of 4 partitions took no writes for at most 3.0 s: they lost their leader": {failover(0, 2, 0), failover(0, 3, 1)},
		"1 of 4 partitions took no writes for at least 6.0 s: offline; 1 other partition took no writes for at least 2.0 s": {
			span(admin.ConditionUnknown, 0, 5, 0), span(admin.Leaderless, 5, 11, 0),
			failover(0, 2, 1), span(admin.ConditionUnknown, 2, 9, 1),
		},
		"1 of 4 partitions took no writes for at least 8.0 s: offline": {
			span(admin.ConditionUnknown, 0, 1, 0), span(admin.Leaderless, 1, 9, 0),
		},
		"1 of 4 partitions took no writes for 17.0 s: below min ISR; 1 other partition took no writes for 2.0 s": {
			failover(0, 2, 0, 1), span(admin.TooFewInSync, 2, 17, 0),
		},
		"1 of 4 partitions took no writes for 9.0 s: offline":       {span(admin.Leaderless, 0, 5, 0), span(admin.Leaderless, 20, 29, 0)},
		"1 of 4 partitions has taken no writes for 50.0 s: offline": {span(admin.Leaderless, 10, -1, 3)},
		"1 of 4 partitions took no writes for 2.0 s: bills/0 lost its leader; 2 partitions could not be judged": {
			failover(0, 2, 0), span(admin.ConditionUnknown, 0, 30, 1, 2),
		},
		"2 of 4 partitions could not be judged":                    {span(admin.ConditionUnknown, 0, 30, 1, 2)},
		"1 of 4 partitions had only a cut-off leader":              {span(admin.StaleLeader, 0, 30, 1)},
		"all 4 partitions stayed writable; +1 internal":            {offsets},
		"all 4 partitions took no writes for 8.0 s: below min ISR": {span(admin.TooFewInSync, 1, 9, 0, 1, 2, 3)},
	} {
		if got := minuteOf(spans...).answer(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnOutageDoesNotSeemToEndWhenACutHidesIt(t *testing.T) {
	for isOfCut, want := range map[bool]string{true: "at least 4.0 s", false: "4.0 s"} {
		hidden := span(admin.ConditionUnknown, 4, 4, 0)
		hidden.To = hidden.From.Add(200 * time.Millisecond)
		hidden.IsOfCut = isOfCut
		if got := minuteOf(failover(0, 4, 0), hidden).answer(); got != "1 of 4 partitions took no writes for "+want+lostLeader {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

// A restarted broker can rejoin its ISRs before it accepts writes as a leader.
func TestAnAnswerAdmitsAnUnseenEnd(t *testing.T) {
	for _, c := range []struct {
		elected, answers int
		want             string
	}{{53, 54, "at least 53.0 s"}, {58, 59, "at least 58.0 s"}, {59, 59, "59.0 s"}} {
		unaware := span(admin.ConditionUnknown, c.answers, -1, 0)
		unaware.IsPassing = true
		h := minuteOf(span(admin.Leaderless, 0, c.elected, 0), span(admin.ConditionUnknown, c.elected, c.answers, 0), unaware)
		if got := h.AtRecovery().answer(); got != "1 of 4 partitions took no writes for "+c.want+": offline" {
			t.Errorf("got %q, want %s", got, c.want)
		}
	}
}

// A JVM that has just started can answer once, get its leaders back, and then stall.
func TestSilenceRightAfterARecoveryMakesTheOutageALowerLimit(t *testing.T) {
	f := Cause{Nodes: []string{"broker-1"}, From: start, To: after(40)}
	for _, c := range []struct {
		node     string
		from, to int
		want     string
	}{
		{"broker-1", 41, 42, "at least 40.0 s"},
		{"broker-1", 40, 41, "at least 40.0 s"},
		{"broker-1", 41, 41, "40.0 s"}, // only until it is asked
		{"broker-1", 42, 45, "40.0 s"},
		{"broker-2", 41, 42, "40.0 s"},
	} {
		silent := span(admin.ConditionUnknown, c.from, c.to, 0)
		silent.Node = c.node
		own := minuteOf(failover(0, 40, 0), silent).byFault([]Cause{f})[0]
		if got := own.answer(); got != "1 of 4 partitions took no writes for "+c.want+lostLeader {
			t.Errorf("%v: %s", c, got)
		}
	}
}

// In a controlled shutdown, partitions stop seconds before the broker leaves. Older outages, and those of other nodes, are not its.
func TestAFaultThatIsNoticedLateHasTheOutagesJustBeforeIt(t *testing.T) {
	elsewhere := span(admin.Leaderless, 38, 55, 2)
	elsewhere.Node = "broker-1"
	h := minuteOf(span(admin.Leaderless, 0, 55, 0), span(admin.Leaderless, 38, 55, 1), elsewhere)
	for isLate, want := range map[bool]int{true: 1, false: 0} {
		own := h.byFault([]Cause{{Nodes: []string{"broker-2"}, From: after(40), IsLate: isLate}})[0]
		if got := own.Total().Partitions; got != want {
			t.Errorf("late %v: %d partitions, want %d", isLate, got, want)
		}
	}
}

func TestAnAnswerAdmitsAnUnseenBeginning(t *testing.T) {
	earlier := Cause{From: after(-30)}
	for want, h := range map[string]History{
		"its effect on partitions was not observed":                    minuteOf(),
		"1 of 4 partitions took no writes for at least 5.0 s: offline": minuteOf(span(admin.Leaderless, 0, 5, 0)),
	} {
		if got := h.Answer(earlier, earlier.From, time.Time{}).Statements(h.To, false).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The first kill is a failover. The second stops two partitions, of which one then also loses its leader to a third fault.
func TestEachOutageAndWaitBelongsToTheFaultThatCausedIt(t *testing.T) {
	faults := []Cause{
		{Nodes: []string{"broker-1"}, From: after(0), To: after(40)},
		{Nodes: []string{"broker-2"}, From: after(10), To: after(40)},
		{Nodes: []string{"broker-3"}, From: after(20), To: after(40)},
	}
	h := minuteOf(failover(0, 2, 0), span(admin.TooFewInSync, 10, 30, 1), span(admin.TooFewInSync, 10, 20, 0),
		span(admin.Leaderless, 20, 30, 0))
	each := h.byFault(faults)
	for i, want := range []string{
		"1 of 4 partitions took no writes for 2.0 s" + lostLeader,
		"2 of 4 partitions took no writes for 20.0 s: 1 of them went offline",
		"2 of 4 partitions stayed writable; 2 partitions were failing already",
	} {
		if got := each[i].Answer(faults[i], start, after(40)).Statements(h.To, false).String(); got != want {
			t.Errorf("fault %d: got %q, want %q", i, got, want)
		}
	}
	bills := admin.TopicPartition{Topic: "bills"}
	for _, c := range []struct{ from, to, want int }{{0, 2, 0}, {9, 30, 1}, {25, 30, 1}, {50, 55, -1}} {
		if got := CauseOfWait(bills, after(c.from), after(c.to), faults, each); got != c.want {
			t.Errorf("a wait from %d to %d s belongs to fault %d, want %d", c.from, c.to, got, c.want)
		}
	}
}

func TestTheCountsOfAnAnswerAddUp(t *testing.T) {
	type counts struct{ worked, stopped, failing, unknown int }
	refusing := span(admin.TooFewInSync, 1, 50, 1)
	for want, c := range map[string]struct {
		spans []Span
		gaps  []admin.Gap
		counts
	}{
		"all 4 partitions stayed writable": {
			[]Span{failover(1, 3, 0)},
			[]admin.Gap{{From: after(4), To: after(9)}},
			counts{4, 0, 0, 0},
		},
		"3 of 4 partitions stayed writable; 1 partition was failing already": {[]Span{refusing}, nil, counts{3, 0, 1, 0}},
		"caused no outage; 4 partitions were failing already": {
			[]Span{span(admin.TooFewInSync, 1, 50, 0, 1, 2, 3)}, nil, counts{0, 0, 4, 0},
		},
		"1 of 4 partitions took no writes for 2.0 s" + lostLeader + "; 1 partition could not be judged; 1 partition was failing already": {
			[]Span{refusing, span(admin.ConditionUnknown, 5, 50, 2), failover(20, 22, 0)}, nil, counts{1, 1, 1, 1},
		},
		"2 of 4 partitions stayed writable; 2 partitions failed for another reason": {
			[]Span{failover(30, 32, 2, 3)}, nil, counts{2, 0, 2, 0},
		},
		"its effect on partitions was not observed; the recording has a gap": {
			nil, []admin.Gap{{From: after(22), To: after(28)}}, counts{0, 0, 0, 4},
		},
	} {
		h := minuteOf(c.spans...)
		h.Gaps = c.gaps
		faults := []Cause{{From: after(20), To: after(40)}, {From: after(30), To: after(40)}}
		a := h.byFault(faults)[0].Answer(faults[0], start, after(40))

		worked, unobserved := a.Unaccounted()
		got := counts{worked, a.Stopped(), a.Already + a.ByOthers, a.Unknown + unobserved}
		if text := a.Statements(h.To, false).String(); text != want || got != c.counts || a.Total != 4 {
			t.Errorf("got %q with %+v of %d, want %q with %+v", text, got, a.Total, want, c.counts)
		}
	}
}

// On an attached cluster, only its silence shows that a broker has died.
func TestSilenceCountsOnceTheClusterConfirmsADeath(t *testing.T) {
	for want, leaves := range map[string]bool{
		"all 2 partitions took no writes for at least 13.0 s: 1 partition lost its leader, 1 waited for a follower's ack": true,
		"all 2 partitions could not be judged": false,
	} {
		look := func(second int, second2 admin.Broker, leader int32, isr ...int32) *admin.Snapshot {
			s := &admin.Snapshot{At: after(second), Brokers: []admin.Broker{{ID: 1, Registered: true}, second2}}
			s.Topics = []*admin.Topic{{Name: "bills", MinISR: 1, Partitions: []admin.Partition{
				{Leader: leader, Replicas: []int32{1, 2}, ISR: isr}, {ID: 1, Leader: 1, Replicas: []int32{1, 2}, ISR: isr},
			}}}
			return s
		}
		well := admin.Broker{ID: 2, Registered: true}
		silent := admin.Broker{ID: 2, Registered: true, Error: "refuses connections", History: admin.BrokerHistory{FailingSince: after(5)}}
		last := look(18, well, 2, 1, 2)
		if leaves {
			last = look(18, admin.Broker{ID: 2, Error: silent.Error, History: silent.History}, 1, 1)
		}

		var h History
		for _, s := range []*admin.Snapshot{look(0, well, 2, 1, 2), look(5, silent, 2, 1, 2), last} {
			h = h.With(s, health.TroublesOf(s), s.At)
		}
		faults := []Cause{{Nodes: []string{"broker-3"}, From: after(1)}, {Nodes: []string{"broker-2"}, From: after(18), IsLate: true}}
		if got := h.byFault(faults)[1].Answer(faults[1], start, time.Time{}).Statements(h.To, false).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnOutageThatBeganAsAFailoverStaysWithItsFault(t *testing.T) {
	faults := []Cause{
		{Nodes: []string{"broker-2"}, From: after(0), To: after(12)},
		{Nodes: []string{"broker-3"}, From: after(1), To: after(12)},
	}
	each := minuteOf(failover(0, 3, 0), span(admin.TooFewInSync, 3, 9, 0), span(admin.TooFewInSync, 3, 9, 1)).byFault(faults)
	for i, want := range []string{
		"1 of 4 partitions took no writes for 9.0 s: below min ISR",
		"1 of 4 partitions took no writes for 6.0 s: below min ISR; 1 partition was failing already",
	} {
		if got := each[i].Answer(faults[i], start, after(12)).Statements(after(60), false).String(); got != want {
			t.Errorf("fault %d: got %q, want %q", i, got, want)
		}
	}
}

func TestACutOwnsTheWaitForAPeerWithAnEarlierFault(t *testing.T) {
	wait := span(admin.AwaitsFollower, 10, 14, 0)
	wait.Causes = []string{"broker-2"}
	each := minuteOf(wait).byFault([]Cause{
		{Nodes: []string{"broker-2"}, From: after(0)}, {Nodes: []string{"broker-3"}, Peers: []string{"broker-2"}, From: after(10)},
	})
	if len(each[0].Spans) != 0 || len(each[1].Spans) != 1 {
		t.Errorf("the first fault has %+v, and the cut %+v", each[0].Spans, each[1].Spans)
	}
}

func TestAGapMayHideAnOutageUnlessAllHadEndedBeforeIt(t *testing.T) {
	for name, test := range map[string]struct {
		spans     []Span
		isPartial bool
	}{
		"no outage":       {nil, true},
		"an open outage":  {[]Span{span(admin.Leaderless, 1, -1, 0)}, true},
		"an ended outage": {[]Span{span(admin.Leaderless, 1, 5, 0)}, false},
	} {
		h, a := minuteOf(test.spans...), Answer{}
		h.Gaps = []admin.Gap{{From: after(20), To: after(40)}}
		if h.doubtGaps(&a, Cause{From: start}); !a.HasGap || a.IsPartial != test.isPartial {
			t.Errorf("%s: got %+v", name, a)
		}
	}
}

func TestDividingAHistoryAgainDropsTheSpansOfElections(t *testing.T) {
	election := failover(1, 2, 0)
	election.IsOfElection = true
	if got := minuteOf(election, failover(3, 4, 1)).Divided(nil).Spans; len(got) != 1 || got[0].IsOfElection {
		t.Errorf("got %+v", got)
	}
}
