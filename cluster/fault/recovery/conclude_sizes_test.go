package recovery

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/statement"
	"kdrill/cluster"
)

// failover returns a fault of broker-1 that has cost one of nine partitions its leader for 2 s. change may be nil.
func failover(verb cluster.Verb, change func(*Record)) Record {
	a := stopping(verb, 0)
	a.Answer.LostLeader = 1
	if change != nil {
		change(&a)
	}
	return a
}

// awaitingReplicas lets the partition of [failover] lack broker-1 and broker-2 until a second.
func awaitingReplicas(state admin.Condition, until float64) func(*Record) {
	return func(a *Record) {
		span := &a.Outages.Spans[0]
		span.Condition, span.To, span.Causes = state, after(until), []string{"broker-1", "broker-2"}
		a.Answer.Reason = state
	}
}

func TestAParagraphHasTheFactsThatExplainItsImpact(t *testing.T) {
	const (
		stopped = "writes stopped for 2.0 s on 1 of 9 partitions (acks=all)"
		timeout = " Session timeout 2 s; Apache's default is 18 s."
		lag     = " replica.lag.time.max.ms 3 s; Apache's default is 30 s."
		waited  = "writer-1 could not write for 15.0 s."
		cause   = " Main cause: the client backed off."
		shorter = " The cluster itself failed only for 2.0 s, on 1 of 9 partitions; clients needed longer."
	)
	waiting := func(seconds float64) func(*Record) {
		w := waitFor(0, seconds)
		w.Parts = []waits.Part{{Cause: waits.SessionTimeout, Seconds: seconds, Why: "the client backed off"}}
		return func(a *Record) { a.Waits = []waits.Wait{w} }
	}
	unknownTimeout := func(a *Record) { a.Fault.Setup = nil }
	asFollower := func(a *Record) { a.Answer.LostLeader, a.Answer.AwaitedFollower = 0, 1 }
	kill, follower := failover(cluster.Kill, nil), failover(cluster.PauseReplication, asFollower)
	for name, test := range map[string]struct {
		fault Record
		want  string
	}{
		"a leader":           {kill, stopped + "." + timeout},
		"a killed follower":  {changed(kill, asFollower), stopped + "." + timeout},
		"an unknown timeout": {changed(kill, unknownTimeout), stopped + "; it lost its leader."},
		"a paused follower":  {follower, stopped + "; it waited for a follower's ack." + lag},
		"a paused leader": {
			failover(cluster.Pause, nil),
			stopped + ". Connected clients can wait until their request timeout, up to 15.0 s here." + timeout,
		},
		"below min ISR": {
			changed(kill, func(a *Record) { a.Answer.Reason = admin.TooFewInSync }), stopped + "; below min ISR.",
		},
		"a second replica": {
			failover(cluster.Kill, awaitingReplicas(admin.TooFewInSync, 2)), stopped + "; below min ISR. broker-2 was out of sync, too.",
		},
		"the last replica": {
			failover(cluster.Kill, awaitingReplicas(admin.Leaderless, 2)), stopped + "; offline. broker-2 was out of sync, too.",
		},
		"lost records": {
			changed(kill, func(a *Record) { a.Losses = map[string]admin.LostRecords{"orders/0": {Records: 3, IsCommitted: true}} }),
			"3 records are lost. Writes stopped for 2.0 s on 1 of 9 partitions." + timeout,
		},

		"a wait as long as the outage": {changed(kill, waiting(2.1)), stopped + "." + timeout},
		"a longer wait":                {changed(kill, waiting(4)), stopped + ". writer-1 could not write for 4.0 s." + timeout},
		"a much longer wait":           {changed(kill, waiting(15)), waited + cause + shorter + timeout},
		"that, without a timeout":      {changed(changed(kill, waiting(15)), unknownTimeout), waited + cause + shorter},
		"a slow broker": {
			changed(stopping(cluster.Starve), waiting(15)), waited + " No outage was seen; only a client shows delays.",
		},
		"a standstill": {
			changed(kill, func(a *Record) { a.Standstills = []Standstill{stoodStill(0, 9)} }),
			"orders/0 got no records for 9.0 s." + shorter + timeout,
		},
		"a neighbour": {
			changed(follower, func(a *Record) { a.Waits = []waits.Wait{waitFor(0, 5), waitFor(3, 5)} }),
			"writer-1 could not write to 2 partitions for 5.0 s. " + said(statement.NeighboursCanWait).Long() +
				" Only 1 of 9 partitions failed, for 2.0 s. It waited for a follower's ack." + lag,
		},

		"an idle group": {changed(kill, func(a *Record) { a.Groups = []GroupCost{{Name: "billing"}} }), stopped + "." + timeout},
		"only a group": {
			changed(stopping(cluster.Kill), func(a *Record) {
				a.Groups = []GroupCost{{Name: "billing", From: start, Moved: 2 * time.Second, CommittedAt: after(5)}}
			}),
			"group billing lost its coordinator, and committed again within 5.0 s. All 9 partitions stayed writable." + timeout,
		},
		"a consumer": {
			faultAt(0, cluster.Kill, "consumer-1", func(a *Record) {
				a.Group, a.Partitions, a.Returned, a.ReadStall = "billing", 2, 6*time.Second, 6*time.Second
				a.Waits = []waits.Wait{{Client: "billing", Does: waits.Read, Seconds: 6}}
			}),
			"group billing got no records from 2 partitions for 6.0 s.",
		},
	} {
		f := Conclude(evidenceOf(20, test.fault)).Faults[0]
		if got, _, _ := strings.Cut(Paragraph([]Fault{f}, Place{}), "\n"); got != f.Names[0]+": "+test.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

func TestAProlongedOutageIsNoOrdinaryFailover(t *testing.T) {
	const stopped = "writes stopped for 2.0 s on 1 of 9 partitions"
	f := concludeFrom(failover(cluster.Kill, nil)).Faults[0]
	f.Answer.Notes, f.Answer.Reasons = f.Answer.Reasons, []statement.Statement{said(statement.Prolonged)}
	if got, want := f.Line(), "broker-1 killed: "+stopped+"; the next fault prolonged the outage"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	f.Wait = describeWait(waitFor(0, 15))
	if got := Paragraph([]Fault{f}, Place{}); strings.Contains(got, "failed only") || !strings.Contains(got, "prolonged") {
		t.Errorf("the client is blamed for the next fault: %s", got)
	}
}

func TestAGroupIsTheImpactOnlyIfItHasSufferedAlone(t *testing.T) {
	const s, calm = time.Second, "caused no outage"
	for name, test := range map[string]struct {
		main      statement.Condition
		hasOutage bool // in partitions that the answer leaves out
		commit    statement.Statement
		moved     time.Duration
		want      string
	}{
		"no commit":         {statement.NoOutage, false, timed(statement.NoCommit, 5*s), 0, "made no commit for 5.0 s"},
		"a slow failover":   {statement.NoOutage, false, timed(statement.NextCommit, 5*s), 2 * s, "committed again within 5.0 s"},
		"its own interval":  {statement.NoOutage, false, timed(statement.NextCommit, 5*s), s / 5, calm},
		"a moment":          {statement.NoOutage, false, timed(statement.NoCommit, s/2), 0, calm},
		"failed partitions": {statement.NoOutage, true, timed(statement.NoCommit, 5*s), 0, calm},
		"an unknown effect": {statement.Unobserved, false, timed(statement.NoCommit, 5*s), 0, "was not observed"},
	} {
		group := GroupResult{GroupCost{Name: "billing", Moved: test.moved}, test.commit}
		f := Fault{Answer: statement.Only(said(test.main)), HasOutage: test.hasOutage, Groups: []GroupResult{group}}
		if got := f.Impact().Words(); !strings.HasSuffix(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheOutcomeExplainsOnlyWhatHasEndedAnOutage(t *testing.T) {
	healed := func() Record { return failover(cluster.Kill, awaitingReplicas(admin.TooFewInSync, 16)) }
	withoutQuorum := func(until time.Time) Record {
		return failover(cluster.Kill, func(a *Record) { a.NoQuorum = []Period{{start, until}} })
	}
	stillFails := func(a *Record) { a.Answer.Since = start }
	isLate, ofVoter := func(a *Record) { a.Late = true }, func(a *Record) { a.Fault.Subject, a.Broker = "coordinator-1", -1 }
	unobserved := changed(stopping(cluster.Kill), func(a *Record) { a.Answer.IsPartial = true })
	for name, test := range map[string]struct {
		fault Record
		want  string
	}{
		"a failover":           {failover(cluster.Kill, nil), ""},
		"a healed replica":     {healed(), "the outage lasted until the fault was healed"},
		"another replica":      {failover(cluster.Kill, awaitingReplicas(admin.TooFewInSync, 2)), ""},
		"it was never healed":  {changed(healed(), func(a *Record) { a.Resumed = 0 }), ""},
		"it still fails":       {changed(healed(), stillFails), ""},
		"a timeout":            {failover(cluster.Kill, awaitingReplicas(admin.AwaitsFollower, 16)), ""},
		"the quorum returned":  {withoutQuorum(after(2)), "the outage could not end before the quorum returned"},
		"it is still lost":     {withoutQuorum(time.Time{}), ""},
		"it was not enough":    {changed(withoutQuorum(after(2)), stillFails), ""},
		"a handover":           {stopping(cluster.Stop), "a controlled shutdown moves the leaders first"},
		"a failed handover":    {failover(cluster.Stop, nil), ""},
		"a harmless kill":      {stopping(cluster.Kill), ""},
		"a stopped voter":      {changed(stopping(cluster.Stop), ofVoter), ""},
		"a late mark":          {failover(cluster.Mark, isLate), "kdrill did not see the failure begin"},
		"a voter's late mark":  {changed(failover(cluster.Mark, isLate), ofVoter), ""},
		"only its course":      {unobserved, "away for 15.0 s, in sync 1.0 s later"},
		"unobserved, and open": {changed(unobserved, func(a *Record) { a.OverAt = time.Time{} }), ""},
	} {
		if got := Conclude(evidenceOf(20, test.fault)).Faults[0].Outcome.Long(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAParagraphKeepsTheLatestFaultsAndWhatFits(t *testing.T) {
	const place = "\nCluster shop, 1 March 2026, 12:00 UTC."
	calm := func(name string) Fault {
		f := Fault{Names: []string{name}, Answer: statement.Only(said(statement.NoOutage))}
		f.Timeout = timeoutOf(statement.SessionTimeout, 9*time.Second, 9*time.Second)
		return f
	}
	const first = "f2: caused no outage. Session timeout 9 s, Apache's default."
	stored := Fault{Names: []string{"f1"}, Answer: statement.Only(because(statement.Stored, strings.Repeat("word ", 99)))}
	for name, test := range map[string]struct {
		faults []Fault
		ending []string
		want   string
	}{
		"nothing": {nil, nil, ""},
		"four faults": {
			[]Fault{calm("f1"), calm("f2"), calm("f3"), calm("f4")},
			nil,
			"After 1 earlier fault: " + first + " Then f3: caused no outage. Then f4: caused no outage.",
		},
		"a long ending":   {[]Fault{calm("f2")}, []string{strings.Repeat("word ", 60), "It works."}, first + " It works."},
		"a stored answer": {[]Fault{stored}, nil, "f1:" + strings.Repeat(" word", MaxWords-8) + "..."},
	} {
		if got := Paragraph(test.faults, Place{Cluster: "shop", At: start}, test.ending...); got != test.want+place {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

func TestAPlaceSaysWhoseBrokersWereMeasured(t *testing.T) {
	for engine, want := range map[string]string{
		"":               "Cluster shop",
		cluster.Embedded: "Local cluster shop, kdrill's own brokers",
		"apache-3.9.1":   "Local cluster shop, engine apache-3.9.1",
	} {
		if got := (Place{"shop", &admin.Setup{Engine: engine}, start}).String(); got != want+", 1 March 2026, 12:00 UTC." {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
