package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func spanOf(condition admin.Condition, node string, from, to float64) outage.Span {
	return outage.Span{
		Condition: condition, Node: node, From: after(from), To: after(to), Partitions: []admin.TopicPartition{{Topic: "orders"}},
	}
}

func seenSince(from float64, spans ...outage.Span) outage.History {
	return outage.History{From: after(from), To: after(20), Spans: spans}
}

func TestSharesAreComputedAgainAfterEachChangeOfTheirEvidence(t *testing.T) {
	for name, test := range map[string]struct {
		overAt time.Time
		change func(*Ledger)
		isSame bool
	}{
		"an open fault":      {time.Time{}, func(*Ledger) {}, true},
		"an old recovery":    {after(5), func(*Ledger) {}, true},
		"a recent recovery":  {after(18), func(*Ledger) {}, false},
		"a new recovery":     {time.Time{}, func(l *Ledger) { l.clocks[0].OverAt = after(5) }, false},
		"a step":             {time.Time{}, func(l *Ledger) { l.clocks[0].Resumed = time.Second }, false},
		"an idle follower":   {time.Time{}, func(l *Ledger) { l.clocks[0].WasIdle = true }, false},
		"a wait of a client": {time.Time{}, func(l *Ledger) { l.addAll(stallEvent(1, 2, true)) }, false},
		"an outage": {
			time.Time{}, func(l *Ledger) { l.outages.History = seenSince(-9, spanOf(admin.Leaderless, "broker-1", 0, 2)) }, false,
		},
	} {
		l := Ledger{asOf: after(20), clocks: []*Clock{killedAt(1, 0, 0)}}
		l.clocks[0].OverAt = test.overAt
		l.Story()
		test.change(&l)
		if got := l.hasSameShares(l.records()); got != test.isSame {
			t.Errorf("%s: the shares still hold: %v", name, got)
		}
	}
}

func TestALateFaultGetsTheOutageBeforeItWasNoticed(t *testing.T) {
	c := killedAt(1, 0, 0)
	c.Late = true
	got := recordsOf([]Clock{*c}, seenSince(-60, spanOf(admin.AwaitsElection, "broker-1", -8, -1.5)))[0].Answer.Worst.Longest
	if got != 6500*time.Millisecond {
		t.Errorf("got an outage of %v, want 6.5 s", got)
	}
}

func TestElectionsStandInOnlyForAnOutageThatNoReadingHasShown(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	read, unread := seenSince(-60), seenSince(5)
	stopped := func(c *Clock) { c.Fault.New = string(cluster.Stop) }
	stillOffline := func(c *Clock) { c.gaps[at] = outage.Period{Partition: at, From: start} }
	for name, test := range map[string]struct {
		change func(*Clock)
		seen   outage.History
		want   bool
	}{
		"a crash between two readings": {func(*Clock) {}, read, true},
		"a cut-off leader was seen":    {func(*Clock) {}, seenSince(-60, spanOf(admin.StaleLeader, "broker-1", 0, 2)), false},
		"an unknown beginning":         {func(c *Clock) { c.Late = true }, unread, false},
		"a stop that was read":         {stopped, read, false},
		"a stop that was not read":     {stopped, unread, true},
		"still offline":                {stillOffline, unread, true},
		"readings show no such thing":  {stillOffline, read, false},
		"no event shows it offline":    {func(c *Clock) { stillOffline(c); c.deposed = nil }, unread, false},
	} {
		c := killedAt(1, 0, 2)
		c.gaps = leaderGaps{at: {Partition: at, From: start, To: after(2)}}
		test.change(c)
		if got := recordsOf([]Clock{*c}, test.seen)[0].Answer; got.IsOfElections != test.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestAContinuedOutageIsALowerLimitIfItsBeginningIsUnknown(t *testing.T) {
	spans := []outage.Span{
		spanOf(admin.ConditionUnknown, "", -3, 0),
		spanOf(admin.AwaitsFollower, "broker-2", 0, 5),
		spanOf(admin.AwaitsElection, "broker-1", 5, 8),
	}
	for name, test := range map[string]struct {
		spans         []outage.Span
		wasIdle, want bool
	}{
		"a known beginning": {spans[1:], false, false},
		"an idle pause":     {spans[1:], true, true},
		"an unknown state":  {spans, false, true},
	} {
		pause := faultAt(0, cluster.PauseReplication, "broker-2", func(a *Record) { a.WasIdle = test.wasIdle }).Clock
		got := recordsOf([]Clock{pause, *killedAt(1, 5, 0)}, seenSince(-60, test.spans...))[1].Answer.Continued
		if got.Length != 8*time.Second || got.IsAtLeast != test.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
