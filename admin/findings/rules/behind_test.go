package rules

import (
	"testing"
	"time"

	"kdrill/admin"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func TestADelayDoesNotGrowFasterThanTime(t *testing.T) {
	for delay, want := range map[time.Duration]bool{8 * time.Minute: true, 7 * 24 * time.Hour: false} {
		g := &admin.Group{ID: "billing", At: noon, Lag: 9000, Members: []admin.Member{{ID: "m"}}}
		g.Partitions = []admin.GroupLag{{Topic: "orders", Member: "m", Lag: 9000}}
		g.History.Progress = []admin.Progress{{At: noon.Add(-10 * time.Minute)}, {At: noon, Delay: delay, Lag: 9000}}
		if got := delayGrows(g); got != want {
			t.Errorf("a delay of %s after ten minutes: behind is %v, want %v", delay, got, want)
		}
	}
}

// slowing gives a group a delay that has grown by some seconds in each of its last steps.
func slowing(from, by time.Duration) groupChange {
	return func(g *admin.Group) {
		for i := range 6 {
			at := before(time.Duration(5-i) * admin.ProgressStep)
			g.History.Progress = append(g.History.Progress, admin.Progress{At: at, Delay: from + time.Duration(i)*by, Lag: int64(i - 5)})
		}
	}
}

func TestAGroupWhoseDelayGrows(t *testing.T) {
	grows := slowing(time.Minute, 10*time.Second)
	both := func() rows { return rows{stuckRow(0, busy), stuckRow(1, busy)} }
	idleMember := func(protocol string) groupChange {
		return func(g *admin.Group) { g.Protocol, g.Members = protocol, append(g.Members, admin.Member{ID: "idle"}) }
	}
	inOne := func() rows { return rows{stuckRow(0, busy), stuckRow(1, keepingUp)} }
	expectOfGroups(t, findBehind, map[string]groupCase{
		"it grows":           {liveGroup(both(), grows), "24 s more each minute|It has 1 member for 2 partitions|!nearly all"},
		"it is still short":  {liveGroup(both(), slowing(0, time.Second)), ""},
		"it is steady":       {liveGroup(both(), slowing(time.Minute, 0)), ""},
		"it has caught up":   {liveGroup(rows{stuckRow(0, busy, atEnd)}, grows), ""},
		"a mirror":           {liveGroup(both(), grows, mirrored), ""},
		"it has ended":       {endedGroup(both(), grows), ""},
		"a job":              {endedGroup(both(), commitsAsJob, grows), "It commits without members|with more tasks"},
		"in one partition":   {liveGroup(inOne(), grows), "nearly all in orders/0"},
		"its only partition": {liveGroup(rows{stuckRow(0, busy)}, grows), "behind|!nearly all"},
		"one stands still":   {liveGroup(rows{stuckRow(0), stuckRow(1, keepingUp)}, grows), "behind|!nearly all"},
	})

	for name, c := range map[string]groupCase{
		"range":         {liveGroup(both(), idleMember("range")), "The assignor range"},
		"another one":   {liveGroup(both(), idleMember("sticky")), "Check that all members subscribe"},
		"one busy part": {liveGroup(inOne(), idleMember("range")), "More members cannot share"},
	} {
		c.group.Members[0].Assigned["orders"] = []int32{0, 1}
		var f admin.Finding
		adviseOnSpeed(&f, c.group)
		expectWords(t, name, f.Advice, c.want)
		expectWords(t, name, f.Summary, "idle")
	}
}

func TestAShortObservationLeavesOnlyARealDelayOpen(t *testing.T) {
	const open = "whether the delay of billing grows"
	one := func(changes ...rowChange) *admin.Group { return liveGroup(rows{stuckRow(0, changes...)}) }
	for name, c := range map[string]groupCase{
		"a delay":          {one(), open},
		"an unknown delay": {one(func(p *admin.GroupLag) { p.BehindMS = -1 }), open},
		"a short delay":    {one(keepingUp), ""},
		"one record":       {one(lagging(1)), ""},
		"a transaction":    {one(func(p *admin.GroupLag) { p.Next.State = admin.NextBlocked }), ""},
		"a dropped topic":  {liveGroup(rows{stuckRow(0, keepingUp), stuckRow(0, givenUp)}), ""},
		"known rates":      {liveGroup(rows{stuckRow(0)}, withPast(admin.GroupPast{})), ""},
		"no reader":        {endedGroup(rows{stuckRow(0)}), ""},
	} {
		var out Report
		findBehind(&out, &admin.Snapshot{At: readAt}, c.group)
		expectWords(t, name, wordsOf(&out), c.want)
	}
	expectOfGroups(t, findBehind, map[string]groupCase{"a long observation": {one(), ""}})
}

func TestTwoRareReadingsShowNoTrendOfAJobBetweenItsRuns(t *testing.T) {
	rare := func(g *admin.Group) { g.History.Progress = []admin.Progress{{At: before(time.Minute)}, {At: readAt}} }
	for name, test := range map[string]struct {
		group *admin.Group
		steps int
	}{
		"it has members":    {liveGroup(rows{stuckRow(0)}, rare), 2},
		"it had members":    {endedGroup(rows{stuckRow(0)}, rare), 0},
		"it never had one":  {endedGroup(rows{stuckRow(0)}, commitsAsJob, rare), 2},
		"frequent readings": {endedGroup(rows{stuckRow(0)}, slowing(0, 0)), behindSteps},
	} {
		if steps, _ := comparableSteps(test.group); len(steps) != test.steps {
			t.Errorf("%s: got %d steps, want %d", name, len(steps), test.steps)
		}
	}
}

func TestAFirstCallNamesAGroupThatIsFarBehind(t *testing.T) {
	first := func(changes ...rowChange) *admin.Group {
		return liveGroup(rows{stuckRow(0, changes...)}, func(g *admin.Group) { g.History.Since = readAt })
	}
	far := waitedFor(5 * time.Hour)
	for name, c := range map[string]groupCase{
		"hours behind":      {first(far, busy), "5 h behind"},
		"it stands still":   {first(far), ""},
		"a retry topic":     {first(far, busy, inTopic("orders-retry")), ""},
		"seconds behind":    {first(keepingUp), ""},
		"it is not written": {first(far, busy, writtenAt(before(time.Hour))), ""},
	} {
		var out Report
		findFarBehind(&out, &admin.Snapshot{At: readAt}, c.group)
		expectWords(t, name, wordsOf(&out), c.want)
	}
}

// withPast gives a group a log that was read just now.
func withPast(past admin.GroupPast) groupChange {
	past.At = readAt
	return func(g *admin.Group) { g.History.Past = &past }
}

func TestAGroupThatReadsLessThanIsWritten(t *testing.T) {
	diverges := withPast(admin.GroupPast{Diverges: true})
	one := func() rows { return rows{stuckRow(0, busy)} }
	expectOfGroups(t, findOutpaced, map[string]groupCase{
		"it diverges":  {liveGroup(one(), diverges), "5 min behind"},
		"it is steady": {liveGroup(one(), withPast(admin.GroupPast{})), ""},
		"it has ended": {endedGroup(one(), diverges), ""},
		"a mirror":     {liveGroup(one(), diverges, mirrored), ""},
	})
}
