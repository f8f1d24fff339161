package report

import (
	"strings"
	"testing"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
)

func TestMissingRecordsAreReportedAfterAnEarlyEnd(t *testing.T) {
	const missing = "60 of 90 records have not arrived, and may still come late"
	const unreadable = "the database is locked"
	r := play.Run{Drill: "check-shop", Check: &play.Checked{}, Verdict: measure.Inconclusive, Problem: "store-fails: " + unreadable}
	r.Cases = []play.Case{
		{Name: "leader-dies", Outcome: measure.Inconclusive, Why: []string{missing}},
		{Name: "tombstone", Outcome: measure.Inconclusive, Why: []string{unreadable}},
	}
	text := strings.Join(Findings(r), "\n")
	if !strings.Contains(text, "leader-dies: "+missing) || strings.Count(text, unreadable) != 1 {
		t.Errorf("each reason should appear once:\n%s", text)
	}
}

func TestLongNamesOfCasesAreWrapped(t *testing.T) {
	long := "killed-while-writing@" + strings.Repeat("x", 40)
	got := strings.Join(joinInLines([]string{"tombstone", long, long}), "\n")
	if want := "tombstone, " + long + "\n" + long; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
