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
	"kdrill/admin/outage"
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
			At:      at(seconds),
			Kind:    admin.KindFault,
			Subject: node,
			New:     string(verb),
			Note:    "kdrill " + string(verb) + " " + node,
			By:      by,
			Fault:   id,
		},
		{At: at(seconds + 0.01), Kind: admin.KindExit, Subject: node, New: "signal 9", Fault: id},
	}
}

// recovers returns the end of a fault.
func recovers(seconds float64, id, node string) []admin.Event {
	return []admin.Event{
		{At: at(seconds - 1), Kind: admin.KindStarted, Subject: node, Fault: id},
		{At: at(seconds - 0.1), Kind: admin.KindJoined, Subject: node, Fault: id},
		{At: at(seconds), Kind: admin.KindRecovered, Subject: node, New: "8.0 s", Note: "away 7.9 s", Fault: id},
	}
}

func stall(seconds float64, kind admin.Kind, subject, by, took string) admin.Event {
	length, _ := time.ParseDuration(took)
	w := waits.Wait{From: at(seconds).Add(-length), Seconds: length.Seconds()}
	return admin.Event{At: at(seconds), Kind: kind, Subject: subject, By: by, New: took, Wait: w.Details()}
}

func TestFaults(t *testing.T) {
	killed := slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), []admin.Event{
		{At: at(2), Kind: admin.KindOffline, Subject: "orders/0", Old: "broker-2", Fault: "f1"},
		{At: at(2.1), Kind: admin.KindLeader, Subject: "orders/0", Old: "none", New: "broker-1", Fault: "f1"},
		stall(3, admin.KindWriteStall, "orders/0", "writer-1", "2.5s"),
	})
	for name, c := range map[string]struct {
		events []admin.Event
		want   string // id, what, by, recovery, affected, longest wait
		says   string
	}{
		"recovered": {
			slices.Concat(killed, recovers(8, "f1", "broker-2")), "f1|broker-2 killed|console|8.0 s (away 7.9 s)|writer-1|2.5 s",
			"broker-2 killed: over; away for 7.9 s, in sync 100 ms later.",
		},
		"open": {killed, "f1|broker-2 killed|console|not yet|writer-1|2.5 s", "still open after"},
		"taken down": {
			append(killed, admin.Event{At: at(9), Kind: admin.KindDown, Subject: "cluster"}), "f1|broker-2 killed|console|?|writer-1|2.5 s",
			"The recovery is unknown, because the cluster was taken down.",
		},
		"on its own": {
			fault(0, "f1", "broker-2", cluster.KindExit, ""), "f1|broker-2 died|itself|not yet|?|", "still open after",
		},
		"nobody waited": {
			slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), recovers(8, "f1", "broker-2")),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|none seen|", "",
		},
		"a client waits longer than the cluster": {
			slices.Concat(fault(0, "f1", "broker-2", cluster.Kill, "console"), recovers(8, "f1", "broker-2"), []admin.Event{
				stall(9, admin.KindWriteStall, "billing", "proxy-1", "4s"), stall(20, admin.KindWriteStall, "mail", "proxy-1", "4s"),
			}),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|billing|4.0 s", "billing could not write for 4.0 s",
		},
		"a partition still has no leader": {
			killed[:3], "f1|broker-2 killed|console|not yet|none seen|2.0 s",
			"1 partition lost its leader",
		},
		"events were missed": {
			slices.Concat(killed[:2], []admin.Event{
				{At: at(2), Kind: admin.KindObserver, Subject: admin.EventsMissed, Fault: "f1"},
			}, recovers(8, "f1", "broker-2")),
			"f1|broker-2 killed|console|8.0 s (away 7.9 s)|?|", "",
		},
		"an application whose name has a slash, with the reason for its wait": {
			slices.Concat(killed[:4], []admin.Event{{
				At: at(30), Kind: admin.KindWriteStall, Subject: "team/7", By: "proxy-1", New: "30s", Wait: waits.Wait{
					Software: "apache-kafka-java", Partition: waits.Partition{Topic: "orders"}, From: at(0), Seconds: 30,
					Steps: []waits.Step{{At: at(30), What: waits.LostConnection, Broker: 2, Seconds: 30}},
				}.Details(),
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

// The supervisor knows how far an open fault has recovered.
func TestOpenFault(t *testing.T) {
	events := fault(0, "f1", "broker-2", cluster.Kill, "console")
	clock := recovery.Clock{
		Fault:    events[0],
		Broker:   2,
		Times:    recovery.Times{Detected: 2 * time.Second, Led: 2 * time.Second, Outage: 2 * time.Second},
		Progress: recovery.Progress{ToLead: 3, LedAgain: 3},
	}
	clock.Answer = outage.Answer{Total: 9, Worst: outage.Share{Partitions: 3, Shortest: 2 * time.Second, Longest: 2 * time.Second}}
	f := Of(Source{Events: events, Stories: []recovery.Story{recovery.Tell([]recovery.Clock{clock}, outage.History{}, nil, at(5))}})[0]
	const want = "Not recovered yet, after 5.0 s: failure detected after 2.0 s; 3 of 9 partitions took no writes for 2.0 s."
	if f.Recovery != want || f.State != Open {
		t.Errorf("%s: %q, want %q", f.State, f.Recovery, want)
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
		Cases: []play.Case{{Timeline: []admin.Event{{At: at(0.5), Kind: admin.KindFault, Subject: "broker-1"}}}},
	}
	for saved, want := range map[bool]string{
		true:  "f2 drill tutorial: held 21.0 s, f1 broker-1 killed 8.0 s (away 7.9 s)",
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
		events = append(events, admin.Event{At: at(2), Kind: admin.KindLeader, Subject: name, Old: "broker-2", New: "broker-1"})
	}
	const want = "at least 1 partition had no leader, the longest for 2.0 s"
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

func TestTheLongestWaitWithoutClientsIsThatOfTheAnswer(t *testing.T) {
	events := fault(0, "f1", "broker-2", cluster.Kill, "console")
	for isPartial, want := range map[bool]string{true: "7.0 s", false: "8.0 s"} {
		worst := outage.Share{Partitions: 2, Shortest: 7 * time.Second, Longest: 8 * time.Second}
		clock := recovery.Clock{Broker: 2, Fault: events[0], Answer: outage.Answer{Total: 3, Worst: worst, IsPartial: isPartial}}
		f := Of(Source{Events: events, Stories: []recovery.Story{recovery.Tell([]recovery.Clock{clock}, outage.History{}, nil, at(30))}})[0]
		if f.Wait() != want || !strings.Contains(f.Answer, want) {
			t.Errorf("got %q beside %q, want %s", f.Wait(), f.Answer, want)
		}
	}
}

func TestAKillEndsAPauseAndBothAreListed(t *testing.T) {
	events := slices.Concat(
		[]admin.Event{
			fault(0, "f1", "broker-2", cluster.Pause, "console")[0],
			{At: at(2), Kind: admin.KindOffline, Subject: "orders/0", Old: "broker-2", Fault: "f1"},
		},
		fault(3, "f2", "broker-2", cluster.Kill, "console"),
		[]admin.Event{{At: at(7), Kind: admin.KindLeader, Subject: "orders/0", Old: "none", New: "broker-1", Fault: "f2"}},
		recovers(8, "f2", "broker-2"),
	)
	var got []string
	for _, f := range ofEvents(Source{Events: events, Now: at(30)}) {
		got = append(got, strings.Join([]string{f.ID, f.What, string(f.State), f.Duration(), f.Wait()}, "|"))
	}
	want := []string{"f2|broker-2 killed|recovered|5.0 s (away 4.9 s)|4.0 s", "f1|broker-2 paused|ended|ended by f2|3.0 s"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheWaitOfAClientIsNotTheOutageOfOtherPartitions(t *testing.T) {
	f := Entry{LongestOutage: 12_700}
	f.addWaits([]waits.Wait{{Client: "writer-1", Seconds: 2.2}})
	if got := f.ClientWait(); got != "2.2 s" {
		t.Errorf("writer-1 has waited for %s, want 2.2 s", got)
	}
}

func TestEachReportOfAPauseSaysWhatWasNotMeasured(t *testing.T) {
	events := slices.Concat(fault(0, "f1", "broker-2", cluster.Pause, "console")[:1], recovers(8, "f1", "broker-2"))
	events[0].Setup = &admin.Setup{Engine: "apache-3.9.1", Version: "v1", Mode: "zookeeper", Timing: "brisk", Session: 2 * time.Second}
	f := ofEvents(Source{Cluster: "shop", Events: events, Now: at(30)})[0]

	const caveats = "connected clients can wait until their request timeout; session timeout 2 s; Apache's default is 18 s"
	if f.Affected() != "not measured" || f.Caveats() != caveats {
		t.Errorf("got %q and %q", f.Affected(), f.Caveats())
	}

	d := f.Report(nil, false).Document
	for _, got := range []string{d.Text(0), d.Markdown(), d.HTML()} {
		for _, want := range []string{
			"Local cluster shop, engine apache-3.9.1, 1 March 2026, 12:00 UTC.",
			"Engine apache-3.9.1, ZooKeeper mode, short timeouts, kdrill v1.",
			"until their request timeout", "were not measured", "default is 18 s", "--timing apache",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("no %q in\n%s", want, got)
			}
		}
	}
}

// ofEvents lists the faults that only a timeline has.
func ofEvents(s Source) []Entry {
	s.Stories = recovery.FromEvents(s.Events)
	return Of(s)
}

// killed returns the record of a kill of broker-2 at the start, known for 30 s. change may be nil.
func killed(change func(*recovery.Record)) recovery.Record {
	clock := recovery.Clock{Fault: fault(0, "f1", "broker-2", cluster.Kill, "console")[0], Broker: 2}
	r := recovery.Tell([]recovery.Clock{clock}, outage.History{From: at(-9)}, nil, at(30)).Records[0]
	if change != nil {
		change(&r)
	}
	return r
}

func storyOf(records ...recovery.Record) recovery.Story {
	return recovery.Story{Records: records, AsOf: at(30)}
}

func entryOf(r recovery.Record, events ...admin.Event) Entry {
	return Of(Source{Events: events, Stories: []recovery.Story{storyOf(r)}, Now: at(30)})[0]
}

func TestAFaultIsUnobservedIfAnyPartOfItWasMissed(t *testing.T) {
	aboutCluster := func(kind admin.Kind, note string) admin.Event {
		return admin.Event{Kind: kind, Subject: "cluster", Note: note, Fault: "f1"}
	}
	for name, test := range map[string]struct {
		change func(*recovery.Record)
		event  admin.Event
		want   bool
	}{
		"it is being read":     {nil, admin.Event{}, false},
		"a gap":                {func(r *recovery.Record) { r.Answer.HasGap = true }, admin.Event{}, true},
		"an abandoned clock":   {func(r *recovery.Record) { r.Abandoned, r.OverAt = "a bug", at(9) }, admin.Event{}, true},
		"no broker answered":   {nil, aboutCluster(admin.KindObserver, "no broker answers"), true},
		"the brokers answered": {nil, aboutCluster(admin.KindObserver, admin.AnswersAgain), false},
		"a finding":            {nil, aboutCluster(admin.KindFinding, "one rack"), false},
	} {
		if got := entryOf(killed(test.change), test.event).Unobserved; got != test.want {
			t.Errorf("%s: unobserved: %v", name, got)
		}
	}
}

func TestTheNameAndTheDurationOfARecoveredFault(t *testing.T) {
	rebalance := admin.Event{Kind: admin.KindGroup, Rebalance: "m1 left", Fault: "f1"}
	for want, change := range map[string]func(*recovery.Record){
		"broker-2 killed: 9.0 s (away 8.0 s)": func(*recovery.Record) {},
		"broker-2 (a cable): 9.0 s":           func(r *recovery.Record) { r.Fault.New, r.Fault.Note, r.Late = "mark", "a cable", true },
		"writer-1 killed: 9.0 s":              func(r *recovery.Record) { r.Fault.Subject, r.Broker = "writer-1", -1 },

		"broker-2 paused as a follower: 9.0 s (away 8.0 s)": func(r *recovery.Record) {
			r.Fault.New, r.Fault.Extent = string(cluster.PauseReplication), "orders/0"
		},
	} {
		r := killed(change)
		r.Resumed, r.OverAt = 8*time.Second, at(9)
		f := entryOf(r, rebalance)
		if got := f.Name() + ": " + f.Duration(); got != want || f.Command != "" {
			t.Errorf("got %q of the command %q, want %q", got, f.Command, want)
		}
	}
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
	events[0].Setup = &admin.Setup{Mode: "kraft"}
	if run := ofEvents(Source{Events: events, Now: at(30)})[0].Run; run.Setup == "" || len(run.Cases[0].Timeline) != len(events) {
		t.Errorf("got the setup %q and the events %+v", run.Setup, run.Cases[0].Timeline)
	}
}

func TestOnlyReadingsCountThePartitionsInEachState(t *testing.T) {
	offline := outage.Span{Condition: admin.Leaderless, From: start, To: at(2), Partitions: []admin.TopicPartition{{Topic: "orders"}}}
	for isOfElections, want := range map[bool][]Outage{false: {{admin.Leaderless, 1, 2000, 2000}}, true: nil} {
		var f Entry
		f.addOutages(outage.History{To: at(9), Spans: []outage.Span{offline}}, isOfElections)
		if !slices.Equal(f.Outages, want) || f.Failed != len(want) || f.Leaderless != 1 {
			t.Errorf("only elections %v: got %+v, with %d failed and %d without a leader", isOfElections, f.Outages, f.Failed, f.Leaderless)
		}
	}
}
