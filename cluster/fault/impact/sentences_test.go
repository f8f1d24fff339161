package impact

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
)

var update = flag.Bool("update", false, "write testdata/sentences.txt again")

var began = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// after returns a time of a story. A negative one has not come yet.
func after(seconds float64) failure.Time {
	if seconds < 0 {
		return failure.Time{}
	}
	return failure.At(began.Add(time.Duration(seconds * float64(time.Second))))
}

const open = -1

func span(subject failure.Subject, state failure.State, from, to float64, nodes ...string) failure.Span {
	return failure.Span{Subject: subject, State: state, From: after(from), To: after(to), Nodes: nodes}
}

func named(name string) failure.Subject { return failure.Subject{Name: name} }

func orders(from, n int) (subject failure.Subject) {
	for i := range n {
		subject.Partitions = append(subject.Partitions, admin.TopicPartition{Topic: "orders", Partition: int32(from + i)})
	}
	return subject
}

// story has one fault in a cluster of 300 partitions, 20 s later. All spans belong to it.
type story struct {
	title, verb, node string
	spans             failure.Spans
	change            func(*failure.Target)
}

func (s story) impact() Impact {
	setup := &admin.Setup{Mode: "zookeeper", Timing: "brisk", Session: 2 * time.Second, Written: []string{"orders"}}
	target := failure.Target{Event: admin.Event{At: began, Kind: admin.KindFault, Subject: s.node, New: s.verb, Fault: "f1", Setup: setup}}
	if s.change != nil {
		s.change(&target)
	}
	spans := slices.Clone(s.spans)
	for i := range spans {
		spans[i].Cause = "f1"
	}
	faults := []failure.Fault{{Targets: []failure.Target{target}, Partitions: 300}}
	return All(failure.Failure{Faults: faults, Spans: spans, AsOf: after(20).Moment()})[0]
}

func killed(title string, change func(*failure.Target), spans ...failure.Span) story {
	down := failure.Spans{span(named("broker-2"), failure.Dead, 0, open), span(named("broker-2"), failure.Unregistered, 2, open)}
	return story{title, "kill", "broker-2", append(down, spans...), change}
}

func losing(loss failure.Loss) func(*failure.Target) {
	loss.At, loss.Partition = after(3).Moment(), "orders/0"
	return func(t *failure.Target) { t.Losses = []failure.Loss{loss} }
}

// withCount returns the stories whose sentences count something.
func withCount(n int) []story {
	records := int64(n)
	failover := span(orders(0, n), failure.AwaitsElection, 0, 2.1, "broker-2")
	failover.IsTransient = true
	unread := orders(0, n)
	unread.Name = "billing"

	return []story{
		killed("a failover", nil, failover),
		killed("no replica is left", nil, span(orders(0, n), failure.Offline, 0, open, "broker-2")),
		killed("below min ISR", nil,
			span(orders(0, n), failure.TooFewInSync, 0, 9, "broker-2"), span(orders(n, 1), failure.AwaitsElection, 0, 2)),
		{"a cut-off leader", "cut", "broker-2", failure.Spans{span(orders(0, n), failure.StaleLeader, 0, 9)}, nil},
		{"a cut-off leader beside an outage", "cut", "broker-2", failure.Spans{
			span(orders(0, n), failure.StaleLeader, 0, 9), span(orders(n, 2), failure.TooFewInSync, 0, 9, "broker-2"),
		}, nil},
		killed("states that kdrill could not read", nil, span(orders(0, n), failure.Unknown, 0, 9)),
		killed("an unclean election", losing(failure.Loss{
			Records: admin.LostRecords{Records: records, Acknowledged: records, IsCommitted: true}, UncleanLeader: "broker-3",
		}), failover),
		killed("a truncation", losing(failure.Loss{Records: admin.LostRecords{Records: records}}), failover),
		killed("a truncation with a writer that uses acks=1",
			losing(failure.Loss{Records: admin.LostRecords{Records: records}, HasWeakWriter: true})),
		{"a consumer", "kill", "reader-1", failure.Spans{span(unread, failure.NoReader, 0, 6)}, func(t *failure.Target) {
			t.Group, t.End.At = "billing", after(6).Moment()
		}},
	}
}

