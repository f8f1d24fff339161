package history

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time { return start.Add(time.Duration(seconds * float64(time.Second))) }

// fault returns the events of a fault: the order, and the end of the process.
func fault(seconds float64, id, node string, verb cluster.Verb, by string) []admin.Event {
	return []admin.Event{
		{
			At: at(seconds), Subject: node, By: by, Fault: id,
			Detail: admin.Faulted{Verb: string(verb), Text: "kdrill " + string(verb) + " " + node},
		},
		{At: at(seconds + 0.01), Subject: node, Fault: id, Detail: admin.Exited{How: "signal 9"}},
	}
}

// recovers returns the end of a fault.
func recovers(seconds float64, id, node string) []admin.Event {
	return []admin.Event{
		{At: at(seconds - 1), Subject: node, Fault: id, Detail: admin.Noted{Kind: admin.KindStarted}},
		{At: at(seconds - 0.1), Subject: node, Fault: id, Detail: admin.Noted{Kind: admin.KindJoined}},
		{At: at(seconds), Subject: node, Fault: id, Detail: admin.Recovered{Took: "8.0 s", Text: "away 7.9 s"}},
	}
}

func stall(seconds float64, kind admin.Kind, subject, by, took string) admin.Event {
	length, _ := time.ParseDuration(took)
	w := waits.Wait{From: at(seconds).Add(-length), Seconds: length.Seconds()}
	return admin.EventJSON{At: at(seconds), Kind: kind, Subject: subject, By: by, New: took, Wait: w.Details()}.Event()
}

func TestFaults(t *testing.T) {
	killed := slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), []admin.Event{
		{At: at(2), Subject: "orders/0", Fault: "f1", Detail: admin.LeaderChanged{From: 2, To: -1}},
		{At: at(2.1), Subject: "orders/0", Fault: "f1", Detail: admin.LeaderChanged{From: -1, To: 1}},
		stall(3, admin.KindWriteStall, "orders/0", "writer-1", "2.5s"),
	})
	for name, c := range map[string]struct {
		events []admin.Event
		want   string // id, what, by, recovery, affected, longest wait
		says   string
	}{
		"recovered": {
			slices.Concat(killed, recovers(8, "f1", "broker-2")), "f1|broker-2 killed|console|8.0 s (away 7.9 s)|writer-1|2.5 s",
			"+8.0 s  healed: broker-2",
		},
		"open": {killed, "f1|broker-2 killed|console|not yet|writer-1|2.5 s", "The fault is still active after 3.0 s."},
		"taken down": {
			append(killed, admin.Event{At: at(9), Subject: "cluster", Detail: admin.Noted{Kind: admin.KindDown}}),
			"f1|broker-2 killed|console|?|writer-1|2.5 s",
			"The recovery is unknown, because the cluster was taken down.",
		},
		"on its own": {
			fault(0, "f1", "broker-2", cluster.OwnExit, ""), "f1|broker-2 died|itself|not yet|?|",
			"The fault is still active after 10 ms.",
		},
		"nobody waited": {
			slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), recovers(8, "f1", "broker-2")),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|?|", "",
		},
		"a client waits longer than the cluster": {
			slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), recovers(8, "f1", "broker-2"), []admin.Event{
				stall(9, admin.KindWriteStall, "billing", "proxy-1", "4s"), stall(20, admin.KindWriteStall, "mail", "proxy-1", "4s"),
			}),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|billing|4.0 s", "billing could not write for 4.0 s",
		},
		"a partition still has no leader": {
			killed[:3], "f1|broker-2 killed|console|not yet|?|2.0 s",
			"waited for a leader",
		},
		"events were missed": {
			slices.Concat(killed[:2], []admin.Event{
				{At: at(2), Subject: admin.EventsMissed, Fault: "f1", Detail: admin.ReachChanged{}},
			}, recovers(8, "f1", "broker-2")),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|?|", "",
		},
		"an application whose name has a slash, with the reason for its wait": {
			slices.Concat(killed[:4], []admin.Event{{
				At: at(30), Subject: "team/7", By: "proxy-1", Detail: admin.Waited{For: 30 * time.Second, Wait: waits.Wait{
					Software: "apache-kafka-java", Partition: waits.Partition{Topic: "orders"}, From: at(0), Seconds: 30,
					Steps: []waits.Step{{At: at(30), What: waits.LostConnection, Broker: 2, Seconds: 30}},
				}.Details()},
			}}),
			"f1|broker-2 killed|console|not yet|team/7|30.0 s",
			"the cluster had no leader for the partition; then the client waited for a response of broker-2 (request.timeout.ms)",
		},
	} {
		all := ofEvents(Source{Cluster: "shop", Events: c.events, Now: at(30)})
		if len(all) != 1 {
			t.Errorf("%s: %d faults", name, len(all))
			continue
		}
		f := &all[0]
		if got := strings.Join([]string{f.ID, f.What, f.By, f.Duration(), f.Affected(), f.Wait()}, "|"); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if text := f.Report(nil, false).Document.Text(0); !strings.Contains(text, c.says) || strings.Contains(text, "Drill") {
			t.Errorf("%s: the report does not say %q:\n%s", name, c.says, text)
		}
	}
}

