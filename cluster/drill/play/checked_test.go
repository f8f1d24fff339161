package play

import (
	"testing"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

func TestFindingsDecideTheOutcome(t *testing.T) {
	usual := []script.Limit{{What: script.Lost}}
	once := []script.Limit{{What: script.Lost}, {What: script.Duplicated}}
	counted := func(lost, twice int64, crashed bool) check.Result {
		r := check.Result{Lost: &lost, Duplicated: &twice, Crashed: crashed}
		for kind, n := range map[check.Kind]int64{check.Lost: lost, check.Duplicated: twice} {
			if n > 0 {
				r.Findings = append(r.Findings, check.Finding{Kind: kind, Records: n})
			}
		}
		return r
	}
	for name, c := range map[string]struct {
		result   check.Result
		limits   []script.Limit
		program  check.Profile
		want     measure.Outcome
		reported int
	}{
		"lost":                         {counted(1, 0, true), usual, check.Profile{}, measure.Broken, 1},
		"duplicates after a crash":     {counted(0, 5, true), usual, check.Profile{}, measure.Held, 0},
		"duplicates without a crash":   {counted(0, 5, false), usual, check.Profile{}, measure.Held, 1},
		"exactly once":                 {counted(0, 5, true), once, check.Profile{}, measure.Broken, 1},
		"transactions":                 {counted(0, 5, true), usual, check.Profile{Transactions: true, Outputs: []string{"a"}}, measure.Broken, 1},
		"a source with transactions":   {counted(0, 5, true), usual, check.Profile{Transactions: true, Outputs: []string{"a"}, Source: true}, measure.Held, 0},
		"duplicates are unknown":       {check.Result{Lost: new(int64)}, once, check.Profile{NoDuplicates: "copies vary"}, measure.Inconclusive, 0},
		"the results command failed":   {check.Result{Doubt: "locked"}, nil, check.Profile{}, measure.Inconclusive, 0},
		"the moment never came":        {check.Result{Lost: new(int64), NotTested: "no write"}, usual, check.Profile{}, NotTested, 0},
		"no limit allows a stall":      {check.Result{Findings: []check.Finding{{Kind: check.Stalled}}}, nil, check.Profile{}, measure.Broken, 1},
		"a limit that is not measured": {counted(0, 0, false), []script.Limit{{What: script.ReadStall}}, check.Profile{}, measure.Inconclusive, 0},
	} {
		played := Case{Records: &c.result}
		if findings := played.judgeRecords(c.limits, &c.program); played.Outcome != c.want || len(findings) != c.reported {
			t.Errorf("%s: %s with %d findings, want %s with %d", name, played.Outcome, len(findings), c.want, c.reported)
		}
	}
}

func TestUntestedCasesAloneDoNotHold(t *testing.T) {
	for want, cases := range map[measure.Outcome][]Case{
		measure.Held:         {{Outcome: NotTested}, {Outcome: measure.Held}},
		measure.Inconclusive: {{Outcome: NotTested}},
	} {
		r := Run{Planned: len(cases), Cases: cases}
		if r.conclude(); r.Verdict != want {
			t.Errorf("got %s, want %s", r.Verdict, want)
		}
	}
}