func withoutCount() []story {
	broker := named("broker-2")
	waited := span(named("writer-1"), failure.CannotWrite, 0, 14)
	waited.Wait = &waits.Wait{Does: "write"}
	recovered := func(t *failure.Target) { t.IsUndone, t.End.At = true, after(9).Moment() }

	stalled := span(orders(0, 1), failure.AwaitsFollower, 0, 5, "broker-2")
	stalled.IsTransient = true

	return []story{
		{
			"a follower does not fetch", "pause-replication", "broker-2",
			failure.Spans{span(broker, failure.NotFetching, 0, open), stalled},
			func(t *failure.Target) { t.IsOfFollower = true },
		},
		{"two brokers wait for each other", "cut", "broker-2", failure.Spans{
			span(orders(0, 1), failure.AwaitsFollower, 0, 5, "broker-2"), span(orders(1, 1), failure.AwaitsFollower, 0, 5, "broker-1"),
		}, func(t *failure.Target) { t.Peers = []string{"broker-1"} }},
		{"only one of them still waits", "cut", "broker-2", failure.Spans{
			span(orders(0, 1), failure.AwaitsFollower, 0, open, "broker-2"), span(orders(1, 1), failure.AwaitsFollower, 0, 5, "broker-1"),
		}, func(t *failure.Target) { t.Peers = []string{"broker-1"} }},
		{
			"the first readings", "pause-replication", "broker-2",
			failure.Spans{span(orders(0, 1), failure.Unknown, 19.5, open)},
			func(t *failure.Target) { t.Event.At = after(19.5).Moment() },
		},
		killed("no partition fails", nil),
		killed("a client waits longer than the cluster", nil, span(orders(0, 3), failure.AwaitsElection, 0, 2), waited),
		killed("a group pauses", nil, span(orders(0, 3), failure.AwaitsElection, 0, 2), span(named("billing"), failure.NoCommit, 0, 12)),
		killed("kdrill was away", nil, span(failure.Subject{}, failure.NotWatching, 0, 15)),
		{"the session still runs", "kill", "broker-2", failure.Spans{span(broker, failure.Dead, 0, open)}, func(t *failure.Target) {
			t.Session = 30 * time.Second
		}},
		{"a long pause", "pause", "broker-2", failure.Spans{
			span(broker, failure.Paused, 0, 8), span(broker, failure.Unregistered, 2, 8.5), span(broker, failure.CatchingUp, 8, 9),
			span(orders(0, 3), failure.AwaitsElection, 0, 2),
		}, recovered},
		{"a short pause", "pause", "broker-2", failure.Spans{
			span(broker, failure.Paused, 0, 1), span(broker, failure.CatchingUp, 1, 1),
			span(orders(0, 3), failure.AwaitsFollower, 0, 1, "broker-2"),
		}, recovered},
		{"the quorum is lost", "kill", "coordinator-1", failure.Spans{
			span(named("coordinator-1"), failure.Dead, 0, open), span(failure.Subject{}, failure.NoQuorum, 0, open),
		}, nil},
	}
}

func TestEachSentenceReadsWellForOneTwoAndMany(t *testing.T) {
	var got strings.Builder
	tell := func(title string, s story) {
		i := s.impact()
		fmt.Fprintf(&got, "# %s\n%s\n", title, i.Headline())
		for _, sentence := range append(Remarks(&i), i.Course(i.AsOf).Sentence) {
			fmt.Fprintf(&got, "  %s\n", sentence)
		}
		got.WriteString("\n")
	}
	for n := range withCount(1) {
		for _, count := range []int{1, 2, 250} {
			s := withCount(count)[n]
			tell(fmt.Sprintf("%s, %d", s.title, count), s)
		}
	}
	for _, s := range withoutCount() {
		tell(s.title, s)
	}

	const path = "testdata/sentences.txt"
	if *update {
		if err := os.WriteFile(path, []byte(got.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || string(want) != got.String() {
		t.Errorf("the sentences differ from %s (%v); compare them after a run with -update:\n%s", path, err, &got)
	}
}
