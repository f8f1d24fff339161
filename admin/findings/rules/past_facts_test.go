package rules

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestACrashLoopIsDatedByItsLastCommit(t *testing.T) {
	now := time.Now()
	stopped := now.Add(-2 * time.Minute)
	g := &admin.Group{At: now, History: admin.GroupHistory{Rebalances: []admin.Rebalance{{At: stopped}, {At: now}}}}
	loop := crashLoop{&admin.GroupLag{Trend: admin.Trend{Still: time.Minute}}, g.History.Rebalances[1:]}
	atLeast := "1 rebalance, but no commit in /0 since " + clock(now.Add(-time.Minute)) + " or earlier;"
	exact := "2 rebalances, but no commit in /0 since " + clock(stopped) + ";"
	for _, c := range []struct {
		name string
		past *admin.GroupPast
		want string
	}{
		{"logged", &admin.GroupPast{Comparison: admin.Comparison{At: now}, LastCommit: stopped}, exact},
		{"another partition moves", &admin.GroupPast{Comparison: admin.Comparison{At: now}, LastCommit: now}, atLeast},
		{"outdated log", &admin.GroupPast{Comparison: admin.Comparison{At: stopped}, LastCommit: stopped}, atLeast},
		{"no log", nil, atLeast},
	} {
		g.History.Past = c.past
		var f admin.Finding
		loop.describe(&f, g)
		if !strings.Contains(f.Summary, c.want) {
			t.Errorf("%s: %q lacks %q", c.name, f.Summary, c.want)
		}
	}
}

func TestAStopIsDatedByTheLastSteadyCommit(t *testing.T) {
	now := time.Now()
	past := &admin.GroupPast{InterruptedAt: now.Add(-2 * time.Minute), LastCommit: now.Add(-time.Minute), CommitEvery: time.Second}
	past.At = now
	got := describeStop(&admin.Group{At: now, History: admin.GroupHistory{Past: past}})
	if !strings.HasPrefix(got, "stopped at "+clock(past.InterruptedAt)) || !strings.Contains(got, "until "+clock(past.LastCommit)) {
		t.Error(got)
	}
}

func TestAnAbsenceHasOnlyOneBeginning(t *testing.T) {
	now := time.Now()
	past := &admin.GroupPast{LastCommit: now.Add(-2 * time.Minute), CommitEvery: time.Second}
	past.At = now
	g := &admin.Group{At: now, History: admin.GroupHistory{Past: past}}
	for away, namesStop := range map[time.Duration]bool{2 * time.Minute: true, 90 * time.Second: false} {
		if got := summarizeAbsence(g, &admin.GroupLag{Topic: "orders"}, away); strings.Contains(got, "stopped at") != namesStop {
			t.Errorf("away for %v: %s", away, got)
		}
	}
}

func TestAHabitExcusesOnlyWithEnoughOfTheLog(t *testing.T) {
	for want, past := range map[string]admin.GroupPast{
		"harmless if it pauses":           {CommitsFrom: before(time.Minute)},
		"harmless if it":                  {CommitsFrom: before(time.Hour), IsCutShort: true},
		"only 1 min of its commits":       {CommitsFrom: before(time.Minute), IsCutShort: true},
		"its earlier commits are unknown": {IsCutShort: true},
	} {
		signal := &Signal{Finding: admin.Finding{Since: readAt}}
		signal.excuseByHabit(liveGroup(nil, withPast(past)), "pauses")
		expectWords(t, want, signal.Excuse+signal.Gap, want)
	}
}

func TestAStopNeedsARhythmAndAPause(t *testing.T) {
	for name, past := range map[string]admin.GroupPast{
		"no rhythm": {LastCommit: before(time.Hour)},
		"no pause":  {LastCommit: before(time.Second), CommitEvery: time.Second},
	} {
		expectWords(t, name, describeStop(liveGroup(nil, withPast(past))), "")
	}
}
