package timelines

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
)

func TestTimelines(t *testing.T) {
	skipIfCostly(t)
	for _, c := range readTimelines(t) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for _, mistake := range play(t, c) {
				t.Error(mistake)
			}
		})
	}
}

func (c *timeline) wants(kind admin.FindingKind) bool {
	return slices.ContainsFunc(c.expectations, func(e expectation) bool { return e.isRequired && strings.EqualFold(e.label, string(kind)) })
}

func TestEveryKindHasAnIncident(t *testing.T) {
	all := readTimelines(t)
	for _, kind := range admin.FindingKinds {
		if !slices.ContainsFunc(all, func(c *timeline) bool { return c.twin != "" && c.wants(kind) }) {
			t.Errorf("no case with a twin wants the finding %s", kind)
		}
	}
}

func TestEveryIncidentHasAHealthyTwinAndAllWays(t *testing.T) {
	all := readTimelines(t)
	for _, c := range all {
		if c.twin == "" {
			continue
		}
		if !slices.ContainsFunc(all, func(twin *timeline) bool { return twin.name == c.twin && twin.twin == "" }) {
			t.Errorf("%s: its twin %s is no healthy case", c.name, c.twin)
		}
		for _, w := range ways {
			if !slices.ContainsFunc(c.expectations, func(e expectation) bool { return e.isRequired && e.way == w.name }) {
				t.Errorf("%s wants nothing of the way %s", c.name, w.name)
			}
		}
	}
}

func TestHealthyCasesTolerateOnlyHarmlessRisks(t *testing.T) {
	for _, c := range readTimelines(t) {
		for _, e := range c.expectations {
			isAlarming := e.label != strings.ToLower(e.label) || destructive.MatchString(e.source)
			if c.twin == "" && isAlarming {
				t.Errorf("%s has no twin, so it is healthy, but: %s", c.name, e.source)
			}
		}
	}
}

func TestWrongExpectationsFail(t *testing.T) {
	const stuck = "case stuck\ntwin other\ntopic orders\ngroup billing\n0s group billing stops-in=orders/1\n"
	for expectation, want := range map[string]string{
		`want 5s 1m nothing`:                                "not met",
		`want 5s 5s STUCK billing "group skip"`:             "not met",
		`want 5s 1m STUCK billing "group skip" "orders/2"`:  "not met",
		`want 5s 1m STUCK billing "group skip" !"orders/1"`: "not met",
		`want 5s 1m STUCK billing`:                          "unexpected: STUCK billing group skip",
		`may 5s 1m stuck billing "group skip"`:              "unexpected: STUCK billing",
		`may 5s 2m STUCK billing "group skip"`:              "unexpected: STUCK billing",
	} {
		cases, err := parse(stuck + expectation)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(play(t, cases[0]), "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: the mistakes lack %q:\n%s", expectation, want, got)
		}
	}
}

// A first call misses this loop in the seconds in which the group works, so it is no case for the sweep.
func TestACallDuringARebalanceFindsACrashLoop(t *testing.T) {
	cases, err := parse(`case crashing-member
twin other
topic orders
group billing members=a,b/1
10s every 1m group billing members=a,b/1,b/2 state=PreparingRebalance
35s every 1m group billing members=a,b/2 state=Stable
40s every 1m group billing members=a,b/2,b/1 state=PreparingRebalance
65s every 1m group billing members=a,b/1 state=Stable
may all 0s stuck billing
want first,5s 3m RESTLESS billing "b left and joined"
want 1m,5m 5m RESTLESS billing "b left and joined"`)
	if err != nil {
		t.Fatal(err)
	}
	for _, mistake := range play(t, cases[0]) {
		t.Error(mistake)
	}
}

func playText(t *testing.T, text string) {
	t.Helper()
	cases, err := parse("case inline\ntwin other\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	for _, mistake := range play(t, cases[0]) {
		t.Error(mistake)
	}
}

func TestEachOffsetOfAJobExpiresAfterItsOwnCommit(t *testing.T) {
	t.Parallel()
	const job = `cluster offsets.retention.minutes=10
topic orders
topic rare partitions=1 rate=0
group billing reads=orders,rare members=none memberless
-6m topic rare write=5
0s group billing memberless=false
0s topic rare rate=1
may all 0s UNREAD billing
may all 0s LOSING billing
`
	playText(t, job+`want first,1m 2m LOSING billing "its offsets expire in 2 min" "after their last commit"`)
	playText(t, job+`cluster hides-commits
want first 2m nothing
want 1m 3m UNREAD billing "rare/0 may expire at any time" "its last commit, whose time is unknown"`)
}

func TestAResetOfARunningJobIsNoReplay(t *testing.T) {
	t.Parallel()
	playText(t, `topic orders
group billing members=none memberless no-epoch commit-every=30s
5s group billing reset=5000
may all 0s rewound billing
want 5s 10s rewound billing "jumped back" !"repeats" !"overwrote"
want 5s 2m rewound billing "its next commit overwrote that" !"repeats"`)
	playText(t, `-14s topic orders partitions=1
-14s group billing members=none memberless commit-every=15s
7s group billing reset=5000
may all 0s rewound billing
want 5s 1m rewound billing "its next commit overwrote that" !"repeats"`)
	playText(t, `topic orders
group billing members=none memberless no-epoch commit-every=30s speed=20
5s group billing lag=5000
may all 0s rewound billing
may all 0s behind billing
want 5s,1m 1m rewound billing "repeats its work"`)
}

func TestALaterBacklogOfItsMemberDoesNotExcuseABadRecord(t *testing.T) {
	t.Parallel()
	playText(t, `topic orders
topic imports rate=1
group billing reads=orders,imports speed=10
0s group billing stops-in=orders/1
90s topic imports write=3000
may all 0s STUCK billing "group skip"
may all 0s behind billing
want 5s,1m 3m STUCK billing "orders/1"`)
}
