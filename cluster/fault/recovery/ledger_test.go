package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
)

func TestWhatTheTrackerAddsToTheTimeline(t *testing.T) {
	for name, test := range map[string]struct {
		script string
		kind   admin.Kind
		want   string
	}{
		"the time without a leader": {"0 kill broker-1", admin.KindLeader, "2 orders/0 broker-2: 2.0 s without a leader"},
		"a handover":                {"0 stop broker-1", admin.KindLeader, "0 orders/0 broker-2: "},
		"a leader that still runs":  {"0 cut broker-1", admin.KindLeader, "2 orders/0 broker-2: "},
		"a recovery": {
			"0 kill broker-1; 3 start broker-1", admin.KindRecovered, "4.6 broker-1 4.6 s: writes stopped for 2.0 s on all 3 partitions",
		},
		"a takeover repeats no recovery": {
			"0 stop broker-1; 3 start broker-1; 6 crash; take-over", admin.KindRecovered,
			"4.6 broker-1 4.6 s: all 3 partitions stayed writable",
		},
		"more records may be lost": {
			"0 stop broker-1; 3 start broker-1; 4 truncate-committed broker-1 orders/0 7", admin.KindRecovered,
			"4.6 broker-1 4.6 s: at least 7 records lost in orders/0",
		},
		"the first commit":  {"with busy; group reader-1; 0 kill broker-3", admin.KindCommit, "0 billing : |2.5 billing 2.5s: "},
		"a paused consumer": {"group reader-1; 0 pause reader-1; 3 resume reader-1", admin.KindReadStall, "3 billing 3s: "},
		"one symptom":       {"with attached; 0 with silent broker-1; 20 end", admin.KindFault, "4.95 broker-1 mark: does not answer"},
		"one gap": {
			"0 with held up; 5 continue", admin.KindObserver,
			"5 " + admin.RecordingInterrupted + " : was interrupted for up to 5 s: its process was held up",
		},
	} {
		var got []string
		for _, e := range newStage(t, t.TempDir()).play(test.script).timeline {
			if e.Kind() == test.kind {
				got = append(got, fmt.Sprintf("%s %s %s: %s", second(e.At), e.Subject, e.Words().New, e.Words().Note))
			}
		}
		if got := strings.Join(got, "|"); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestWhichFaultsShareAFailure(t *testing.T) {
	const first = "0 kill broker-1; 3 start broker-1;"
	for script, want := range map[string]int{
		first + "4 kill broker-2":                               2,
		first + "6 kill broker-2":                               1,
		first + "4 waits writer-1 orders/0 0; 6 kill broker-2":  2,
		first + "4 waits writer-1 orders/0 0; 70 kill broker-2": 1,
		"0 kill broker-1; 3 down; 6 kill broker-2":              1,
	} {
		if got := len(newStage(t, "").play(script).shown.LatestFaults); got != want {
			t.Errorf("%s: the status has %d faults, want %d", script, got, want)
		}
	}
}

func TestWhatHindersARecovery(t *testing.T) {
	for script, want := range map[string]string{
		"0 kill broker-1": "",
		"0 kill coordinator-1,coordinator-2; 1 kill broker-1":          "no quorum, so no failover: only 1 of 3 ZooKeeper nodes run",
		"0 kill broker-1,broker-2; 5 kill broker-3":                    "restart broker-3 first: it has all records of 3 partitions",
		"0 kill broker-1,broker-2; 5 kill broker-3; 10 start broker-3": "",
	} {
		got := ""
		for _, f := range newStage(t, "").play(script).shown.LatestFaults {
			got = cmp.Or(got, f.Main().Hindrance)
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func TestOnlyFaultsOfTheUserCountAsOrdered(t *testing.T) {
	s := newStage(t, "").play("group reader-1; 0 kill broker-1; 1 mark broker-2; 1 kill reader-1; 3 lost orders/0 5")
	if got := OrderedFaults(s.shown); len(got) != 1 || got[0].Broker != 1 || got[0].Losses["orders/0"].Records != 5 {
		t.Errorf("got %+v, want the kill of broker-1 with its loss", got)
	}
}

// A supervisor runs for days, and its readers compare no contents.
func TestAFailureStopsChangingAfterItsEnd(t *testing.T) {
	s := newStage(t, "").play("0 kill broker-1; 3 start broker-1; 70 end")
	before := s.tracker.ledger.Failure()
	s.play("75 waited writer-1 orders/0 72; 80 with silent broker-2; 85 without silent broker-2; 220 end")
	if now := s.tracker.ledger.Failure(); !now.IsSame(before) || !now.AsOf.Equal(before.AsOf) {
		t.Errorf("it has changed until %v:%s", now.AsOf, differences(now, before))
	}
	if kept := s.tracker.ledger.sources.Spans(); len(kept) > 0 {
		t.Errorf("the sources keep %q", describeSpans(kept))
	}
}

func TestAConsoleWithoutASupervisorFindsAFailure(t *testing.T) {
	var l Ledger
	s := newStage(t, "").play("with attached; 0 end")
	watchUntil := func(end float64) {
		for s.now.Before(after(end)) {
			before := s.seen
			s.runUntil(s.now.Add(tick))
			for _, e := range changesBetween(before, s.seen) {
				l.Observe(Evidence{Event: &e, Now: s.now})
			}
			l.Observe(Evidence{Snapshot: s.seen, Now: s.now})
		}
	}
	watchUntil(1)
	s.play("kill broker-1; end")
	watchUntil(5)
	s.play("start broker-1; end")
	watchUntil(10)

	want := []string{" broker-1 went down: writes stopped for about 1.9 s on all 3 partitions (over at 6.6)"} // it has no id
	if got := describeFaults(l.Failure()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
