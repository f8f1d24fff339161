package history

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster/drill/play"
)

func TestUnreadGroupsMatterOnlyBesideAMissingBroker(t *testing.T) {
	if got := describeGroups(&admin.Snapshot{}, nil, nil); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}

func TestACourseFoldsOnlySimilarEventsOfOneSecond(t *testing.T) {
	event := func(seconds float64, kind admin.Kind, subject string) admin.Event {
		return admin.EventJSON{At: at(seconds), Kind: kind, Subject: subject}.Event()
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

func TestACourseCountsTheEventsThatItFolds(t *testing.T) {
	i := incidentOf(killed(nil))
	for _, partition := range []string{"orders/0", "orders/1"} {
		i.events = append(i.events, admin.Event{At: at(3), Subject: partition, Detail: admin.Lost{}})
	}
	if got, want := rowsOf(i.course()), "+3.0 s|orders/0: acknowledged records were lost (and 1 more)\n"; got != want {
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
