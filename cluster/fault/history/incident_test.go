package history

import (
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
	"kdrill/internal/shell"
)

func TestTheStateOfAFaultSaysWhatToDo(t *testing.T) {
	const open, next = "still open after 30.0 s; ", "until the next fault."
	replaced := func(verb cluster.Verb, by string) func(*recovery.Record) {
		return func(r *recovery.Record) {
			r.Fault.New, r.IsReplaced, r.EndedBy, r.OverAt = string(verb), true, by, at(4)
		}
	}
	for name, test := range map[string]struct {
		change func(*recovery.Record)
		want   string
	}{
		"it is down":  {nil, open + "fault still active. To heal it: " + shell.Command("kdrill heal").String()},
		"only a mark": {func(r *recovery.Record) { r.Fault.New = "mark" }, open + "fault still active."},
		"it is back": {
			func(r *recovery.Record) { r.Returned, r.ToSync = time.Second, 3 }, open + "catching up: 0 of 3 in sync.",
		},
		"another fault":         {replaced(cluster.Pause, "f2"), "ended by f2 after 4.0 s."},
		"a fault without an id": {replaced(cluster.Pause, ""), next},
		"a mark may last":       {replaced(cluster.Mark, "f2"), next},
		"one node was replaced": {func(r *recovery.Record) { r.EndedBy, r.OverAt = "f2", at(4) }, "over; over after 4.0 s."},
		"an abandoned clock": {
			func(r *recovery.Record) { r.Abandoned, r.OverAt = "it was removed", at(4) },
			"the recovery is unknown, because it was removed.",
		},
	} {
		i := incidentOf(killed(test.change))
		if got := i.state(); !slices.Equal(got, []string{i.results[0].Names[0] + ": " + test.want}) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAReportOfADamagedRecordingClaimsNoEnd(t *testing.T) {
	i := incidentOf(killed(nil))
	i.run.Problem = "the recording is damaged"
	got := i.Report(nil, false).Document.Text(0)
	if !strings.Contains(got, "Incomplete: the recording is damaged.") || !strings.Contains(got, "broker-2 killed: its end is unknown.") {
		t.Error(got)
	}
}

func TestAnIncidentLastsUntilItsLastWaitEnds(t *testing.T) {
	for want, change := range map[time.Time]func(*recovery.Record){
		at(30): nil,
		at(9):  func(r *recovery.Record) { r.OverAt = at(9) },
		at(12): func(r *recovery.Record) { r.OverAt, r.Waits = at(9), []waits.Wait{{From: start, Seconds: 12}} },
	} {
		if got := incidentOf(killed(change)).end(); !got.Equal(want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestTheLimitsHaveEachDoubtOnce(t *testing.T) {
	doubted := killed(func(r *recovery.Record) {
		r.Answer = outage.Answer{Total: 9, Worst: outage.Share{Partitions: 1, Longest: time.Second}, LostLeader: 1, HasGap: true}
	})
	unjudged := killed(func(r *recovery.Record) { r.Answer.Total, r.Answer.Unknown = 9, 1 })
	for name, test := range map[string]struct {
		incident *Incident
		want     []string
	}{
		"two faults": {
			incidentOf(doubted, doubted),
			[]string{"The recording has a gap.", "An outage is the time in which a partition took no writes with acks=all."},
		},
		"the paragraph has it": {incidentOf(unjudged), nil},
		"only remarks": {
			&Incident{run: play.Run{Remarks: []string{"Groups were not examined."}}}, []string{"Groups were not examined."},
		},
	} {
		if got := test.incident.limits(false); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheDetailsOfAFaultListItsOutagesAndNotThePresent(t *testing.T) {
	i := incidentOf(killed(func(r *recovery.Record) {
		pay := []admin.TopicPartition{{Topic: "pay"}}
		r.Outages.Spans = []outage.Span{{Condition: admin.Leaderless, From: start, To: at(2), Partitions: pay}}
	}))
	i.snapshot = withDeadBroker()
	if got := i.allPartitions(); len(got) != 1 || !strings.HasPrefix(got[0], "pay/0 offline: ") {
		t.Errorf("got %q", got)
	}
	if got := new(Incident).allPartitions(); len(got) > 0 {
		t.Errorf("without a fault and a snapshot: got %q", got)
	}
}
