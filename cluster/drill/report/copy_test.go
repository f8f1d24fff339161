package report

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

func TestAllFormatsHaveTheDifferences(t *testing.T) {
	hidden := fidelity.Judged{
		Difference: fidelity.Difference{Kind: fidelity.HiddenTopics, Text: "Some are hidden."},
		Effect:     fidelity.Inconclusive,
	}
	spread := fidelity.Judged{
		Difference: fidelity.Difference{Kind: fidelity.QuorumRacks, Assumption: "it is spread"},
		Effect:     fidelity.Assumed,
	}
	c := play.Case{
		Name: "one", Outcome: measure.Inconclusive, Why: []string{hidden.Reason()},
		Differences: []fidelity.Judged{hidden, spread},
	}
	r := play.Run{Drill: "loss", Verdict: measure.Inconclusive, Planned: 2, Cases: []play.Case{c, c}}
	r.Cases[1].Name = "two"
	r.Differences = []fidelity.Difference{{Kind: fidelity.Contents, Text: "No records."}}
	for extension := range formats {
		b := written(t, r, extension)
		for _, want := range []string{"inconclusive", hidden.Reason(), "it is spread", "No records."} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("%s lacks %q:\n%s", extension, want, &b)
			}
		}
	}
	if lines := WhyLines(r, Table(r, nil)); len(lines) != 1 || lines[0] != "2 cases: "+hidden.Reason() {
		t.Errorf("the terminal gets %q", lines)
	}
}

func TestHarmWithoutALimitComesFirst(t *testing.T) {
	refusal := &play.Partitions{
		Examined: 9,
		Outages:  []play.Outage{{Condition: admin.TooFewInSync, Topics: map[string][]int32{"a": {0, 1}}}},
	}
	lost := &play.Measured{Lost: 294}
	for want, c := range map[string]play.Case{
		`294 records were lost, and no limit covers that: add "lost: 0"`: {
			Measured: lost,
			Promised: []play.Promise{{What: script.Duplicated}},
		},
		`2 partitions refused writes, and no limit covers that: add "refusing writes:`: {
			Partitions: refusal,
			Promised:   []play.Promise{{What: script.Offline}},
		},
		"No limit was exceeded.": {Measured: lost, Promised: []play.Promise{{What: script.Lost, Most: 300}}},
	} {
		c.Outcome = measure.Held
		got := Conclusion(play.Run{Drill: "d", Verdict: measure.Held, Cases: []play.Case{c}})
		if !strings.HasPrefix(got, want) || strings.Contains(got, "All promises") {
			t.Errorf("got %q, want %q first", got, want)
		}
	}
}

func TestAVerdictNamesShortTimeoutsAndUnmeasuredLosses(t *testing.T) {
	held := play.Case{Name: "quiet", Outcome: measure.Held, Unexamined: []script.Measure{script.Lost}}
	r := play.Run{Drill: "d", Verdict: measure.Held, Planned: 1, HasShortTimeouts: true, Cases: []play.Case{held}}
	b := written(t, r, ".xml")
	for _, want := range []string{"1 case, with short timeouts", `name="timeouts" value="short"`, "Losses were not measured"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("%s lacks %q", &b, want)
		}
	}
}

func TestAnInconclusiveCheckIsAnErrorInJUnit(t *testing.T) {
	r := play.Run{Drill: "d", Verdict: measure.Inconclusive, Cases: []play.Case{{Name: "quiet", Outcome: measure.Held}}}
	r.Check = &play.Checked{Untested: "invoices got only 33 of 36 records"}
	if b := written(t, r, ".xml"); !strings.Contains(b.String(), `errors="1"`) {
		t.Errorf("got %s", &b)
	}
}

func TestACheckThatCannotJudgeTheOrderDoubtsNoLosses(t *testing.T) {
	r := play.Run{Verdict: measure.Inconclusive, Check: &play.Checked{Untested: "add --any-order"}}
	r.Check.Program, r.Check.IsOrderInDoubt = "shop", true
	if got, want := Conclusion(r), "Cannot tell whether faults make shop reorder records: add --any-order."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
