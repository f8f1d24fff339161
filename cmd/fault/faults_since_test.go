package fault

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/recovery"
	"kdrill/cmd/cli"
)

func TestTheFaultsOfAPeriodSayWhatTheLogsCouldShow(t *testing.T) {
	ago := func(id string, age time.Duration, state history.State) history.Entry {
		return history.Entry{ID: id, At: time.Now().Add(-age), State: state, What: "broker-2 killed"}
	}
	recent, old := ago("f3", time.Minute, history.Recovered), ago("f1", 9*time.Hour, history.Recovered)
	lasting := ago("f2", 8*time.Hour, history.Open)
	for name, test := range map[string]struct {
		faults       []history.Entry
		sampled      int
		isRecorded   bool
		output       string
		want, absent string
	}{
		"a recent fault":        {[]history.Entry{recent, old}, 4, false, "", "f3", "f1"},
		"one that still lasts":  {[]history.Entry{lasting, old}, 4, false, "", "f2", "f1"},
		"none":                  {nil, 4, false, "", "out: No earlier failure found", "error: T"},
		"none, as JSON":         {nil, 4, false, "json", "out: []\nerr: No earlier failure found", "error: T"},
		"nothing can show them": {nil, 0, false, "", "error: The past is unknown", "out: T"},
		"only a recording can":  {nil, 0, true, "", "out: The past is unknown", "error: T"},
		"unknown, as JSON":      {nil, 0, false, "json", "error: The past is unknown", "[]"},
	} {
		var out, notes strings.Builder
		w := &cli.Streams{Out: &out, Err: &notes, Output: test.output}
		found := &admin.Absences{From: time.Now().Add(-time.Hour), To: time.Now(), Sampled: test.sampled}
		err := printFaultsSince(w, test.faults, found, found.From, test.isRecorded)
		got := fmt.Sprintf("out: %serr: %serror: %v", &out, &notes, err)
		if !strings.Contains(got, test.want) || strings.Contains(got, test.absent) {
			t.Errorf("%s: want %q without %q, got:\n%s", name, test.want, test.absent, got)
		}
	}
}

func TestAPrintedReportBeginsWithItsParagraph(t *testing.T) {
	now := time.Now()
	killed := []admin.Event{{At: now.Add(-time.Minute), Subject: "broker-2", Fault: "f1", Detail: admin.Faulted{Verb: "kill"}}}
	all := history.Of(history.Source{Events: killed, Failures: recovery.FromEvents(killed), Now: now})

	var out strings.Builder
	err := printFault(&cli.Streams{Out: &out}, all, "f1", reportFlags{})
	if err != nil || !strings.HasPrefix(out.String(), "broker-2 killed: ") {
		t.Errorf("got %v and:\n%s", err, &out)
	}
}

func TestSinceRefusesWhatItCannotSearch(t *testing.T) {
	for args, want := range map[string]string{
		"--since 0s":                      "write a time in the last 30 days",
		"--since 721h":                    "write a time in the last 30 days",
		"--since 1h --recording a.kdrill": "choose one",
	} {
		c := NewFaults(&cli.App{})
		c.SetArgs(strings.Fields(args))
		c.SilenceErrors, c.SilenceUsage = true, true
		if err := c.ExecuteContext(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}

func TestAPipeGetsTheColumnsThatScriptsSearch(t *testing.T) {
	var out strings.Builder
	err := printFaults(&cli.Streams{Out: &out}, []history.Entry{{ID: "f1", What: "broker-2 killed"}})
	if err != nil || !strings.Contains(out.String(), "RECOVERY") {
		t.Errorf("got %v and:\n%s", err, &out)
	}
}

func TestTheRowOfADrillHasTheHeadlineOfItsFault(t *testing.T) {
	const headline = "broker-2 killed: writes stopped for 1.5 s on all 6 partitions."
	var out strings.Builder
	err := printFaults(&cli.Streams{Out: &out}, []history.Entry{{ID: "f1", What: "drill d: passed", Drill: "d-1", Answer: headline}})
	if err != nil || !strings.Contains(out.String(), headline) {
		t.Errorf("got %v and:\n%s", err, &out)
	}
}
