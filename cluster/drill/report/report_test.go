package report

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/document"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time { return start.Add(time.Duration(seconds * float64(time.Second))) }

// played returns a case with two rounds, and one with a hostile name.
func played() play.Run {
	one := func(round int, stall int64, outcome measure.Outcome, why ...string) play.Case {
		return play.Case{
			Name: "the leader dies", Round: round, Began: at(3), Ended: at(15), Outcome: outcome, Why: why,
			Measured: &play.Measured{Verdict: measure.Held, ClusterStall: stall, Stalls: []waits.Wait{
				{Does: waits.Write, Cluster: true, Partition: waits.PartitionNamed("orders/0"), From: at(3), Seconds: float64(stall) / 1000}, {Does: waits.Read, Client: "g1", Partition: waits.PartitionNamed("orders/0"), From: at(3), Seconds: 0.9},
			}, Writes: []measure.Answered{{At: at(3.5), Took: 3}, {At: at(5), Took: stall}}},
			Steps: []play.Step{{At: at(1), Text: "start 2 clients"}, {At: at(3), Text: "kill leader:orders/0: broker-2 killed"}},
			Timeline: []admin.Event{
				{At: at(3), Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}},
				{At: at(3.1), Subject: "broker-2", Detail: admin.Exited{How: "signal 9"}},
				{At: at(5), Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: 1}},
				{At: at(13), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindJoined}},
			},
		}
	}
	return play.Run{
		ID: "d-1", Drill: "d", Cluster: "3 brokers", Began: start, Ended: at(30), Verdict: measure.Broken, Planned: 3, Problem: "it ended",
		Cases: []play.Case{
			one(1, 1600, measure.Held), one(2, 3400, measure.Broken, "cluster stall 3.4 s, at most 3.0 s"),
			{Name: "<script>alert(1)</script>|```*a* _b_ [c](d) &amp; \\| $x$ ~~e~~", Outcome: measure.Inconclusive, Why: []string{"a *reason* with _marks_"}, Steps: []play.Step{{At: at(20), Text: "```\n</pre><script>"}}},
		},
	}
}

func TestSeveralRoundsAreOneRowWithTheirSpread(t *testing.T) {
	t.Parallel()
	r := played()
	rows := Table(r, nil)
	if len(rows) != 2 || rows[0].Verdict != "broken 1 of 2" || rows[0].Costs[0] != "1.6 s to 3.4 s" || rows[1].Costs[0] != "?" {
		t.Errorf("%+v", rows)
	}
	if len(rows[0].Why) != 1 || rows[0].Why[0] != "round 2: cluster wait 3.4 s, at most 3.0 s" {
		t.Errorf("%q", rows[0].Why)
	}
	earlier := played()
	earlier.Cases = earlier.Cases[:1]
	if row := Table(r, &earlier)[0]; row.Costs[0] != "1.6 s to 3.4 s (1.6 s)" || row.Costs[3] != "0" {
		t.Errorf("%+v", row)
	}
}

func TestEveryReportTellsTheSameAndIsWellFormed(t *testing.T) {
	t.Parallel()
	r := played()
	markdown, junit, page, all := written(t, r, ".md"), written(t, r, ".xml"), written(t, r, ".html"), written(t, r, ".json")
	for _, want := range []string{"| the leader dies | broken 1 of 2 | 1.6 s to 3.4 s |", "   +2.000  lead   orders/0        broker-2 -> broker-1", "           start 2 clients"} {
		if !strings.Contains(markdown.String(), want) {
			t.Errorf("Markdown has no %q:\n%s", want, &markdown)
		}
	}
	var shown bytes.Buffer
	if err := goldmark.New(goldmark.WithExtensions(extension.GFM)).Convert(markdown.Bytes(), &shown); err != nil {
		t.Fatal(err)
	}
	name := html.EscapeString(r.Cases[2].Name)
	for _, want := range []string{
		"<td>" + name + "</td>", "<h2>" + name + ": inconclusive</h2>", "<p>a *reason* with _marks_", "&lt;/pre&gt;&lt;script&gt;\n</code>",
	} {
		if !strings.Contains(shown.String(), want) {
			t.Errorf("Markdown does not show %q:\n%s", want, &shown)
		}
	}
	var s suite
	if err := xml.Unmarshal(junit.Bytes(), &s); err != nil || s.Tests != 3 || s.Broken != 1 || s.Unclear != 1 ||
		s.Cases[1].Broken.Text != "cluster wait 3.4 s, at most 3.0 s" ||
		s.Cases[2].Unclear.Message != "inconclusive: a *reason* with _marks_" || s.Cases[0].Time != "12.000" {
		t.Errorf("%v %+v", err, s)
	}
	for _, want := range []string{
		`<div class="chart"><div><span class="text" style="width:`, "3.4 s", "&lt;script&gt;alert",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page has no %q", want)
		}
	}
	if text := page.String(); strings.Contains(text, "<script") || strings.Contains(text, "http") {
		t.Errorf("the page runs or loads something")
	}
	var read struct {
		Verdict string
		Cases   []map[string]any
	}
	if err := json.Unmarshal(all.Bytes(), &read); err != nil || read.Verdict != "broken" || read.Cases[1]["verdict"] != "broken" || read.Cases[1]["cluster_stall_ms"] != 3400.0 {
		t.Errorf("%v %s", err, &all)
	}
	if _, known := read.Cases[2]["lost"]; known {
		t.Error("what was not measured has a figure")
	}
}

