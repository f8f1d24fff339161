package history

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
)

func TestTheColumnsOfAFault(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	said := func(c statement.Condition) statement.Statement { return statement.Statement{Condition: c} }
	outage := statement.Only(statement.Statement{
		Condition: statement.NoWrites, Subject: statement.Partitions(2), Duration: statement.Exactly(2 * time.Second),
	})
	const stopped = "12:00:00|writes stopped for 2.0 s on 2 partitions|"
	hang, unmeasured, calm := said(statement.ClientsCanHang), said(statement.NotMeasured), said(statement.NoWaitSeen)
	measured := func(caveats recovery.Caveats) Entry {
		return Entry{result: recovery.Fault{Answer: outage, Caveats: caveats}}
	}
	for want, f := range map[string]Entry{
		stopped + "none seen|2.0 s":             measured(recovery.Caveats{Coverage: calm, Hang: hang}),
		stopped + "not measured|2.0 s":          measured(recovery.Caveats{Coverage: unmeasured}),
		stopped + "not measured|at least 2.0 s": measured(recovery.Caveats{Coverage: unmeasured, Hang: hang}),
		"12:00:00|still open|none seen|":        {State: Open, isRebalance: true, Answer: "still open"},
		"12:00:00|no rebalance|none seen|":      {State: Recovered, Answer: "no rebalance"},
		"before 12:00:00|||":                    {Inferred: &Inferred{Absence: admin.Absence{Began: admin.BeganBefore(noon)}}},
		stopped + "writer-1|9.0 s":              {Clients: []string{"writer-1"}, Longest: 9000, result: recovery.Fault{Answer: outage}},
		"before 12:00:00||billing|9.0 s": {
			Inferred: &Inferred{Absence: admin.Absence{Began: admin.BeganBefore(noon)}}, Clients: []string{"billing"}, Longest: 9000,
			result: recovery.Fault{Answer: statement.Answer{Main: statement.Statement{Condition: statement.Nothing}}},
		},
		"12:00:00||writer-1|": {
			Clients: []string{"writer-1"}, result: recovery.Fault{Caveats: recovery.Caveats{Coverage: unmeasured}},
		},
	} {
		f.At = noon
		if got := strings.Join([]string{f.Began(noon), f.Impact(), f.Affected(), f.Wait()}, "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheCaveatsOfAFaultNameItsGroups(t *testing.T) {
	f := Entry{result: recovery.Fault{Groups: []recovery.GroupResult{{GroupCost: recovery.GroupCost{Name: "billing"}}}}}
	if got := f.Caveats(); !strings.HasPrefix(got, "group billing lost its coordinator") {
		t.Error(got)
	}
}

func TestUnreadGroupsMatterOnlyBesideAMissingBroker(t *testing.T) {
	if got := describeGroups(&admin.Snapshot{}, nil, nil); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}

func TestAStandstillIsTheLongestWaitAndPartOfTheImpact(t *testing.T) {
	still := statement.Statement{
		Condition: statement.StoodStill, Subject: statement.Partitions(2), Duration: statement.Exactly(10 * time.Second),
	}
	f := Entry{result: recovery.Fault{Names: []string{"broker-1 paused"}, Answer: statement.Only(still)}}
	if got := f.Wait(); got != "10.0 s" {
		t.Errorf("the longest wait is %q", got)
	}
	i := Incident{story: recovery.Story{Records: make([]recovery.Record, 1)}, results: []recovery.Fault{f.result}}
	if table, _ := i.impact(false); !strings.Contains(table.CSV(), "2 partitions got no records for 10.0 s") {
		t.Errorf("the impact is:\n%s", table.CSV())
	}
}

func TestACourseFoldsOnlySimilarEventsOfOneSecond(t *testing.T) {
	event := func(seconds float64, kind admin.Kind, subject string) admin.Event {
		return admin.Event{At: at(seconds), Kind: kind, Subject: subject}
	}
	started, lost := event(0, admin.KindStarted, "broker-1"), event(0, admin.KindLost, "orders/0")
	for name, test := range map[string]struct {
		events []admin.Event
		others []int // of each row
	}{
		"a repetition":   {[]admin.Event{started, started}, []int{0}},
		"two brokers":    {[]admin.Event{started, event(0.5, admin.KindStarted, "broker-2")}, []int{0, 0}},
		"two kinds":      {[]admin.Event{started, lost}, []int{0, 0}},
		"two partitions": {[]admin.Event{lost, event(0.5, admin.KindLost, "orders/1")}, []int{1}},
		"two groups":     {[]admin.Event{event(0, admin.KindGroup, "audit"), event(0.5, admin.KindGroup, "billing")}, []int{1}},
		"two controllers": {
			[]admin.Event{event(0, admin.KindQuorum, "controller-1"), event(0, admin.KindQuorum, "controller-2")}, []int{1},
		},
		"told elsewhere": {[]admin.Event{event(0, admin.KindLeader, "orders/0"), event(0, admin.KindLost, admin.OffsetsTopic+"/0")}, nil},
		"a second later": {[]admin.Event{lost, event(1, admin.KindLost, "orders/1")}, []int{0, 0}},
	} {
		rows := foldEvents(test.events)
		if !slices.EqualFunc(rows, test.others, func(m milestone, others int) bool { return m.others == others }) {
			t.Errorf("%s: got %+v, want rows with %v further events", name, rows, test.others)
		}
	}
}

func TestAClientsWaitIsLongerThanAStandstill(t *testing.T) {
	still := statement.Statement{Condition: statement.StoodStill, Duration: statement.Exactly(5 * time.Second)}
	f := Entry{Clients: []string{"writer-1"}, Longest: 9000, result: recovery.Fault{Answer: statement.Only(still)}}
	if got := f.Wait(); got != "9.0 s" {
		t.Errorf("the longest wait is %q", got)
	}
}

func TestACourseCountsTheEventsThatItFolds(t *testing.T) {
	i := incidentOf(killed(nil))
	for _, partition := range []string{"orders/0", "orders/1"} {
		i.events = append(i.events, admin.Event{At: at(3), Kind: admin.KindLost, Subject: partition})
	}
	if got, want := rowsOf(i.course()), "+3.0 s|orders/0: records are gone (and 1 more)\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestADrillHasTheWordsOfItsRun(t *testing.T) {
	run := play.Run{ID: "d-1", Drill: "tutorial", Cluster: "3 brokers", Began: start, Ended: at(9), Verdict: "held"}
	run.Cases = []play.Case{{Name: "dies", Outcome: "held", Measured: &play.Measured{ClientStall: 2000}}}
	f := ofDrill(&run)
	if got := f.Impact(); !strings.Contains(got, "Writers waited up to 2.0 s") {
		t.Errorf("the impact is %q", got)
	}
	if got := f.Paragraph(); !strings.HasPrefix(got, "Drill tutorial: passed") {
		t.Errorf("the paragraph is %q", got)
	}
	if got := f.Report(nil, false).Document.Title; got != "Drill tutorial" {
		t.Errorf("the report has the title %q", got)
	}
}

func TestTheColumnsOfAnInferredFault(t *testing.T) {
	for want, a := range map[string]admin.Absence{
		"open|broker_failure|still down|still down|together with broker-3": {Broker: 2, AlsoOut: []int32{3}},
		"unknown|unknown|end unknown|end unknown|":                         {Broker: -1, Suspects: []int32{2, 3}, End: admin.EndUnknown},
	} {
		a.Began, a.HasBrokerTime = admin.InferredBetween(start, at(1)), true
		f := Of(Source{Now: at(400), Absences: &admin.Absences{To: at(300), All: []admin.Absence{a}}})[0]
		if got := strings.Join([]string{string(f.State), f.Inferred.Kind, f.Duration(), f.Lasted(), f.Caveats()}, "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
