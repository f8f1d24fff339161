package outage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestAGapMakesADurationALimit(t *testing.T) {
	gap := func(from, to int) admin.Gap { return admin.Gap{From: after(from), To: after(to)} }
	for name, test := range map[string]struct {
		gaps []admin.Gap
		want string
	}{
		"it hides the end":       {[]admin.Gap{gap(22, 30)}, "for at most 10.0 s"},
		"it hides the beginning": {[]admin.Gap{gap(12, 20)}, "for at least 10.0 s"},
		"it follows the end":     {[]admin.Gap{gap(40, 50)}, "for 10.0 s"},
		"it hides both":          {[]admin.Gap{gap(12, 30)}, "for an unknown time"},
		"one for each":           {[]admin.Gap{gap(12, 20), gap(22, 30)}, "for an unknown time"},
		"long, and then brief":   {[]admin.Gap{gap(40, 50), gap(55, 56)}, "for 10.0 s"},
		"the end, and later":     {[]admin.Gap{gap(22, 30), gap(40, 50)}, "for at most 10.0 s"},
	} {
		h := minuteOf(span(admin.Leaderless, 20, 30, 0))
		h.Gaps = test.gaps
		if got, want := h.answer(), "1 of 4 partitions took no writes "+test.want+": offline; the recording has a gap"; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestABriefGapAfterAnOutageIsNotMentioned(t *testing.T) {
	h := minuteOf(span(admin.Leaderless, 20, 30, 0))
	h.Gaps = []admin.Gap{{From: after(40), To: after(44)}}
	if got, want := h.answer(), "1 of 4 partitions took no writes for 10.0 s: offline"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATakeoverBesideAnOfflinePartitionKeepsMeasuredOutagesExact(t *testing.T) {
	for name, test := range map[string]struct {
		from, to, gapEnd int // of the second outage; the gap begins at 40
		isLimit          bool
	}{
		"it ended before":      {20, 30, 44, false},
		"it ended after":       {20, 46, 44, false},
		"it lasts":             {20, -1, 44, false},
		"it may have ended in": {20, 45, 44, true},
		"it may have begun in": {44, 50, 44, true},
		"the gap was long":     {20, 30, 45, true},
	} {
		h, a := minuteOf(span(admin.Leaderless, 20, -1, 0), span(admin.Leaderless, test.from, test.to, 1)), Answer{}
		h.Gaps = []admin.Gap{{From: after(40), To: after(test.gapEnd)}}
		if h.doubtGaps(&a, Cause{From: start}); !a.HasGap || (a.IsPartial || a.IsEndUnseen) != test.isLimit {
			t.Errorf("%s: got %+v", name, a)
		}
	}
}

func TestPartitionsHaveWorkedOnlyIfTheWholeFaultWasObserved(t *testing.T) {
	never := History{}.Answer(Cause{From: start}, start, time.Time{})
	never.Total = 4
	for _, a := range []Answer{{Total: 4, IsPartial: true}, {Total: 4, HasGap: true}, {Total: 4, IsOfElections: true}, never} {
		if worked, unobserved := a.Unaccounted(); worked != 0 || unobserved != 4 {
			t.Errorf("%+v: %d worked and %d were not observed, want none and all", a, worked, unobserved)
		}
	}
}

func TestTheWordsOfRareAnswers(t *testing.T) {
	two := Share{Partitions: 2, Shortest: 3 * time.Second, Longest: 3 * time.Second}
	for _, test := range []struct {
		answer    Answer
		mayBeSlow bool
		want      string
	}{
		{Answer{Total: 4, Worst: two, IsOfElections: true}, false, "at least 2 partitions had no leader, the longest for 3.0 s"},
		{Answer{}, false, "the cluster has no partitions of its own"},
		{Answer{Total: 4}, true, "no outage was seen; only a client shows delays"},
		{Answer{Total: 4, Worst: two, IsEndUnseen: true}, false, "took no writes for at most 3.0 s; the recording has a gap"},
		{Answer{Total: 4, Worst: two, Reason: admin.AwaitsFollower}, false, ": they waited for a follower's ack"},
		{Answer{Total: 4, Worst: two, Reason: admin.AwaitsElection}, false, ": they waited for a new leader"},
		{Answer{Total: 4, Worst: two, Reason: admin.UnawareLeader, Since: start}, false, ": they have a leader that does not lead"},
	} {
		if got := test.answer.Statements(start, test.mayBeSlow).String(); !strings.HasSuffix(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestAnAnswerNamesTheMostFrequentReason(t *testing.T) {
	for want, conditions := range map[admin.Condition][2]admin.Condition{
		admin.Leaderless:   {admin.Leaderless, admin.TooFewInSync},
		admin.TooFewInSync: {admin.TooFewInSync, admin.Leaderless},
	} {
		h := minuteOf(span(conditions[0], 0, 9, 0, 1), span(conditions[1], 0, 9, 2))
		if a := h.Answer(Cause{From: start}, start, time.Time{}); a.Reason != want || a.WithReason != 2 {
			t.Errorf("got %s for %d partitions, want %s for 2", a.Reason, a.WithReason, want)
		}
	}
}

func TestAHandoverAfterAWaitIsNoLostLeader(t *testing.T) {
	for ms, want := range map[int]string{20: "waited for a follower's ack", 1000: "lost its leader"} {
		election := failover(4, 4, 0)
		election.To = at(4000 + ms)
		if got := minuteOf(deadFollower(0, 4, 0), election).answer(); !strings.HasSuffix(got, want) {
			t.Errorf("%d ms without a leader: got %q, want %q", ms, got, want)
		}
	}
	if got := minuteOf(failover(60, -1, 0)).answer(); !strings.HasSuffix(got, "leader") {
		t.Errorf("a failover has just begun: got %q", got)
	}
}

func TestAnAnswerCountsOnlyTheOtherTroubleOfItsOwnTime(t *testing.T) {
	recovered, open := Cause{From: after(20), To: after(30)}, Cause{From: after(20)}
	for name, test := range map[string]struct {
		fault             Cause
		other             Span
		byOthers, unknown int
	}{
		"after the recovery":       {recovered, failover(40, 45, 0), 0, 0},
		"open, after the recovery": {recovered, failover(40, -1, 0), 0, 0},
		"it has just begun":        {open, failover(60, -1, 0), 1, 0},
		"for no time":              {open, failover(40, 40, 0), 0, 0},
		"unknown for a moment":     {open, span(admin.ConditionUnknown, 40, 41, 0), 0, 0},
		"unknown for long":         {open, span(admin.ConditionUnknown, 40, 45, 0), 0, 1},
	} {
		h := minuteOf()
		h.whole = []Span{test.other}
		if a := h.Answer(test.fault, start, test.fault.To); a.ByOthers != test.byOthers || a.Unknown != test.unknown {
			t.Errorf("%s: got %+v, want %d failing and %d unknown", name, a, test.byOthers, test.unknown)
		}
	}
}

func TestTheTotalGrowsWithANewTopicWhileTheOutcomeIsOpen(t *testing.T) {
	for want, spans := range map[int][]Span{
		14: {failover(0, 2, 0), failover(5, -1, 1)},
		4:  {failover(0, 2, 0), span(admin.ConditionUnknown, 40, -1, 1)},
	} {
		h := minuteOf(spans...)
		h.sizes = append(h.sizes, Step{after(30), 14})
		if got := h.Answer(Cause{From: start}, start, time.Time{}).Total; got != want {
			t.Errorf("got %d partitions, want %d", got, want)
		}
	}

	h := minuteOf()
	h.sizes = append(h.sizes, Step{after(30), 14})
	if got := h.Answer(Cause{From: start}, start, after(20)).Total; got != 4 {
		t.Errorf("got %d partitions, want only the 4 that existed during the fault", got)
	}
}

func TestAnOutageThatOutlastsItsFaultGoesToAnOpenOne(t *testing.T) {
	first := Cause{Nodes: []string{"broker-1"}, From: after(0), To: after(10)}
	open, replaced, ended := first, first, Cause{Nodes: []string{"broker-2"}, From: after(1), To: after(5)}
	open.To, replaced.IsReplaced = time.Time{}, true
	second := Cause{Nodes: []string{"broker-2"}, From: after(1)}
	for name, test := range map[string]struct {
		faults []Cause
		end    int
		want   string
	}{
		"by far":           {[]Cause{first, second}, 20, "refuses 0-10 | refuses 10-20"},
		"it lasts":         {[]Cause{first, second}, -1, "refuses 0-10 | refuses 10-"},
		"by a second":      {[]Cause{first, second}, 11, "refuses 0-11 | "},
		"a replaced fault": {[]Cause{replaced, second}, 11, "refuses 0-10 | refuses 10-11"},
		"no other is open": {[]Cause{first, ended}, 20, "refuses 0-20 | "},
		"both are open":    {[]Cause{open, second}, -1, "refuses 0- | "},
	} {
		each := minuteOf(causedBy(span(admin.TooFewInSync, 0, test.end, 0), "broker-1")).byFault(test.faults)
		if got := spansOf(each[0]) + " | " + spansOf(each[1]); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}

	if each := minuteOf(failover(0, 2, 0)).byFault(nil); len(each) > 0 {
		t.Errorf("got %v without faults", each)
	}
}

func TestOwnersOfUnusualSpans(t *testing.T) {
	late := Cause{Nodes: []string{"broker-2"}, From: after(40), To: after(45), IsLate: true}
	for name, test := range map[string]struct {
		span Span
		want int
	}{
		"it began before, and lasts": {causedBy(deadFollower(30, -1, 0), "broker-2"), 0},
		"after the recovery":         {causedBy(deadFollower(50, 55, 0), "broker-2"), -1},
	} {
		if got := ownerOf(test.span, late); got != test.want {
			t.Errorf("%s: got fault %d, want %d", name, got, test.want)
		}
	}

	pause := []Cause{{Nodes: []string{"broker-2"}, From: after(0), IsOfFollower: true, Partitions: []string{"bills/1"}}}
	if got := CauseOfWait(admin.TopicPartition{}, after(5), after(6), pause, nil); got != 0 {
		t.Errorf("a wait in an unknown partition belongs to fault %d, want the pause", got)
	}
}

func TestAnUnknownStateStaysWithTheOutageBeforeIt(t *testing.T) {
	faults := []Cause{{Nodes: []string{"broker-1"}, From: after(0), To: after(30)}, {Nodes: []string{"broker-2"}, From: after(1)}}
	unknown := func(from, to int) Span { return causedBy(span(admin.ConditionUnknown, from, to, 0), "broker-2") }
	for want, spans := range map[string][]Span{
		"waits 0-4, unknown 4-6, unknown 6-8": {causedBy(deadFollower(0, 4, 0), "broker-1"), unknown(4, 6), unknown(6, 8)},
		"waits 0-31":                          {causedBy(deadFollower(0, 31, 0), "broker-1"), unknown(31, 35)},
		"":                                    {unknown(4, 6)},
	} {
		if got := spansOf(minuteOf(spans...).byFault(faults)[0]); got != want {
			t.Errorf("the first fault has %q, want %q", got, want)
		}
	}
}

func TestTheTotalOfSeveralFaultsIsALimitIfAPartIs(t *testing.T) {
	faults := []Cause{{Nodes: []string{"broker-1"}, From: after(0)}, {Nodes: []string{"broker-2"}, From: after(1)}}
	first := func(s Span) Span { return causedBy(s, "broker-1") }
	second := func(s Span) Span { return causedBy(s, "broker-2") }
	shared := []Span{first(failover(10, 15, 0)), second(failover(15, 20, 0))}
	for _, test := range []struct {
		before, after []Span
		want          string
	}{
		{before: []Span{first(span(admin.ConditionUnknown, 5, 10, 0))}, want: "bills/0 for at least 10.0 s including other faults"},
		{after: []Span{second(span(admin.ConditionUnknown, 20, 25, 0))}, want: "bills/0 for at least 10.0 s including other faults"},
		{before: []Span{second(failover(2, 4, 0))}, want: "bills/0 for 10.0 s including other faults"},
		{after: []Span{second(failover(15, 20, 1))}, want: "bills/0 for 10.0 s including other faults"},
	} {
		h := minuteOf(slices.Concat(test.before, shared, test.after)...)
		if got := h.byFault(faults)[1].Answer(faults[1], start, h.To).Statements(h.To, false).String(); !strings.HasSuffix(got, test.want) {
			t.Errorf("got %q, want the end %q", got, test.want)
		}
	}
}

func TestTheAnswerForAPartOfTheClusterLeavesOutTheRest(t *testing.T) {
	both := span(admin.TooFewInSync, 10, 15, 0)
	both.Partitions = append(both.Partitions, admin.TopicPartition{Topic: "other"})
	f := Cause{From: after(10)}
	own := minuteOf(span(admin.TooFewInSync, 1, 50, 1), both).byFault([]Cause{f})[0]

	const want = "1 of 4 partitions took no writes for 5.0 s: below min ISR; 1 partition was failing already"
	if got := own.OfTopics(map[string]bool{"bills": true}, 4).Answer(f, start, own.To).Statements(own.To, false).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if a := own.Of(firstBill).Answer(f, start, own.To); a.Stopped() != 1 || a.Already != 0 {
		t.Errorf("got %+v, want only bills/0", a)
	}
}
