package recovery

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
)

const threeKills = "0 kill broker-1; 5 kill broker-2; 12 kill broker-3;"

func TestAnOutageIsWhole(t *testing.T) {
	const first = "f1 broker-1 killed: writes stopped for 2.0 s on all 3 partitions "
	const takeover = "0 kill broker-1; 5 kill broker-2; 15 crash; with unknown min ISR; 15.5 take-over; 16 without unknown min ISR;"
	playAll(t, []scenario{
		{"three kills in turn", threeKills + "20 start broker-1,broker-2,broker-3", first + `(over at 21.6)
			f2 broker-2 killed: writes stopped for 16.6 s on all 3 partitions (over at 21.6)
			f3 broker-3 killed: writes stopped for 16.6 s on all 3 partitions (over at 21.1)`},
		{"the counter of a later fault does not begin again", threeKills + "13 end", first + `(open)
			f2 broker-2 killed: writes stopped for 8.0 s so far on all 3 partitions (open)
			f3 broker-3 killed: writes stopped for 8.0 s so far on all 3 partitions (open)`},
		{"a client has waited for both faults", "0 kill broker-1; 1 kill broker-2; 8 start broker-1,broker-2; 10 waited shop orders/0 0", `
			f1 broker-1 killed: writes stopped for 9.6 s on all 3 partitions (over at 9.6)
			f1 shop could not write for 10.0 s.
			f2 broker-2 killed: writes stopped for 9.6 s on all 3 partitions (over at 9.6)
			f2 shop could not write for 10.0 s.`},
		{"the brokers stay dead during a takeover", takeover + "25 start broker-1,broker-2", first + `(over at 26.6)
			f2 broker-2 killed: writes stopped for 21.6 s on all 3 partitions (over at 26.6)`},
		{"min ISR is read again after the failover", "poll 0.1; 0 kill broker-1; 2.6 min-isr 3; 9 start broker-1", `
			f1 broker-1 killed: writes stopped for 10.7 s on all 3 partitions (over at 10.65)`},
		{"an attached console reads min ISR rarely", "with attached; poll 0.1; 0 kill broker-1; 6 min-isr 3; 9 start broker-1", `
			f1 broker-1 went down: writes stopped for at least 4.5 s on all 3 partitions (over at 10.65)`},
		{"min ISR is raised much later", "0 kill broker-1; 6 min-isr 3; 9 start broker-1", `
			f1 broker-1 killed: writes stopped for 4.5 s on all 3 partitions (over at 10.6)`},
		{"a lost quorum gets no part while all nodes start together", `0 kill broker-1,broker-2; 5 kill coordinator-1,coordinator-3
			10 start broker-1,broker-2,coordinator-1,coordinator-3; 10.5 end`, `
			f1 rack a killed: writes stopped for 10.4 s so far on all 3 partitions (open)
			f3 rack a killed: the cluster has had no quorum for 5.5 s (open)`},
		{"a lost quorum has no part in an outage that needs no failover", `0 kill broker-1,broker-2; 5 kill coordinator-1,coordinator-3
			10 start coordinator-1,coordinator-3; 15 end`, `
			f1 rack a killed: writes stopped for 14.9 s so far on all 3 partitions (open)
			f3 rack a killed: the cluster had no quorum for 6.0 s (over at 11)`},
	})
}

func TestAnOutageThatAGapMayHaveEndedIsUnobserved(t *testing.T) {
	const script = "with busy; 0 cut broker-3 broker-2; 3.5 crash; 4.5 take-over; 8 heal broker-3 cut broker-2"
	got := impact.All(newStage(t, t.TempDir()).play(script).failures()[0])[0]
	if !got.IsUnobserved() || !strings.Contains(got.Cost(), "at least") {
		t.Errorf("got %q, unobserved: %v; want a lower limit that counts as unobserved", got.Cost(), got.IsUnobserved())
	}
}

func TestGroupsWithoutACoordinator(t *testing.T) {
	const single = "group reader-1; with offsets; with one offsets replica;"
	const failover = "writes stopped for 2.0 s on all 3 partitions"
	playAll(t, []scenario{
		{"one replica", single + "0 kill broker-3; 20 start broker-3", `
			f1 broker-3 killed: group billing had no coordinator for 21.1 s, and ` + failover + ` (over at 21.65)
			no_coordinator billing 0..21.05~21.15 f1`},
		{"it lasts", single + "0 kill broker-3; 9 end", `
			f1 broker-3 killed: group billing had no coordinator for 8.9 s so far, and ` + failover + ` (open)`},
		{"across a takeover", single + "0 kill broker-3; 8 crash; 9 take-over; 20 start broker-3", `
			f1 broker-3 killed: group billing had no coordinator for 21.1 s, and ` + failover + ` (over at 21.65)`},
		{"attached", single + "with attached; 0 kill broker-3; 20 start broker-3", `
			f1 broker-3 went down: group billing had no coordinator for at least 19.0 s, and … (over at 21.65)`},
		{"an ordinary failover", "group reader-1; with offsets; 0 kill broker-3", `
			f1 broker-3 killed: ` + failover + ` (open)
			no_coordinator billing 0..2 f1`},
		{"another broker", single + "0 kill broker-1", "f1 broker-1 killed: " + failover + " (open)\n no no_coordinator"},
		{"a group without members", "group; with offsets; with one offsets replica; 0 kill broker-3", `
			f1 broker-3 killed: ` + failover + ` (open)
			no no_coordinator`},
	})
}

