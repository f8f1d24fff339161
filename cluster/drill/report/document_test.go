package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/document"
)

// killOf returns the failure of some killed nodes. The first one has stopped the writes to some partitions.
func killOf(stopped int32, nodes ...string) failure.Failure {
	f := failure.Failure{AsOf: at(30)}
	for _, node := range nodes {
		killed := admin.Event{At: at(3), Subject: node, Detail: admin.Faulted{Verb: "kill"}}
		f.Faults = append(f.Faults, failure.Fault{Targets: []failure.Target{{Event: killed}}})
	}
	for n := range stopped {
		f.Spans = append(f.Spans, failure.Span{
			Subject: failure.Subject{Partitions: []admin.TopicPartition{{Topic: "orders", Partition: n}}},
			State:   failure.AwaitsElection, From: failure.At(at(3)), To: failure.At(at(5)), Cause: f.Faults[0].Main().Key(),
		})
	}
	return f
}

func TestTheIntroductionHasTheTitleAndWhyTheDrillEnded(t *testing.T) {
	t.Parallel()
	const headline = "d: broken, 1 of 3 cases passed"
	for title, want := range map[string]string{"": "", "Lose a leader": "Lose a leader. ", "Who leads?": "Who leads? "} {
		r := played()
		r.Title = title
		if got := introduction(r); !strings.HasPrefix(got, want+headline) || !strings.HasSuffix(got, "UTC. It ended early: it ended") {
			t.Errorf("%q: %s", title, got)
		}
	}
}

func TestAParagraphKeepsItsFirstSentenceHoweverLongItIs(t *testing.T) {
	t.Parallel()
	r := played()
	r.Cluster = strings.Repeat("broker ", impact.MaxWords)
	if got, _, _ := strings.Cut(Paragraph(r), "\n"); got != "Drill "+Headline(r)+"." {
		t.Errorf("got %q", got)
	}
}

func TestOnlyAFindingThatBreaksItsCaseLooksLikeAFailure(t *testing.T) {
	t.Parallel()
	r := play.Run{Check: &play.Checked{}, Findings: []check.Finding{
		{Kind: check.Duplicated, Summary: "2 records"}, {Kind: check.Stalled, Summary: "for 9 s", Fails: true},
	}}
	blocks := Of(r, nil).Document.Blocks
	for _, want := range []document.Heading{
		{Text: "STALLED for 9 s", Tone: document.Bad}, {Text: "duplicated 2 records", Tone: document.Warn},
	} {
		if !slices.Contains(blocks, document.Block(want)) {
			t.Errorf("no heading %+v in %+v", want, blocks)
		}
	}
}

func TestAReportNeedsNoChart(t *testing.T) {
	t.Parallel()
	if page := Of(played(), nil).Document.HTML(); strings.Contains(page, `<div class="chart">`) || !strings.Contains(page, "3.4 s") {
		t.Errorf("got %s", page)
	}
}

func TestANarrowTerminalHidesOnlyColumnsWithoutACost(t *testing.T) {
	t.Parallel()
	r := played()
	isOptional := map[string]bool{}
	for _, column := range Figures(r, Table(r, nil)).Columns {
		isOptional[column.Title] = column.IsOptional()
	}
	if isOptional["cluster wait"] || !isOptional["lost"] {
		t.Errorf("got %v", isOptional)
	}
}

func TestTheWaitOfTheClusterIsLeftOutOnlyBesideAnOutage(t *testing.T) {
	t.Parallel()
	calm := play.Case{Measured: &play.Measured{}}
	hit := play.Case{Measured: &play.Measured{ClusterStall: 2000}, Failure: killOf(1, "broker-2")}
	if !slices.Contains(reportedColumns(play.Run{Cases: []play.Case{calm}}), script.ClusterStall) {
		t.Error("a run without an outage lacks the column")
	}
	if slices.Contains(reportedColumns(play.Run{Cases: []play.Case{calm, hit}}), script.ClusterStall) {
		t.Error("a case without a wait has added the column")
	}

	c := played().Cases[0]
	c.Stalls[1].Seconds = 4
	if got := ShownWaits(c); len(got) != 2 {
		t.Errorf("without an outage: %+v", got)
	}
	c.Failure = hit.Failure
	if got := ShownWaits(c); len(got) != 1 || got[0].Client != "g1" {
		t.Errorf("beside an outage: %+v", got)
	}
}

func TestTheLimitsOfARunSayEachThingOnce(t *testing.T) {
	t.Parallel()
	saw := func(name, what string) play.Case {
		return play.Case{Name: name, Measured: &play.Measured{Evidence: []measure.Observation{{What: what}}}}
	}
	killed := killOf(1, "broker-2")
	for want, r := range map[string]play.Run{
		"a and b. Observed: a failover.|c. Observed: a restart.": {
			Cases: []play.Case{saw("a", "a failover"), saw("a", "a failover"), saw("b", "a failover"), saw("c", "a restart")},
		},
		"The clients waited like those of Java.": {Cases: []play.Case{{Measured: &play.Measured{Like: []string{"java"}}}}},
		"The headline of a fault has the outage that the brokers reported. The waits are those of test clients.": {
			Cases: []play.Case{{Measured: &play.Measured{}, Failure: killed}},
		},
		"": {Check: &play.Checked{}, Cases: []play.Case{{Failure: killed}, {Measured: &play.Measured{}}}},
	} {
		if got := strings.Join(limits(r), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyJSONCallsAPassedCaseHeld(t *testing.T) {
	c := play.Case{Name: "dies", Outcome: measure.Held, Measured: &play.Measured{}, Promised: []play.Promise{{What: script.Lost}}}
	r := Of(play.Run{Drill: "d", Verdict: measure.Held, Planned: 1, Cases: []play.Case{c}}, nil)
	for name, want := range map[string]bool{"r.txt": false, "r.md": false, "r.html": false, "r.json": true} {
		path := filepath.Join(t.TempDir(), name)
		if err := r.Write(path); err != nil {
			t.Fatal(err)
		}
		text, _ := os.ReadFile(path)
		if strings.Contains(strings.ToLower(string(text)), "held") != want {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}
