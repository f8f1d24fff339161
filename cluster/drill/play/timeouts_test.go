package play

import (
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// drillWith returns a drill with a writer, one case, and further lines.
func drillWith(t *testing.T, lines string) script.Drill {
	t.Helper()
	const text = "topics: {a: {}}\nclients: {writer: {produce: a}}\ncases: {one: {do: [kill broker-1]}}\n"
	d, err := script.Parse("d.yaml", []byte(text+lines))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestALossBreaksACaseUnlessItsFileAllowsIt(t *testing.T) {
	for expect, want := range map[string]measure.Outcome{
		"":                          measure.Broken,
		"expect: {client wait: 2m}": measure.Broken,
		"expect: {duplicated: any}": measure.Broken,
		"expect: {lost: 399}":       measure.Broken,
		"expect: {lost: 400}":       measure.Held,
		"expect: {lost: any}":       measure.Held,
	} {
		c := Case{Measured: &Measured{Lost: 400}}
		c.judgeAll(drillWith(t, expect).Cases[0], &runbook{}, 0)
		if c.Outcome != want || len(c.Unexamined) > 0 {
			t.Errorf("%q: got %s, want %s; %q, unexamined %v", expect, c.Outcome, want, c.Why, c.Unexamined)
		}
	}

	c := Case{Measured: &Measured{NoWriter: true}}
	c.judgeAll(drillWith(t, "").Cases[0], &runbook{}, 0)
	if c.Outcome != measure.Held || !slices.Equal(c.Unexamined, []script.Measure{script.Lost}) {
		t.Errorf("without a writer: got %s, unexamined %v", c.Outcome, c.Unexamined)
	}
}

func TestALimitInSecondsNeedsItsTimeouts(t *testing.T) {
	const limit, short = "expect: {client wait: 8s}\n", "timing: short\n"
	shortLag := map[string]map[string]string{"broker": {cluster.ReplicaLag.Key: "3000"}}
	for _, test := range []struct {
		lines    string
		timing   cluster.Timing
		settings map[string]map[string]string
		waited   int64
		want     measure.Outcome
		why      string
	}{
		{limit, cluster.Apache, nil, 2000, measure.Held, ""},
		{limit, cluster.Apache, nil, 16000, measure.Broken, "at most 8.0 s"},
		{limit, cluster.Brisk, nil, 2000, measure.Inconclusive, "meant for Apache's timeouts, and this cluster has shorter ones"},
		{limit, cluster.Apache, shortLag, 2000, measure.Inconclusive, "has shorter ones"},
		{limit, cluster.Brisk, nil, 16000, measure.Broken, "at most 8.0 s"},
		{limit + short, cluster.Brisk, nil, 2000, measure.Held, ""},
		{limit + short, cluster.Apache, nil, 16000, measure.Inconclusive, "meant for short timeouts, and this cluster has longer ones"},
		{"expect: {client wait: 2 sessions}", cluster.Brisk, nil, 0, measure.Held, ""},
	} {
		d := drillWith(t, test.lines)
		spec := cluster.NewSpec("trial", 1, 3, test.timing)
		spec.Settings = test.settings
		has := timeouts{meant: d.MeantTiming()}
		has.areShorter, has.areLonger = spec.CompareTimeouts(has.meant)

		c := Case{Measured: &Measured{ClientStall: test.waited}}
		has.judge(&c, d.Cases[0], func(planned script.Case) { c.judgeAll(planned, &runbook{}, 0) })
		if c.Outcome != test.want || !strings.Contains(strings.Join(c.Why, "; "), test.why) {
			t.Errorf("%+v: got %s, %q", test, c.Outcome, c.Why)
		}
	}
}

func TestTheBuiltInDrillsHaveShortTimeouts(t *testing.T) {
	for _, name := range script.Listed() {
		if d, err := script.Find(name); err != nil || d.MeantTiming() != cluster.Brisk {
			t.Errorf("%s is meant for %s: %v", name, d.MeantTiming().Words(), err)
		}
	}
}