// A drill is one entry with its own report, if its run was saved and took place on this cluster.
func TestDrill(t *testing.T) {
	by := "drill tutorial"
	events := slices.Concat(
		fault(0, "f1", "broker-1", cluster.Kill, "console"),
		recovers(8, "f1", "broker-1"),
		fault(
			10,
			"f2",
			"broker-2",
			cluster.Kill,
			by,
		),
		recovers(18, "f2", "broker-2"),
		fault(20, "f3", "broker-3", cluster.Kill, by),
		recovers(28, "f3", "broker-3"),
	)
	run := play.Run{
		ID:      "tutorial-1",
		Drill:   "tutorial",
		Began:   at(9),
		Ended:   at(30),
		Verdict: "held",
		Planned: 1,
		Cases:   []play.Case{{Name: "dies", Timeline: events[5:7]}},
	}
	elsewhere := play.Run{
		ID:    "tutorial-0",
		Drill: "tutorial",
		Began: at(-1),
		Ended: at(9),
		Cases: []play.Case{{Timeline: []admin.Event{{At: at(0.5), Subject: "broker-1", Detail: admin.Faulted{}}}}},
	}
	for saved, want := range map[bool]string{
		true:  "f2 drill tutorial: passed 21.0 s, f1 broker-1 killed 8.0 s (away 7.9 s)",
		false: "f3 broker-3 killed 8.0 s (away 7.9 s), f2 broker-2 killed 8.0 s (away 7.9 s), f1 broker-1 killed 8.0 s (away 7.9 s)",
	} {
		source := Source{Events: events, Runs: []play.Run{elsewhere}, Now: at(40)}
		if saved {
			source.Runs = append(source.Runs, run)
		}
		all := ofEvents(source)
		var got []string
		for i := range all {
			got = append(got, fmt.Sprintf("%s %s %s", all[i].ID, all[i].What, all[i].Duration()))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("saved %v: %q, want %s", saved, got, want)
		}
		if f, found := Find(all, "f3"); !found || saved && f.Run.ID != "tutorial-1" {
			t.Errorf("saved %v: f3 finds %+v", saved, f)
		}
	}
}

func TestTheElectionsOfInternalPartitionsAreNotInAnAnswer(t *testing.T) {
	events := fault(0, "f1", "broker-2", cluster.Kill, "console")
	for _, name := range []string{"orders/0", "__consumer_offsets/7"} {
		events = append(events, admin.Event{At: at(2), Subject: name, Detail: admin.LeaderChanged{From: 2, To: 1}})
	}
	const want = "writes stopped for 2.0 s on orders/0"
	if got := ofEvents(Source{Events: events, Now: at(30)})[0]; got.Answer != want || got.Leaderless != 1 {
		t.Errorf("got %q with %d partitions, want %q", got.Answer, got.Leaderless, want)
	}
}

