package play

import (
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/control"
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
		{limit, cluster.Apache, shortLag, 2000, measure.Inconclusive, "has shorter ones: play the drill with --timing apache"},
		{limit, cluster.Brisk, nil, 16000, measure.Broken, "at most 8.0 s"},
		{limit + short, cluster.Brisk, nil, 2000, measure.Held, ""},
		{limit + short, cluster.Apache, nil, 16000, measure.Inconclusive, "meant for short timeouts, and this cluster has longer ones"},
		{limit + short, cluster.Apache, nil, 2000, measure.Held, ""},
		{"timing: apache", cluster.Brisk, nil, 2000, measure.Held, ""},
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

func TestLongerTimeoutsExcuseOnlyALimitInSeconds(t *testing.T) {
	for expect, measured := range map[string]*Measured{
		"{duplicated: 1}":           {Duplicated: 2},
		"{client wait: 2 sessions}": {ClientStall: 60_000},
	} {
		c := Case{Measured: measured}
		planned := drillWith(t, "expect: "+expect).Cases[0]
		timeouts{meant: cluster.Brisk, areLonger: true}.judge(&c, planned, func(left script.Case) { c.judgeAll(left, &runbook{}, 0) })
		if c.Outcome != measure.Broken {
			t.Errorf("%s: got %s, %q", expect, c.Outcome, c.Why)
		}
	}
}

func TestTimeoutsCastDoubtOnlyOnALocalClusterThatWasNotMadeForTheDrill(t *testing.T) {
	for name, test := range map[string]struct {
		change                func(*Player, *cluster.Spec)
		isReported, isDoubted bool
	}{
		"a local cluster":     {func(*Player, *cluster.Spec) {}, true, true},
		"a temporary cluster": {func(p *Player, _ *cluster.Spec) { p.IsOwnCluster = true }, true, false},
		"a copy":              {func(_ *Player, s *cluster.Spec) { s.CopyOf = &cluster.Origin{Name: "prod"} }, true, false},
		"a cluster of others": {func(p *Player, _ *cluster.Spec) { p.status.Attached = &cluster.Attached{} }, false, false},
	} {
		p, spec := &Player{Drill: drillWith(t, "timing: apache")}, cluster.NewSpec("shop", 1, 1, cluster.Brisk)
		test.change(p, &spec)
		var err error
		if p.Cluster, err = control.Create(t.Context(), t.TempDir(), spec); err != nil {
			t.Fatal(err)
		}
		if err := p.compareTimeouts(); err != nil || p.run.HasShortTimeouts != test.isReported || p.timeouts.areShorter != test.isDoubted {
			t.Errorf("%s: reported %t, %+v, %v", name, p.run.HasShortTimeouts, p.timeouts, err)
		}
	}
}

func TestLossesCountAsUnexaminedOnceAndOnlyWithoutALimit(t *testing.T) {
	c := Case{Measured: &Measured{NoWriter: true}}
	if c.limitsOf(drillWith(t, "expect: {lost: 0}").Cases[0]); len(c.Unexamined) > 0 {
		t.Errorf("with a limit: got %v", c.Unexamined)
	}
	c.Unexamined = []script.Measure{script.Lost}
	if c.limitsOf(drillWith(t, "").Cases[0]); len(c.Unexamined) != 1 {
		t.Errorf("already unexamined: got %v", c.Unexamined)
	}
}
