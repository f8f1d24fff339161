package impact

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/testkit/eventtest"
	"kdrill/admin/values/logs"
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

// otherFaultsOfStories are f2, f3 and f4.
var otherFaultsOfStories = []admin.Event{
	{Subject: "broker-1", Detail: admin.Faulted{Verb: "kill"}},
	{Subject: "broker-3", Detail: admin.Faulted{Verb: "kill"}},
	{Subject: "broker-4", Detail: admin.Faulted{Verb: "pause"}},
}

// other marks a span that another fault has caused.
func other(s failure.Span) failure.Span { return causedBy("f2", s) }

func causedBy(id string, s failure.Span) failure.Span {
	s.Cause = id
	return s
}

func (s story) impact() Impact {
	setup := &admin.Setup{Mode: "zookeeper", Timing: "brisk", Session: 2 * time.Second, Written: []string{"orders"}}
	setup.ReplicaLag = 3 * time.Second
	target := failure.Target{Event: admin.Event{At: began, Subject: s.node, Fault: "f1", Detail: admin.Faulted{Verb: s.verb, Setup: setup}}}
	if s.change != nil {
		s.change(&target)
	}
	spans := slices.Clone(s.spans)
	for i := range spans {
		spans[i].Cause = cmp.Or(spans[i].Cause, "f1")
	}
	faults := []failure.Fault{{Targets: []failure.Target{target}, Partitions: 300}}
	for n, e := range otherFaultsOfStories {
		e.At, e.Fault = began, fmt.Sprint("f", n+2)
		if slices.ContainsFunc(spans, func(s failure.Span) bool { return s.Cause == e.Fault }) {
			faults = append(faults, failure.Fault{Targets: []failure.Target{{Event: e}}})
		}
	}
	if target.Event.Faulted().Turn > 0 {
		faults[0].Targets = append(faults[0].Targets, target)
	}
	if s.title == emptyCluster {
		faults[0].Partitions = 0
	}
	return All(failure.Failure{Faults: faults, Spans: spans, AsOf: after(20).Moment()})[0]
}

const emptyCluster = "the cluster is empty"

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
			Records: logs.LostRecords{Records: records, Acknowledged: records, IsCommitted: true}, UncleanLeader: "broker-3",
		}), failover),
		killed("a truncation", losing(failure.Loss{Records: logs.LostRecords{Records: records}}), failover),
		killed("a truncation with a writer that uses acks=1",
			losing(failure.Loss{Records: logs.LostRecords{Records: records}, HasWeakWriter: true})),
		killed("partitions get no records", nil, slices.Concat(failure.Spans{failover}, silences(n))...),
		killed("a later fault stops partitions", nil, other(span(orders(0, n), failure.Offline, 5, open))),
		killed("an earlier fault has stopped partitions", nil, other(since(span(orders(0, n), failure.Offline, 0, open)))),
		killed("an earlier fault has stopped other partitions", nil, failover, other(since(span(orders(n, n), failure.Offline, 0, open)))),
		killed("groups have no coordinator", nil, append(withoutCoordinator(n), failover)...),
		{"a consumer that is not replaced yet", "kill", "reader-1", failure.Spans{span(unread, failure.NoReader, 0, open)}, nil},
		{"a consumer", "kill", "reader-1", failure.Spans{span(unread, failure.NoReader, 0, 6)}, func(t *failure.Target) {
			t.Group, t.End.At = "billing", after(6).Moment()
		}},
	}
}

// since lets a span begin before the fault of its story.
func since(s failure.Span) failure.Span {
	s.From = failure.At(began.Add(-time.Second))
	return s
}

func withoutCoordinator(groups int) (all failure.Spans) {
	for i := range groups {
		s := span(named(fmt.Sprint("billing-", i)), failure.NoCoordinator, 0, 18, "broker-2")
		s.HasOneReplica = true
		all = append(all, s)
	}
	return all
}

func silences(n int) (all failure.Spans) {
	for i := range n {
		all = append(all, span(named(fmt.Sprint("orders/", i)), failure.NoRecords, 0, 12))
	}
	return all
}