func TestTheReasonsOfTheLastFault(t *testing.T) {
	const pause, waited = "with busy; 0 pause-replication broker-3 orders/0;", "Writes with acks=all waited for the follower broker-3."
	const restarted = " broker-2 became the leader of orders/0 after 3.0 s, which restarted the timeout."
	const lostQuorum = "0 kill coordinator-1; 1 kill coordinator-3;"
	const quorum = "Nothing could fail over while ZooKeeper had no quorum."
	for script, want := range map[string]string{
		threeKills + "20 end":               "No replica in sync was left to take over. broker-1 and broker-2 were also down.",
		"0 pause broker-1; 1 kill broker-1": "Another fault had a part in this outage: broker-1 paused.",
		"0 kill broker-1; 3 start broker-1; 4 kill coordinator-1; 6 kill broker-2": "",

		lostQuorum + "3 kill broker-1": quorum + " coordinator-1 and coordinator-3 were also down.",

		pause + "15 end":                   waited,
		pause + "3 elect broker-2; 15 end": waited + restarted,
		pause + "6 elect broker-2; 15 end": waited,

		pause + "2.9 with resigned leader; 3 elect broker-2; without resigned leader; 15 end": waited + restarted,
	} {
		f := newStage(t, "").play(script).tracker.ledger.Failure()
		for _, target := range failure.TargetsOf(f.Faults) {
			target.Event = target.Event.WithSetup(&admin.Setup{Mode: "zookeeper", Session: brokerSession, ReplicaLag: replicaLag})
		}
		if got := strings.Join(impact.All(f)[len(f.Faults)-1].Why(), " "); got != want {
			t.Errorf("%s:\n got %q\nwant %q", script, got, want)
		}
	}
}

// A console that knows only the addresses of the brokers polls once a second, in any phase.
func TestTheRangesOfAnAttachedConsoleContainTheTruth(t *testing.T) {
	t.Parallel()
	for _, verb := range []string{"kill", "pause"} {
		for tenths := range 10 {
			script := fmt.Sprintf("with attached; with dated by polls; with busy; poll 1; 0.%d %s broker-1; 12 end", tenths, verb)
			got := impact.All(newStage(t, "").play(script).tracker.ledger.Failure())[0]

			o := got.Outage.Worst.Longest
			began := after(float64(tenths) / 10)
			if !contains(o.From, began) || !contains(o.To, began.Add(brokerSession)) {
				t.Errorf("%s: got %s..%s, and the truth is %s later", script, describeTime(o.From), describeTime(o.To), brokerSession)
			}
			isTooLong := func(s failure.Span) bool { return s.Length(got.AsOf).Min > brokerSession+tick }
			if silences := got.Spans.In(failure.NoRecords); got.Clients() != "" || slices.ContainsFunc(silences, isTooLong) {
				t.Errorf("%s: got %q with %q, want at most %s", script, got.Clients(), describeSpans(silences), brokerSession)
			}
		}
	}
}

func TestAnAttachedConsoleFindsAProducerThatHangs(t *testing.T) {
	const script = "with attached; with busy; poll 1; 0.3 pause broker-1; with hanging orders/0; 15.3 without hanging orders/0"
	got := impact.All(newStage(t, "").play(script).tracker.ledger.Failure())[0]
	silence := got.Spans.In(failure.NoRecords).Longest(got.AsOf)
	if silence == nil || got.NoRecords() == "" {
		t.Fatalf("found no silence in %q", describeSpans(got.Spans))
	}
	if l := silence.Length(got.AsOf); l.Min > 15*time.Second || l.Max < 15*time.Second {
		t.Errorf("got %#v, and the truth is 15 s", l)
	}
}

// contains allows for a reading in the middle of a tick, which has the state of its beginning.
func contains(t failure.Time, truth time.Time) bool {
	return t.Earliest.Before(truth.Add(tick)) && t.Latest.After(truth.Add(-tick))
}
