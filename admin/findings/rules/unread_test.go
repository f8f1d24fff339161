package rules

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/values/connectstate"
)

func TestAGroupThatNoLongerReads(t *testing.T) {
	const stopped = "has not read orders for 5 min"
	firstCheckpoint := func(g *admin.Group) {
		g.IsStandalone, g.History = true, admin.GroupHistory{Since: before(2 * time.Minute)}
	}
	successor := func(isCertain bool) groupChange {
		return func(g *admin.Group) { g.Substitute = admin.Substitute{Successor: "billing-v2", IsCertain: isCertain} }
	}
	activeAgo := func(d time.Duration) groupChange { return func(g *admin.Group) { g.History.ActiveAt = before(d) } }
	keptUpFor := func(d time.Duration) groupChange { return func(g *admin.Group) { g.History.KeptUpFor = d } }
	pausing := func(g *admin.Group) { g.History.Pause = 10 * time.Minute }
	jobEnded := func(g *admin.Group) { g.History.StandaloneAt = g.History.ActiveAt }
	besideMember := func(g *admin.Group) { g.Partitions[0].Trend.Held = 4 * time.Minute }
	undated := func(p *admin.GroupLag) { p.BehindMS = -1 }
	one := func(changes ...rowChange) rows { return rows{stuckRow(0, changes...)} }

	expectOfGroups(t, findUnread, map[string]groupCase{
		"it may be a job": {
			endedGroup(one()), "risk: " + stopped + "|a scheduled job|It has no members, and was last|arrived 1 s ago",
		},
		"a service":          {endedGroup(one(), asService), "urgent: " + stopped},
		"records came later": {endedGroup(one(), asService, activeAgo(time.Hour)), "risk: "},
		"a reset afterwards": {endedGroup(one(), jumpedNow), "Its offsets jumped afterwards"},
		"a short service":    {endedGroup(one(), keptUpFor(3*time.Minute)), "urgent: "},
		"that, within a pause": {
			endedGroup(one(), keptUpFor(3*time.Minute), func(g *admin.Group) { g.History.Pause = 3 * time.Minute }), "!urgent",
		},
		"it ran for an hour":   {endedGroup(one(), asService, pausing), "urgent: "},
		"a possible successor": {endedGroup(one(), asService, successor(false)), "risk: |harmless if billing-v2 has replaced it"},
		"a certain successor":  {endedGroup(one(), asService, successor(true)), "!" + stopped + "|billing-v2 seems to do the work"},
		"a mirror":             {endedGroup(one(), mirrored), "!" + stopped + "|MirrorMaker"},
		"a job without members": {
			endedGroup(one(), jobEnded, besideMember), "Check that its job runs|It commits without members|scheduled job",
		},
		"stuck before it left": {endedGroup(rows{stuckRow(0), stuckRow(1)}, besideMember), "no member is left; orders/0|!harmless"},
		"all were stuck":       {endedGroup(one(), besideMember), stopped + "|!no member is left"},
		"members have returned": {
			liveGroup(one(), activeAgo(5*time.Minute)), "If it does not commit soon|It has had members for|!no member is",
		},
		"its members commit":    {liveGroup(one()), ""},
		"a closed member":       {liveGroup(one(func(p *admin.GroupLag) { p.IsMemberAway = true })), ""},
		"a first checkpoint":    {endedGroup(one(), firstCheckpoint), "commits at checkpoints"},
		"no more is written":    {endedGroup(one(writtenAt(before(5*time.Minute))), firstCheckpoint), ""},
		"a young record":        {endedGroup(one(waitedFor(20*time.Second)), firstCheckpoint), ""},
		"a known job pauses":    {endedGroup(one(), pausing, func(g *admin.Group) { g.IsStandalone = true }), ""},
		"an unknown age":        {endedGroup(one(waitedFor(time.Second), undated)), "whether records pile up"},
		"an old unknown age":    {endedGroup(one(undated)), stopped + "|!pile up"},
		"an unknown last write": {endedGroup(one(writtenAt(time.Time{}))), "whether records pile up"},
		"that, for a service":   {endedGroup(one(writtenAt(time.Time{})), asService), "urgent: |!pile up|!arrived"},
		"that, after a moment":  {endedGroup(one(writtenAt(time.Time{}), waitedFor(time.Second))), ""},
	})
}

