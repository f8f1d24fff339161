package rules

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestOldRecordsDoNotMakeANewShareGroupStuck(t *testing.T) {
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	for kind, isStuck := range map[string]bool{admin.Classic: true, admin.Share: false} {
		row := admin.GroupLag{Topic: "jobs", Member: "m", Committed: -1, End: 100, Lag: -1, BehindMS: -1}
		row.Next.State = admin.NextFound
		row.Rhythm.FirstEnd = row.End
		row.Backlog = admin.Backlog{Oldest: now.Add(-5 * time.Minute), WrittenAt: now.Add(-5 * time.Minute)}
		g := &admin.Group{ID: "workers", Type: kind, State: "Stable", At: now, Members: []admin.Member{{ID: "m"}}}
		g.Partitions = []admin.GroupLag{row}
		g.History.Since = now.Add(-6 * time.Second)
		var out Report
		findStuck(&out, &admin.Snapshot{At: now, EndsAt: map[string][]time.Time{}}, g)
		if len(out.Signals) > 0 != isStuck {
			t.Errorf("a %s group has %d findings", kind, len(out.Signals))
		}
	}
}

func TestTheSessionTimeoutOfAStaticMemberDependsOnItsProtocol(t *testing.T) {
	past := &admin.GroupPast{SessionTimeouts: map[string]time.Duration{"logged": 10 * time.Minute}}
	for want, m := range map[string]admin.Member{
		"its session timeout of 10 min":                           {InstanceID: "logged"},
		"its session timeout (session.timeout.ms)":                {InstanceID: "old", IsClassic: true},
		"its session timeout (group.consumer.session.timeout.ms)": {InstanceID: "new"},
	} {
		g := &admin.Group{Type: admin.Consumer, History: admin.GroupHistory{Past: past}}
		if got := describeSessionTimeout(g, &m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAStuckPartitionIsUrgentOnlyIfNoHabitExplainsIt(t *testing.T) {
	works := stuckRow(1, keepingUp)
	stuck := func(changes ...rowChange) *admin.Group { return liveGroup(rows{stuckRow(0, changes...), works}) }
	steady := func(p *admin.GroupLag) { p.Trend.Span, p.Rhythm.Commits = time.Hour, 4 }
	unseen := func(p *admin.GroupLag) { p.Next.State = admin.NextUnknown }
	leftLongAgo := func(g *admin.Group) { g.Partitions[0].Trend.Held, g.History.Since = time.Hour, before(time.Hour) }
	const skip = "remedy " + string(admin.RemedySkip)
	expectOfGroups(t, findStuck, map[string]groupCase{
		"others keep up":       {stuck(), "urgent: |The group keeps up in 1 other partition|" + skip},
		"it commits by size":   {stuck(func(p *admin.GroupLag) { p.Rhythm.Step = 60 }), "risk: |commits by size|!" + skip},
		"it holds records":     {stuck(func(p *admin.GroupLag) { p.Rhythm.Usual = 5 * time.Minute }), "risk: "},
		"perhaps aborted ones": {stuck(unseen, writtenAt(before(time.Hour))), "risk: "},
		"an unread record":     {stuck(unseen), "urgent: |!" + skip},
		"only an old record":   {stuck(func(p *admin.GroupLag) { p.Trend.Held = 10 * time.Second }), "risk: |commits rarely"},
		"it has just begun": {
			stuck(heldFor(45*time.Second), func(p *admin.GroupLag) { p.Rhythm.Usual = time.Hour }), "harmless if it pauses",
		},
		"a known rhythm": {
			liveGroup(rows{stuckRow(0, steady, waitedFor(time.Hour), heldFor(time.Hour))}), "urgent: |Until then|!" + skip,
		},
		"an unknown rhythm": {liveGroup(rows{stuckRow(0)}), "risk: |commits rarely"},
		"rare readings": {
			liveGroup(rows{stuckRow(0, steady, func(p *admin.GroupLag) { p.Rhythm.Slack = time.Hour })}), "commits rarely",
		},
		"an unknown delay": {stuck(func(p *admin.GroupLag) { p.BehindMS = -1 }), "urgent: "},
		"alone, in steps": {
			liveGroup(rows{stuckRow(0, func(p *admin.GroupLag) { p.Rhythm.Step = 60 })}), "risk: |!commits by size",
		},
		"its member left long ago": {
			endedGroup(rows{stuckRow(0)}, leftLongAgo), "",
		},
		"a moment of history":  {liveGroup(rows{stuckRow(0, heldFor(time.Second))}), "not judged: |with old unread records"},
		"another member works": {liveGroup(rows{stuckRow(0, ownedBy("n"), heldFor(time.Hour)), works}), "urgent: |!" + skip},
	})
}

func heldFor(d time.Duration) rowChange { return func(p *admin.GroupLag) { p.Trend.Held = d } }

func TestAStaticMemberIsBlamedOnlyWithoutASignOfLife(t *testing.T) {
	static := func(g *admin.Group) { g.Members[0].InstanceID = "pod-0" }
	closed := func(g *admin.Group) { g.Members[0].Epoch = -2 }
	const isStatic = "pod-0 is a static member"
	expectOfGroups(t, findStuck, map[string]groupCase{
		"it is silent":         {liveGroup(rows{stuckRow(0)}, static), isStatic},
		"it is not static":     {liveGroup(rows{stuckRow(0)}), "orders/0|!static"},
		"it commits elsewhere": {liveGroup(rows{stuckRow(0), stuckRow(1, keepingUp)}, static), "orders/0|!static"},
		"it has a backlog": {
			liveGroup(rows{stuckRow(0, func(p *admin.GroupLag) { p.Overdue = admin.Neglected }), stuckRow(1, busy)}, static),
			"orders/0|!static",
		},
		"it has restarted": {liveGroup(rows{stuckRow(0)}, static, joinedAgo(time.Minute)), "orders/0|!static"},
		"it has closed":    {liveGroup(rows{stuckRow(0), stuckRow(1, keepingUp)}, static, closed), "pod-0 has closed|!skip"},
	})
}

func TestMembersStopTogetherIfNoneWorks(t *testing.T) {
	first := stuckRow(0)
	for name, test := range map[string]struct {
		second  admin.GroupLag
		members admin.MemberWork
		want    bool
	}{
		"at the same time": {stuckRow(1, ownedBy("n")), admin.MemberWork{}, true},
		"one member":       {stuckRow(1), admin.MemberWork{}, false},
		"in turn":          {stuckRow(1, ownedBy("n"), waitedFor(time.Minute)), admin.MemberWork{}, false},
		"a third works":    {stuckRow(1, ownedBy("n")), admin.MemberWork{Busy: map[string]bool{"o": true}}, false},
	} {
		if got := haveAllStoppedTogether([]standstill{{GroupLag: &first}, {GroupLag: &test.second}}, test.members); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestARecordIsBlamedIfItOutlastsSeveralMembers(t *testing.T) {
	crashes := func(n int) groupChange {
		return func(g *admin.Group) {
			g.History.Rebalances = slices.Repeat([]admin.Rebalance{{At: before(time.Minute), Brief: []string{"m"}}}, n)
		}
	}
	for name, test := range map[string]struct {
		changes     []groupChange
		standstills int
		want        bool
	}{
		"two crashes":         {[]groupChange{crashes(2), joinedAgo(time.Minute)}, 1, true},
		"one restart":         {[]groupChange{crashes(1), joinedAgo(time.Minute)}, 1, false},
		"its member is older": {[]groupChange{crashes(2), joinedAgo(time.Hour)}, 1, false},
		"others stand, too":   {[]groupChange{crashes(2), joinedAgo(time.Minute)}, 2, false},
	} {
		g := liveGroup(rows{stuckRow(0), stuckRow(1, ownedBy("n"))}, test.changes...)
		habits := &admin.CommitHabits{KeepsUp: 1}
		all := []standstill{{GroupLag: &g.Partitions[0], topic: habits, urgent: true}, {GroupLag: &g.Partitions[1], topic: habits}}
		if got := isOneRecord(g, all[:test.standstills], admin.MemberWork{}); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestCommitsBesideAStandstill(t *testing.T) {
	committed := func(p *admin.GroupLag) { p.Rhythm.Commits = 2 }
	for name, test := range map[string]struct {
		partitions rows
		want       bool
	}{
		"another one moves":         {rows{stuckRow(0), stuckRow(1, keepingUp, atEnd)}, true},
		"another one waits briefly": {rows{stuckRow(0), stuckRow(1, committed, waitedFor(time.Minute))}, true},
		"another one stands":        {rows{stuckRow(0), stuckRow(1, committed)}, false},
		"only its own commit":       {rows{stuckRow(0, func(p *admin.GroupLag) { p.Rhythm.Fresh = true })}, false},
	} {
		if got := commitsBeside(liveGroup(test.partitions), &standstill{GroupLag: &test.partitions[0]}); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestARebalanceThatDoesNotEnd(t *testing.T) {
	lasting := func(members ...admin.Member) groupChange {
		return func(g *admin.Group) {
			inRebalance(g)
			g.History.RebalancingSince, g.Members = before(2*time.Minute), append(g.Members, members...)
		}
	}
	has, none := map[string][]int32{"orders": {1}}, map[string][]int32{}
	const blamed = "n has not handed over"
	expectOfGroups(t, findRebalancing, map[string]groupCase{
		"it keeps a partition": {
			liveGroup(rows{stuckRow(0)}, lasting(admin.Member{ID: "n", Assigned: has, Target: none})), "urgent: |" + blamed,
		},
		"it is at its target": {liveGroup(rows{stuckRow(0)}, lasting(admin.Member{ID: "n", Assigned: has, Target: has})), "!" + blamed},
		"a classic member":    {liveGroup(rows{stuckRow(0)}, lasting(admin.Member{ID: "n", Assigned: has})), "!" + blamed},
		"a closed member": {
			liveGroup(rows{stuckRow(0)}, lasting(admin.Member{ID: "n", Assigned: has, Target: none, Epoch: -2})), "!" + blamed,
		},
		"it has just stopped": {liveGroup(rows{stuckRow(0, heldFor(time.Second))}, lasting()), "risk: "},
		"no offsets":          {liveGroup(nil, lasting(admin.Member{ID: "n"})), "risk: |no committed offsets"},
	})
}