// Before format 9, events had no scope, and a node's next fault replaced the one before.
func TestAnOlderTimelineLeavesNoFaultOpen(t *testing.T) {
	const stored = `[
{"at":"2026-03-01T12:00:00Z","kind":"fault","subject":"broker-2","new":"pause-replication","extent":"pay/0","fault":"f1"},
{"at":"2026-03-01T12:00:05Z","kind":"fault","subject":"broker-2","new":"pause-replication","extent":"pay/1","fault":"f2"},
{"at":"2026-03-01T12:00:08Z","kind":"healed","subject":"broker-2","new":"fetches","fault":"f2"},
{"at":"2026-03-01T12:00:09Z","kind":"recovered","subject":"broker-2","new":"4.0 s","fault":"f2"}]`
	var events []admin.Event
	if err := json.Unmarshal([]byte(stored), &events); err != nil {
		t.Fatal(err)
	}
	if all := ofEvents(Source{Events: events, Now: at(30)}); len(all) != 2 || all[0].State != Recovered || all[1].State != Unknown {
		t.Errorf("got %+v", all)
	}
}

func TestAKillEndsAPauseAndBothAreListed(t *testing.T) {
	events := slices.Concat(
		[]admin.Event{
			fault(0, "f1", "broker-2", cluster.Pause, "console")[0],
			{At: start, Subject: "broker-2", Fault: "f1", Detail: admin.Noted{Kind: admin.KindPaused}},
			{At: at(2), Subject: "orders/0", Fault: "f1", Detail: admin.LeaderChanged{From: 2, To: -1}},
		},
		fault(3, "f2", "broker-2", cluster.Kill, "console"),
		[]admin.Event{{At: at(7), Subject: "orders/0", Fault: "f2", Detail: admin.LeaderChanged{From: -1, To: 1}}},
		recovers(8, "f2", "broker-2"),
	)
	var got []string
	for _, f := range ofEvents(Source{Events: events, Now: at(30)}) {
		got = append(got, strings.Join([]string{f.ID, f.What, string(f.State), f.Duration(), f.Wait()}, "|"))
	}
	want := []string{"f2|broker-2 killed|recovered|5.0 s (away 4.9 s)|7.0 s", "f1|broker-2 paused|ended|ended by f2|7.0 s"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEachReportOfAPauseSaysWhatWasNotMeasured(t *testing.T) {
	events := slices.Concat(fault(0, "f1", "broker-2", cluster.Pause, "console")[:1], recovers(8, "f1", "broker-2"))
	events[0] = events[0].WithSetup(&admin.Setup{
		Engine: "apache-3.9.1", Version: "v1", Mode: "zookeeper", Timing: "brisk", Session: 2 * time.Second,
	})
	f := ofEvents(Source{Cluster: "shop", Events: events, Now: at(30)})[0]

	const caveats = "Connected clients can wait until their request timeout. " +
		"The session timeout is 2 s here, and 18 s with Apache's defaults."
	if f.Affected() != "not measured" || f.Caveats() != caveats {
		t.Errorf("got %q and %q", f.Affected(), f.Caveats())
	}

	d := f.Report(nil, false).Document
	for _, got := range []string{d.Text(0), d.Markdown(), d.HTML()} {
		for _, want := range []string{
			"Local cluster shop, engine apache-3.9.1, 1 March 2026, 12:00 UTC.",
			"Engine apache-3.9.1, ZooKeeper mode, short timeouts, kdrill v1.",
			"until their request timeout", "were not measured", "18 s with Apache", "--timing apache",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("no %q in\n%s", want, got)
			}
		}
	}
}

// ofEvents lists the faults that only a timeline has.
func ofEvents(s Source) []Entry {
	s.Failures = recovery.FromEvents(s.Events)
	return Of(s)
}

func TestAMarkReplacesTheSymptomThatItExplains(t *testing.T) {
	events := []admin.Event{
		fault(0, "f1", "broker-2", cluster.Mark, "recording")[0],
		fault(5, "f2", "broker-2", cluster.Mark, "console")[0],
	}
	if all := ofEvents(Source{Events: events, Now: at(30)}); len(all) != 1 || all[0].ID != "f2" {
		t.Errorf("got %+v, want only f2", all)
	}
}

func TestTheRunOfAFaultHasItsSetupAndTheEventsOfItsWaits(t *testing.T) {
	events := append(fault(0, "f1", "broker-2", cluster.Kill, "console"),
		stall(3, admin.KindWriteStall, "orders/0", "writer-1", "2s"), stall(4, admin.KindReadStall, "billing", "billing", "3s"))
	events[0] = events[0].WithSetup(&admin.Setup{Mode: "kraft"})
	if run := ofEvents(Source{Events: events, Now: at(30)})[0].Run; run.Setup == "" || len(run.Cases[0].Timeline) != len(events) {
		t.Errorf("got the setup %q and the events %+v", run.Setup, run.Cases[0].Timeline)
	}
}

// killed returns the failure of a kill of broker-2 at the start, known for 30 s, with further spans. change may be nil.
func killed(change func(*failure.Target), spans ...failure.Span) failure.Failure {
	target := failure.Target{Event: fault(0, "f1", "broker-2", cluster.Kill, "console")[0]}
	if change != nil {
		change(&target)
	}
	f := failure.Failure{Faults: []failure.Fault{{Targets: []failure.Target{target}, Partitions: 9}}, AsOf: at(30)}
	node := failure.Subject{Name: target.Node()}
	dead := failure.Span{Subject: node, State: failure.Dead, From: failure.At(start), To: failure.At(target.End.At)}
	f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), append(spans, dead), f.AsOf)
	return f
}

