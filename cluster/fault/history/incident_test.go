package history

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/testkit/eventtest"
	"kdrill/internal/shell"
)

func TestTheStateOfAFaultSaysWhatToDo(t *testing.T) {
	for want, change := range map[string]func(*failure.Target){
		"The fault is still active after 30.0 s. To heal it: " + shell.Command("kdrill heal").String(): nil,

		"The fault is still active after 30.0 s.": func(t *failure.Target) {
			eventtest.Edit(&t.Event, func(d *admin.Faulted) { d.Verb = "mark" })
		},
		"Another fault of broker-2 followed after 4.0 s.": func(t *failure.Target) {
			t.End = failure.End{At: at(4), Next: &admin.Event{Subject: "broker-2"}}
		},
		"The recovery is unknown, because it was removed.": func(t *failure.Target) {
			t.End = failure.End{At: at(4), Unmeasured: "it was removed"}
		},
	} {
		if got := incidentOf(killed(change)).state(); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAReportStatesEachFigureOnce(t *testing.T) {
	wait := waits.Wait{Client: "shop", Does: waits.Write, From: start, Seconds: 7, Partition: waits.PartitionNamed("orders/0")}
	i := incidentOf(killed(overAt(11), span(failure.AwaitsElection, 0, 7, 2), failure.OfWait(wait), noCommit("pay")))
	got := i.Report(nil, false).Document.Text(0)
	for _, text := range []string{"7.0 s", "11.0 s", "5.0 s", "Topic: orders.", "shop could not write for the same time.", "\nCause\n"} {
		if strings.Count(got, text) != 1 {
			t.Errorf("want %q once:\n%s", text, got)
		}
	}
}

func TestAReportOfADamagedRecordingClaimsNoEnd(t *testing.T) {
	i := incidentOf(killed(nil))
	i.run.Problem = "the recording is damaged"
	got := i.Report(nil, false).Document.Text(0)
	if !strings.Contains(got, "Incomplete: the recording is damaged.") || !strings.Contains(got, "The end of the fault is unknown.") {
		t.Error(got)
	}
}

func TestAnIncidentLastsUntilItsLastWaitEnds(t *testing.T) {
	for want, f := range map[time.Time]failure.Failure{
		at(30): killed(nil),
		at(9):  killed(overAt(9)),
		at(12): killed(overAt(9), failure.OfWait(waits.Wait{From: start, Seconds: 12})),
	} {
		if got := incidentOf(f).end(); !got.Equal(want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestAReportHasOnlyTheLimitsOfItsFault(t *testing.T) {
	s := withDeadBroker()
	s.Judgement.Unjudged = []string{"hot partitions"}
	f := killed(nil, span(failure.Offline, 0, 2, 1), span(failure.NotWatching, 10, 20, 0))
	got := Present("shop", s, at(30), f, nil).Report(nil, false).Document.Text(0)
	if strings.Count(got, "kdrill did not watch the whole fault.") != 1 || strings.Contains(got, "hot partitions") {
		t.Error(got)
	}
}

func TestTheDetailsOfAFaultListItsOutagesAndNotThePresent(t *testing.T) {
	i := incidentOf(killed(nil, span(failure.Offline, 0, 2, 1)))
	i.snapshot = withDeadBroker()
	if got := i.allPartitions(); len(got) != 1 || !strings.HasPrefix(got[0], "orders/0 offline: ") {
		t.Errorf("got %q", got)
	}
	if got := new(Incident).allPartitions(); len(got) > 0 {
		t.Errorf("without a fault and a snapshot: got %q", got)
	}
}