// The conclusion names the worst effects in plain words, and what is unknown is left out.
func TestConclusion(t *testing.T) {
	t.Parallel()
	r := played()
	want := "Promises were broken in 1 case: the leader dies. " +
		"Over all cases, writers waited up to 3.4 s, readers up to 900 ms, and nothing was lost."
	for i := range r.Cases[:2] {
		r.Cases[i].ReadStall = 900
	}
	if got := Conclusion(r); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	if got := Conclusion(r); !strings.Contains(got, "writers waited up to 3.4 s, readers up to 900 ms") {
		t.Errorf("a reader could take the wait of a client for the outage: %s", got)
	}
	if got := Paragraph(r); !strings.HasSuffix(got, "nothing was lost.\nPlayed on 3 brokers, 1 March 2026, 12:00 UTC.") {
		t.Errorf("the paragraph is %q", got)
	}
	for want, v := range map[string]*measure.Verdict{
		"no writer or reader waited, and nothing was lost": {},
		"no writer waited, and nothing was lost":           {NoGroup: true},
		"writers waited up to 2.0 s, no reader waited, 1 record was lost, and 7 records were written twice": {
			ClientStall: 2000, Lost: 1, Duplicated: 7,
		},
		"": nil,

		"no reader waited": {NoWriter: true, Programs: []measure.Program{{ReadStall: new(int64)}}},
	} {
		if got := Effects([]play.Case{{Measured: v}}); got != want {
			t.Errorf("%+v: %q, want %q", v, got, want)
		}
	}
}

// Each long stall has its reason, and the part of the cluster.
func TestStallsAreExplained(t *testing.T) {
	t.Parallel()
	stall := func(kind, partition string, from float64, length int64, cause string) string {
		return fmt.Sprintf(`{"kind": %q, "partition": %q, "by": "g1", "since": %q, "length_ms": %d, "cause": %q}`, kind, partition, at(from).Format(time.RFC3339), length, cause)
	}
	var c play.Case // as older releases saved it
	if err := json.Unmarshal([]byte(`{"stalls": [`+strings.Join([]string{
		stall("cluster", "orders/0", 3, 1600, ""), stall("client", "orders/0", 3, 5000, "metadata age"), stall("client", "orders/1", 3, 4000, "metadata age"),
		stall("cluster", "bills/0", 20, 2000, ""), stall("read", "orders/0", 4, 6000, "session timeout"), stall("read", "orders/0", 40, 1200, ""), stall("client", "orders/0", 50, 900, ""),
	}, ",")+"]}"), &c); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"g1 could not read orders/0 for 6.0 s: the group had not yet replaced its missing consumer (session.timeout.ms)",
		"g1 could not write orders/0 and 1 more partition for up to 5.0 s. On orders/0: " +
			"for 1.6 s, the cluster took no writes; " +
			"for 3.4 s, the client did not ask for new metadata (retry.backoff.ms, metadata.max.age.ms)",
		"bills/0 blocked acks=all writes for 2.0 s: the cluster took no writes",
		"g1 could not read orders/0 for 1.2 s: the reason is unknown",
	}
	if got := Stalls(c); strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestAReportHasOneFigureForAnOutage(t *testing.T) {
	t.Parallel()
	r := played()
	r.Cases = r.Cases[:1]
	expect := func(when string, want bool) {
		t.Helper()
		if got := slices.Contains(reportedColumns(r), script.ClusterStall); got != want {
			t.Errorf("%s: has the cluster wait: %v, want %v", when, got, want)
		}
	}
	expect("without the failure", true)

	r.Cases[0].Failure = killOf(1, "broker-2")
	expect("beside the outage", false)

	r.Cases[0].Promised = []play.Promise{{What: script.ClusterStall, Most: 3000}}
	expect("with a limit", true)
}

func TestPromisesBesideFigures(t *testing.T) {
	t.Parallel()
	r := played()
	for i := range r.Cases[:2] {
		r.Cases[i].Promised = []play.Promise{{What: "cluster stall", Most: 3000}, {What: "lost", Most: 0}}
	}
	var got []string
	for _, k := range Promises(r, "the leader dies") {
		got = append(got, k.String()+" ("+string(k.Outcome)+")")
	}
	const want = "cluster wait: 1.6 s to 3.4 s, promised at most 3.0 s (broken); lost: 0, promised none (held)"
	if strings.Join(got, "; ") != want {
		t.Errorf("%s, want %s", strings.Join(got, "; "), want)
	}
	markdown, page := written(t, r, ".md"), written(t, r, ".html")
	if !strings.Contains(markdown.String(), "| cluster wait | at most 3.0 s | 1.6 s to 3.4 s | broken |") ||
		!strings.Contains(page.String(), `at most 3.0 s</td><td class="figure">1.6 s to 3.4 s`) {
		t.Errorf("the reports do not show the promises:\n%s", &markdown)
	}
}

// written returns the report of a run in one format. Its chart has a text of the user.
func written(t *testing.T, r play.Run, extension string) (text bytes.Buffer) {
	t.Helper()
	chart := func(failure.Failure, []admin.Event, time.Time) document.Chart {
		return document.Chart{{{Text: r.Drill, Width: 9, Tone: "text"}}}
	}
	path := filepath.Join(t.TempDir(), "report"+extension)
	if err := Of(r, chart).Write(path); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text.Write(data)
	return text
}