// rareStories have the sentences that the usual faults lack.
func rareStories() []story {
	broker, voter, whole := named("broker-2"), named("coordinator-1"), failure.Subject{}
	failover := span(orders(0, 3), failure.AwaitsElection, 0, 9)
	earlier := since(span(orders(0, 3), failure.Offline, 0, 0))
	refusal := span(orders(0, 3), failure.TooFewInSync, 9, 12)
	slowFailover := failover
	slowFailover.IsTransient = true
	stalled := func(until float64) failure.Spans {
		elected := span(orders(0, 1), failure.NewLeader, 2.6, 2.6, "broker-1")
		return failure.Spans{span(orders(0, 1), failure.AwaitsFollower, 0, until, "broker-2"), elected}
	}
	waiting := span(named("shop"), failure.CannotWrite, 0, open)
	waiting.Wait = &waits.Wait{Does: "write"}
	follows := func(t *failure.Target) { t.IsOfFollower = true }
	ends := func(end failure.End) func(*failure.Target) {
		end.At = after(9).Moment()
		return func(t *failure.Target) { t.End = end }
	}

	return []story{
		killed(emptyCluster, nil),
		killed("no quorum prevents the failover", nil, failover, other(span(whole, failure.NoQuorum, 0, 8))),
		killed("a leader has missed its election", nil, span(orders(0, 3), failure.UnawareLeader, 0, 9)),
		killed("a second fault follows", nil, failover, other(refusal)),
		killed("one fault precedes, and one follows", nil, failover, other(earlier), causedBy("f3", refusal)),
		killed("a pause precedes", nil, failover, causedBy("f4", earlier)),
		killed("a pause precedes, and a kill follows", nil, failover, causedBy("f4", earlier), other(refusal)),
		killed("a failover outlasts its forecast", nil, slowFailover),
		{"a new leader restarts the timeout", "pause-replication", "broker-2", stalled(7.1), follows},
		{"that does not explain all", "pause-replication", "broker-2", stalled(12), follows},
		killed("only a group suffers", nil, withoutCoordinator(1)...),
		killed("a group and a loss", losing(failure.Loss{Records: logs.LostRecords{Records: 5, IsCommitted: true}}),
			append(withoutCoordinator(1), failover)...),
		killed("a group and a truncation", losing(failure.Loss{Records: logs.LostRecords{Records: 5}}),
			append(withoutCoordinator(1), failover)...),
		killed("no log shows the loss of an unclean election", losing(failure.Loss{UncleanLeader: "broker-3"}), failover),
		killed("the cluster is taken down", ends(failure.End{Unmeasured: "the cluster was taken down"}), failover),
		killed("Apache's timeouts", func(t *failure.Target) { t.Event.Faulted().Setup.Session = 18 * time.Second }, failover),
		{"a mark", "mark", "broker-2", nil, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Text = "cable pulled" })
			t.Losses = []failure.Loss{{}}
		}},
		killed("only its symptom shows a fault", func(t *failure.Target) { t.IsLate = true }, failover),
		{"a crash", "exit", "broker-2", failure.Spans{failover}, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Text = "no space left on device" })
		}},
		{"a kill ends a pause", "pause", "broker-2", failure.Spans{failover}, ends(failure.End{Next: &admin.Event{Subject: "broker-2"}})},
		{"a broker returns", "kill", "broker-2", failure.Spans{failover, span(broker, failure.CatchingUp, 15, open)}, nil},
		{"a rolling restart", "restart", "broker-2", failure.Spans{span(broker, failure.Dead, 0, 1)}, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Turn = 1 })
			t.End.At = after(9).Moment()
		}},
		{"a slow link", "slow", "broker-2", nil, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Extent = "100ms" })
			t.End.At = after(9).Moment()
		}},
		{"nothing is written", "pause-replication", "broker-2", failure.Spans{span(broker, failure.NothingToFetch, 0, open)}, follows},
		{"no test client writes", "pause-replication", "broker-2", failure.Spans{failover}, func(t *failure.Target) {
			t.IsOfFollower, t.Event.Faulted().Setup.Written = true, nil
		}},
		{"the quorum elects", "kill", "coordinator-1", failure.Spans{
			span(voter, failure.Dead, 0, open), span(whole, failure.Electing, 0, 1),
		}, nil},
		{"the quorum was lost", "kill", "coordinator-1", failure.Spans{span(whole, failure.NoQuorum, 0, 9)}, nil},
		{"the lost quorum delays a failover", "kill", "coordinator-1", failure.Spans{
			span(whole, failure.NoQuorum, 0, 8), other(failover),
		}, nil},
		{"the proxy fails requests", "fail", admin.Applications, failure.Spans{waiting}, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Extent = "produce" })
		}},
		{"nobody uses the proxy", "fail", admin.Applications, nil, func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Extent = "produce" })
		}},
	}
}

// fromLogs returns absences that only the logs of partitions show.
func fromLogs() (all []Impact) {
	moment := func(seconds float64) admin.Beginning {
		return admin.Beginning{Kind: admin.Inferred, Earliest: after(seconds).Moment(), Latest: after(seconds).Moment()}
	}
	for _, n := range []int{0, 1, 2, 250} {
		a := admin.Absence{Broker: 2, Began: moment(0), Ended: moment(9), End: admin.LedAgain}
		if n > 0 {
			a.Failed = []admin.FailedPartitions{{Condition: admin.Leaderless, Partitions: orders(0, n).Partitions}}
		}
		all = append(all, OfAbsences([]admin.Absence{a}, after(20).Moment(), Present{})...)
	}

	topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}}}}
	brokers := []admin.Broker{{ID: 1, Registered: true}, {ID: 2, GoneAt: began}}
	s := &admin.Snapshot{At: began, Brokers: brokers, Topics: []*admin.Topic{topic}}
	return append(all, Departures(Present{Now: after(20).Moment(), Snapshot: s}, func(*admin.Broker) bool { return true })...)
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
	isShown := map[string]bool{} // each sentence stands once
	tell := func(title string, s story) {
		i := s.impact()
		fmt.Fprintf(&got, "# %s\n%s\n", title, i.Headline())
		for _, sentence := range slices.Concat(i.Costs()[1:], Remarks(&i), []string{i.Course(i.AsOf).Sentence}) {
			if !isShown[sentence] {
				fmt.Fprintf(&got, "  %s\n", sentence)
			}
			isShown[sentence] = true
		}
		got.WriteString("\n")
	}
	for n := range withCount(1) {
		for _, count := range []int{1, 2, 250} {
			s := withCount(count)[n]
			tell(fmt.Sprintf("%s, %d", s.title, count), s)
		}
	}
	for _, s := range append(withoutCount(), rareStories()...) {
		tell(s.title, s)
	}
	got.WriteString("# from the logs\n")
	for _, i := range fromLogs() {
		fmt.Fprintln(&got, i.Headline())
	}
	requireAllSentences(t, got.String())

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

func requireAllSentences(t *testing.T, text string) {
	source, err := os.ReadFile("sentences.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`= "(.*)"`).FindAllStringSubmatch(string(source), -1) {
		if !regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(m[1]), "%s", ".+")).MatchString(text) {
			t.Errorf("no story shows %q", m[1])
		}
	}
}