func TestAJobThatLeavesOutAPartition(t *testing.T) {
	const left = "has not read orders/0 for 5 min"
	job := func(partitions ...admin.GroupLag) *admin.Group { return endedGroup(partitions, commitsAsJob) }
	bySize := func(p *admin.GroupLag) { p.Rhythm.Step = 60 }
	mirror := job(stuckRow(0), stuckRow(1, keepingUp))
	mirrored(mirror)
	stopped := job(stuckRow(0), stuckRow(1, keepingUp))
	stopped.History.StandaloneAt = before(4 * time.Minute)
	expectOfGroups(t, findPartlyUnread, map[string]groupCase{
		"one partition":       {job(stuckRow(0), stuckRow(1, keepingUp)), "urgent: " + left + "\n"},
		"two partitions":      {job(stuckRow(0), stuckRow(1), stuckRow(2, keepingUp)), left + ", and 1 more partition"},
		"a whole topic":       {job(stuckRow(0), stuckRow(0, keepingUp, inTopic("pay"))), "risk: |" + droppedOnPurpose},
		"it commits by size":  {job(stuckRow(0), stuckRow(1, keepingUp, bySize)), "risk: |commits by size"},
		"a mirror":            {mirror, ""},
		"it has just stopped": {stopped, ""},
		"no reader is left":   {job(stuckRow(0)), ""},
		"it has members":      {liveGroup(rows{stuckRow(0, unowned), stuckRow(1, keepingUp)}), ""},
	})
}

func TestMembersThatReadOnlyOtherTopics(t *testing.T) {
	reads := stuckRow(0, keepingUp)
	older := stuckRow(0, givenUp, inTopic("refunds"), waitedFor(time.Hour))
	expectOfGroups(t, findUnsubscribed, map[string]groupCase{
		"one topic":           {liveGroup(rows{reads, stuckRow(0, givenUp)}), "has not read pay for 5 min"},
		"two topics":          {liveGroup(rows{reads, stuckRow(0, givenUp), older}), "Start the consumer that subscribes to refunds"},
		"it has no lag there": {liveGroup(rows{reads, stuckRow(0, givenUp, atEnd)}), ""},
		"a young record":      {liveGroup(rows{reads, stuckRow(0, givenUp, waitedFor(time.Second))}), ""},
		"it is not written":   {liveGroup(rows{reads, stuckRow(0, givenUp, writtenAt(before(5*time.Minute)))}), ""},
		"a member subscribes": {liveGroup(rows{reads, stuckRow(0, givenUp)}, subscribing("orders", "pay")), ""},
		"its member is stuck": {liveGroup(rows{stuckRow(0)}), ""},
		"no member is left":   {endedGroup(rows{stuckRow(0, givenUp)}), ""},
	})
}

func TestAPartitionThatNoMemberHas(t *testing.T) {
	first, second := stuckRow(0, keepingUp), stuckRow(1, unowned)
	with := func(protocol string, partitions ...admin.GroupLag) *admin.Group {
		return liveGroup(partitions, subscribing("orders"), func(g *admin.Group) { g.Protocol = protocol })
	}
	const handingOver = "still handing it over"
	expectOfGroups(t, findUnassigned, map[string]groupCase{
		"it was read":                {with("range", first, second), "soon urgent: |!or "},
		"it is new":                  {with("range", first), "soon urgent: |has not noticed new partitions"},
		"a cooperative assignor":     {with("cooperative-sticky", first, second), handingOver},
		"that of Kafka Streams":      {with("stream", first, second), handingOver},
		"cooperative, and it is new": {with("cooperative-sticky", first), "orders/1|!" + handingOver},
		"an own assignor":            {with("custom", first, second), "risk: |\nor the group's assignor leaves it out"},
		"that, and it is new":        {with("custom", first), "risk: |or the partition is new"},
		"during a rebalance":         {liveGroup(rows{first}, subscribing("orders"), inRebalance), ""},
		"nothing is assigned":        {liveGroup(rows{first}, subscribing("orders"), func(g *admin.Group) { g.Partitions = nil }), ""},
		"a wrong member has it": {
			liveGroup(rows{stuckRow(0)}, subscribing("pay")), "assigned to m, which does not subscribe to orders",
		},
	})
}

