package statement

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheWordsOfAStatement(t *testing.T) {
	const s = time.Second
	stopped := func(subject Subject, d Duration) Statement {
		return Statement{Condition: NoWrites, Subject: subject, Duration: d}
	}
	failing := func(subject Subject, state admin.Condition) Statement {
		return Statement{Condition: SomeFailBecause, Subject: subject, Cause: Cause{State: state}}
	}
	timeout := func(d time.Duration) Statement {
		return Statement{Condition: SessionTimeout, Duration: Duration{Length: d, Default: 18 * s}}
	}
	open := Duration{Length: s, IsOpen: true}
	lost := admin.LostRecords{Records: 3, IsCommitted: true}
	for want, statement := range map[string]Statement{
		"the only partition took no writes for 1.0 s":        stopped(Subject{Count: 1, Total: 1}, Exactly(s)),
		"all 2 partitions took no writes for at least 1.0 s": stopped(Subject{Count: 2, Total: 2}, Duration{Length: s, Bound: AtLeast}),
		"1 of 2 partitions took no writes for at most 1.0 s": stopped(Subject{Count: 1, Total: 2}, Duration{Length: s, Bound: AtMost}),
		"2 partitions took no writes for an unknown time":    stopped(Partitions(2), Duration{Bound: Unknown}),
		"it has taken no writes for 1.0 s":                   stopped(Subject{Count: 1, IsRepeated: true}, open),
		"2 other partitions took no writes for 1.0 s":        {Condition: OthersTookNoWrites, Subject: Partitions(2), Duration: open},
		"they have taken no writes for 1.0 s":                stopped(Subject{Count: 2, IsRepeated: true}, open),
		"3 internal partitions below min ISR:":               failing(Subject{Count: 3, AreInternal: true}, admin.TooFewInSync),
		"1 partition waits for a new leader:":                failing(Partitions(1), admin.AwaitsElection),
		"session timeout 1.5 s; Apache's default is 18 s":    timeout(1500 * time.Millisecond),
		"session timeout 18 s, Apache's default":             timeout(18 * s),
		"group a gets no records from its partitions yet":    {Condition: UnreadYet, Subject: Subject{Name: "a"}},
		"group a gets no records from 2 partitions yet":      {Condition: UnreadYet, Subject: Subject{Name: "a", Count: 2}},
		"3 records are lost":                                 {Condition: Lost, Loss: lost},
		lost.In("orders/0"):                                  {Condition: Lost, Loss: lost, Subject: Named("orders/0")},
		"a/0 for 5.0 s including other faults (this fault: 2.0 s in all)": {
			Condition: ContinuedInParts, Subject: Named("a/0"), Duration: Duration{Length: 5 * s, Own: 2 * s},
		},
	} {
		if got := Only(statement).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheShortFormOfAStatement(t *testing.T) {
	open := Duration{Length: time.Second, IsOpen: true}
	for want, s := range map[string]Statement{
		"2 wait for a follower's ack":                      {Condition: AwaitedFollower, Subject: Partitions(2), Duration: open},
		"2 waited for a follower's ack":                    {Condition: AwaitedFollower, Subject: Partitions(2)},
		"no writes for 1.0 s so far on the only partition": {Condition: NoWrites, Subject: Subject{Count: 1, Total: 1}, Duration: open},
	} {
		if got := s.Short(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestASentenceChangesNoSettingAndNoCommand(t *testing.T) {
	short := Duration{Length: 3 * time.Second, Default: 3 * time.Second}
	for want, s := range map[string]Statement{
		"":                                  {},
		"shop cannot read.":                 {Condition: CannotRead, Subject: Named("shop")},
		"orders/0 stayed writable.":         {Condition: StayedWritable, Subject: Named("orders/0")},
		"All 2 partitions stayed writable.": {Condition: StayedWritable, Subject: Subject{Count: 2, Total: 2}},
		"Group pay has no members.":         {Condition: GroupEmpty, Subject: Named("pay")},
		"No test client waited.":            {Condition: NoWaitSeen},
		"Session timeout 3 s, Apache's default. " + catalogue[SessionTimeout].reason:     {Condition: SessionTimeout, Duration: short},
		"replica.lag.time.max.ms 3 s, Apache's default. " + catalogue[LagTimeout].reason: {Condition: LagTimeout, Duration: short},
		catalogue[TryApacheTiming].long:   {Condition: TryApacheTiming},
		catalogue[TryClientDefaults].long: {Condition: TryClientDefaults},
	} {
		if got := s.Sentences(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheSeverityOfAStatement(t *testing.T) {
	open := Duration{IsOpen: true}
	in := func(state admin.Condition) Statement {
		return Statement{Condition: Failing, Cause: Cause{State: state}}
	}
	for want, all := range map[Severity][]Statement{
		Neutral: {{Condition: NoWrites}, {Condition: CouldNotWrite}, {Condition: Unread, Duration: open}, in(admin.ConditionUnknown)},
		Good:    {{Condition: WritesWork}, in(admin.Works)},
		Risk:    {{Condition: Truncated}, in(admin.AwaitsFollower), in(admin.AwaitsElection)},
		Harm: {
			{Condition: NoWrites, Duration: open},
			{Condition: CouldNotWrite, Duration: open},
			{Condition: CouldNotWriteTo, Duration: open},
			{Condition: CouldNotRead, Duration: open},
			in(admin.Leaderless),
		},
	} {
		for _, s := range all {
			if got := s.Severity(); got != want {
				t.Errorf("%q: got severity %d, want %d", s.Long(), got, want)
			}
		}
	}
}

func TestAnAnswerSumsUpOnlyItsOwnOutages(t *testing.T) {
	for condition, want := range map[Condition]struct {
		longest  time.Duration
		troubled int
		isLoss   bool
	}{
		NoWrites: {time.Second, 2, false}, OthersTookNoWrites: {time.Second, 2, false}, HadNoLeader: {time.Second, 0, false},
		HadCutOffLeader: {0, 2, false}, Unjudged: {0, 2, false}, Continued: {0, 0, false}, Lost: {0, 0, true}, Truncated: {0, 0, true},
	} {
		a := Only(Statement{Condition: condition, Subject: Partitions(2), Duration: Exactly(time.Second)})
		if a.LongestOutage() != want.longest || a.Troubled() != want.troubled || a.IsOfLoss() != want.isLoss {
			t.Errorf("%q: got %v, %d and %v, want %v", a, a.LongestOutage(), a.Troubled(), a.IsOfLoss(), want)
		}
	}
}

func TestOnlyTheReasonsOfAFailoverShareAClause(t *testing.T) {
	one := func(c Condition) Statement { return Statement{Condition: c, Subject: Partitions(1)} }
	for want, notes := range map[string][]Condition{
		"1 partition waited for its leader, 1 waited for a follower's ack": {AwaitedOwnLeader, AwaitedFollower},
		"1 partition waited for a follower's ack":                          {AwaitedFollower},
		"the recording has a gap; 1 partition waited for a follower's ack": {RecordingHasGap, AwaitedFollower},
		"1 partition lost its leader; the recording has a gap":             {LostLeader, RecordingHasGap},
	} {
		a := Only(one(NoOutage))
		for _, c := range notes {
			a = a.With(one(c))
		}
		if got := a.String(); got != "caused no outage; "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	a := Answer{Main: one(NoOutage), Reasons: []Statement{one(Prolonged)}, Notes: []Statement{one(RecordingHasGap)}}
	a = a.WithFirst(one(Unjudged))
	want := "caused no outage: the next fault prolonged the outage; 1 partition could not be judged; the recording has a gap"
	if a.String() != want {
		t.Errorf("got %q, want %q", a, want)
	}
}

func TestAMeaningHasItsVerdictAndThenItsReasons(t *testing.T) {
	for want, m := range map[string]Meaning{
		"":                                       nil,
		"Writes work. All replicas are in sync.": {{Condition: WritesWork}, {Condition: AllInSync}},
		"Offline: clients can neither write nor read. All replicas are in sync.": {{Condition: Offline}, {Condition: AllInSync}},
	} {
		if got := m.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for c, want := range map[Condition]bool{CannotRead: true, CannotReadSome: true, CannotWrite: false} {
		if got := (Statement{Condition: c}).IsOfReads(); got != want {
			t.Errorf("condition %d is of reads: %v", c, got)
		}
	}
}

func TestReadersAndScriptsGetTheirOwnWords(t *testing.T) {
	varies := Duration{Length: 13 * time.Second, Shortest: 11 * time.Second, Bound: AtMost}
	a := Only(Statement{Condition: NoWrites, Subject: Subject{Count: 6, Total: 6}, Duration: varies})
	a = a.With(Statement{Condition: InternalFailed, Subject: Partitions(2)})
	if got, want := a.Words(), "writes stopped for 11.0 s to 13.0 s on all 6 partitions; 2 internal partitions failed, too"; got != want {
		t.Errorf("readers get %q, want %q", got, want)
	}
	if got, want := a.String(), "all 6 partitions took no writes for at most 13.0 s; +2 internal"; got != want {
		t.Errorf("scripts get %q, want %q", got, want)
	}
}

func TestAClauseKeepsTheSpellingOfAName(t *testing.T) {
	for want, s := range map[string]Statement{
		"":                  {},
		"writes work.":      {Condition: WritesWork},
		"offline:":          {Condition: FailsBecause, Cause: Cause{State: admin.Leaderless}},
		"Shop cannot write": {Condition: CannotWrite, Subject: Named("Shop")},
	} {
		if got := s.Clause(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyAnAnswerWithoutHarmOrDoubtIsCalm(t *testing.T) {
	for c, want := range map[Condition]bool{
		StayedWritable: true, NoOutage: true, BrokersUnaffected: true, NoOutageSeen: false, Unobserved: false, NotKnownYet: false,
	} {
		if s := (Statement{Condition: c}); s.IsCalm() != want {
			t.Errorf("%q is calm: %v", s.Long(), s.IsCalm())
		}
	}
}

func TestAMarginSaysIfNoReplicaCanBeSpared(t *testing.T) {
	for needed, want := range map[int]string{1: "with 2 of 3 replicas in sync.", 2: "with 2 of 3 replicas in sync and none to spare."} {
		if got := (Statement{Condition: WorksWithMargin, Replicas: Replicas{InSync: 2, Needed: needed, All: 3}}).Reason(); got != want {
			t.Errorf("min ISR %d: got %q, want %q", needed, got, want)
		}
	}
}