func overAt(seconds float64) func(*failure.Target) {
	return func(t *failure.Target) { t.End.At = at(seconds) }
}

// span returns a span of some partitions of orders.
func span(state failure.State, from, to float64, partitions int32) failure.Span {
	s := failure.Span{State: state, From: failure.At(at(from)), To: failure.At(at(to))}
	for id := range partitions {
		s.Partitions = append(s.Partitions, admin.TopicPartition{Topic: "orders", Partition: id})
	}
	return s
}

func TestAFaultIsUnobservedIfAnyPartOfItWasMissed(t *testing.T) {
	aboutCluster := func(kind admin.Kind, note string) admin.Event {
		return admin.EventJSON{At: at(3), Kind: kind, Subject: "cluster", Note: note, Fault: "f1"}.Event()
	}
	for name, test := range map[string]struct {
		failure failure.Failure
		event   admin.Event
		want    bool
	}{
		"it is being read":     {killed(nil), admin.Event{}, false},
		"a gap":                {killed(nil, span(failure.NotWatching, 10, 20, 0)), admin.Event{}, true},
		"a takeover":           {killed(nil, span(failure.NotWatching, 10, 12, 0)), admin.Event{}, false},
		"its beginning":        {killed(nil, span(failure.NotWatching, -1, 2, 0)), admin.Event{}, true},
		"no recovery":          {killed(func(t *failure.Target) { t.End.At, t.End.Unmeasured = at(9), "a bug" }), admin.Event{}, true},
		"no broker answered":   {killed(nil), aboutCluster(admin.KindObserver, "no broker answers"), true},
		"the brokers answered": {killed(nil), aboutCluster(admin.KindObserver, "answers again"), false},
		"a finding":            {killed(nil), aboutCluster(admin.KindFinding, "one rack"), false},
	} {
		source := Source{Events: []admin.Event{test.event}, Failures: []failure.Failure{test.failure}, Now: at(30)}
		if got := Of(source)[0].Unobserved; got != test.want {
			t.Errorf("%s: unobserved: %v", name, got)
		}
	}
}