func TestOffsetsThatAreAboutToExpire(t *testing.T) {
	expiring := func(g *admin.Group) { g.OffsetsRetention, g.History.LeftAt = 8*time.Minute, before(5*time.Minute) }
	pausing := func(d time.Duration) groupChange { return func(g *admin.Group) { g.History.Pause = d } }
	unseen := func(p *admin.GroupLag) { p.Next.State = admin.NextUnknown }
	committed := func(p *admin.GroupLag) { p.CommittedAt = before(5 * time.Minute) }
	standalone := func(g *admin.Group) { g.IsStandalone = true }
	withIdleMember := func(g *admin.Group) { g.Members = []admin.Member{{ID: "m"}} }
	const expires = "its offsets may expire in 3 min at the earliest"
	one := func() rows { return rows{stuckRow(0)} }
	expectOfGroups(t, findExpiringOffsets, map[string]groupCase{
		"records wait":        {endedGroup(one(), expiring), expires + "|!" + admin.AbandonedGroups},
		"an unknown limit":    {endedGroup(one()), ""},
		"nothing waits":       {endedGroup(rows{stuckRow(0, atEnd)}, expiring), ""},
		"a mirror":            {endedGroup(one(), expiring, mirrored), ""},
		"they are kept long":  {endedGroup(one(), expiring, func(g *admin.Group) { g.OffsetsRetention = time.Hour }), ""},
		"only markers wait":   {endedGroup(rows{stuckRow(0, lagging(1), unseen)}, expiring), ""},
		"it is overdue":       {endedGroup(one(), expiring, pausing(time.Minute)), expires},
		"each on its own":     {endedGroup(rows{stuckRow(0, committed)}, expiring, standalone), "The first to go may be orders/0"},
		"a job still commits": {endedGroup(rows{stuckRow(0, committed), stuckRow(1, keepingUp)}, commitsAsJob, expiring), ""},
		"a member is left":    {liveGroup(rows{stuckRow(0, givenUp, committed)}, expiring, withIdleMember), ""},
		"it returns in time":  {endedGroup(one(), expiring, pausing(6*time.Minute)), ""},
		"it returns too late": {endedGroup(one(), expiring, pausing(time.Hour)), expires},
		"it has just left":    {endedGroup(rows{stuckRow(0, waitedFor(time.Second))}, expiring), expires},
		"it is abandoned": {
			endedGroup(one(), expiring, func(g *admin.Group) { g.History.ActiveAt = before(48 * time.Hour) }), admin.AbandonedGroups,
		},
	})

	s := &admin.Snapshot{At: readAt}
	for want, e := range map[string]predict.Expiry{
		"may expire at any time": {Earliest: before(time.Second), IsExact: true},
		"expire in 3 min":        {Earliest: readAt.Add(3 * time.Minute), IsExact: true},
	} {
		if got := describeExpiryTime(s, e, "expire"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	neverLeft := func(g *admin.Group) { g.History.LeftAt = time.Time{} }
	for name, c := range map[string]groupCase{
		"after its members": {endedGroup(one(), expiring), "Its offsets may expire in 3 min|!unknown"},
		"after a commit": {
			endedGroup(rows{stuckRow(0, committed)}, expiring, standalone), "The offset of orders/0 may expire in 3 min",
		},
		"an unknown departure": {endedGroup(one(), expiring, neverLeft), "from the departure of its last member, whose time is unknown"},
		"an unknown commit":    {endedGroup(one(), expiring, standalone), "from its last commit, whose time is unknown"},
		"Kafka keeps them":     {liveGroup(one(), expiring), ""},
	} {
		expectWords(t, name, strings.Join(describeExpiry(s, c.group, c.group.Partitions), ""), c.want)
	}
}

func TestNoOtherGroupReplacesASink(t *testing.T) {
	for _, isCertain := range []bool{false, true} {
		g := endedGroup(rows{stuckRow(0)}, asService)
		g.Substitute = admin.Substitute{Successor: "connect-other", IsCertain: isCertain}
		s := observing(g)
		s.Survey.Connect.Connectors = []connectstate.Connector{{
			Name: "ledger", IsSink: true, State: connectstate.ConnectRunning,
			Group: g.ID,
		}}

		var out Report
		findUnread(&out, s, g)
		expectWords(t, "a sink", wordsOf(&out), "urgent: |kdrill connector describe ledger|!harmless")
	}
}
