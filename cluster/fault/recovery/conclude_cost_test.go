package recovery

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func TestLossesAddUp(t *testing.T) {
	type losses = map[string]admin.LostRecords
	lost := func(records int64) admin.LostRecords { return admin.LostRecords{Records: records, IsCommitted: true} }
	losing := func(l losses) Record { return faultAt(0, cluster.Kill, "broker-1", func(a *Record) { a.Losses = l }) }
	unreachable := func(s *admin.Snapshot) *admin.Snapshot { return &admin.Snapshot{Problem: "no answer"} }
	two := losing(losses{"orders/0": lost(3), "orders/1": lost(4)})
	if got := concludeFrom(two).Faults[0]; got.Answer.Main.Long() != "7 records are lost" || got.Loss.Loss.Records != 7 {
		t.Errorf("two partitions of one fault: %q, and %q", got.Answer, got.Loss.Long())
	}

	for name, test := range map[string]struct {
		view View
		want int64
	}{
		"two partitions":          {seeing(nil, two), 7},
		"two faults, a partition": {seeing(nil, losing(losses{"orders/0": lost(3)}), losing(losses{"orders/0": lost(5)})), 8},
		"a deleted topic":         {seeing(nil, two, losing(losses{"pay/0": lost(5)})), 7},
		"an unknown cluster":      {seeing(unreachable, two), 7},
	} {
		if got := Conclude(test.view).Loss.Loss.Records; got != test.want {
			t.Errorf("%s: got %d records, want %d", name, got, test.want)
		}
	}
}

func TestAnAnswerClaimsOnlyWhatTheStatesCanShow(t *testing.T) {
	const calm, unseen = "all 9 partitions stayed writable", "no outage was seen; only a client shows delays"
	const stopped, moved = "1 of 9 partitions took no writes for 2.0 s", "its leaders moved, but clients may have waited for the old ones"
	isolated := func(a Record, change func(*Record)) Record {
		a.Gone, a.ToLead, a.Internal = time.Second, 3, 2
		return changed(a, change)
	}
	undetected := func(verb cluster.Verb, unknown int) Record {
		return faultAt(0, verb, "broker-1", func(a *Record) { a.Answer.Total, a.Answer.Unknown = 9, unknown })
	}
	same := func(*Record) {}
	cut, follower := stopping(cluster.Cut), stopping(cluster.PauseReplication)
	doubted := changed(stopping(cluster.Mark, 0), func(a *Record) { a.Answer.PossibleLoss = outage.LeaderWasBehind })
	for name, test := range map[string]struct {
		fault Record
		want  string
	}{
		"a clean stop": {stopping(cluster.Stop), calm},
		"a slow link":  {stopping(cluster.Slow), unseen},
		"a mark":       {stopping(cluster.Mark), unseen},
		"a follower":   {follower, calm},
		"an idle follower": {
			changed(follower, func(a *Record) { a.Idleness = Idleness{true, true} }), "nothing happens until the next write",
		},
		"perhaps idle": {changed(follower, func(a *Record) { a.IsIdle = true }), "no blocked write seen"},
		"just paused": {
			changed(follower, func(a *Record) { a.Idleness, a.Fault.At = Idleness{true, true}, after(19) }), "no blocked write seen",
		},
		"idle before": {changed(follower, func(a *Record) { a.WasIdle = true }), unseen},
		"idle after a wait": {
			changed(stopping(cluster.PauseReplication, 0), func(a *Record) { a.Idleness = Idleness{true, true} }),
			"1 of 9 partitions took no writes for at least 2.0 s",
		},
		"a cut-off leader":     {isolated(cut, same), moved},
		"it is still a member": {isolated(cut, func(a *Record) { a.Gone = 0 }), unseen},
		"only internal ones":   {isolated(cut, func(a *Record) { a.Internal = 3 }), unseen},
		"a killed leader":      {isolated(stopping(cluster.Kill), same), calm},
		"an outage, too":       {isolated(stopping(cluster.Cut, 0), same), stopped + "; clients may have waited longer"},
		"a stale leader":       {isolated(cut, func(a *Record) { a.Answer.Stale = 1 }), "1 of 9 partitions had only a cut-off leader"},
		"unjudged partitions": {
			isolated(cut, func(a *Record) { a.Answer.Unknown = 1 }),
			"1 of 9 partitions could not be judged; clients may have waited longer",
		},
		"a partial history": {
			isolated(cut, func(a *Record) { a.Answer.IsPartial = true }),
			"its effect on partitions was not observed; clients may have waited longer",
		},
		"a possible loss":       {doubted, stopped + "; loss with acks=1 unknown"},
		"kdrill reads the logs": {changed(doubted, func(a *Record) { a.Fault.New = "kill" }), stopped},
		"a counted loss": {
			changed(doubted, func(a *Record) { a.Losses = map[string]admin.LostRecords{"a/0": {Records: 3, IsCommitted: true}} }),
			"3 records are lost; " + stopped,
		},
		"before a handover": {undetected(cluster.Stop, 0), "its effect is not known yet"},
		"a harmless mark":   {undetected(cluster.Mark, 0), unseen},
		"unjudged at once":  {undetected(cluster.Kill, 1), "1 of 9 partitions could not be judged"},
		"only stored words": {changed(cut, func(a *Record) { a.Saved = "orders/0 had no leader" }), "orders/0 had no leader"},
		"a writer":          {faultAt(0, cluster.Kill, "writer-1", nil), "the brokers are not affected"},
		"a replaced consumer": {
			faultAt(0, cluster.Pause, "consumer-1", func(a *Record) { a.Group, a.IsReplaced = "billing", true }),
			"group billing got no records from its partitions until the next fault",
		},
	} {
		if got := Conclude(evidenceOf(20, test.fault)).Faults[0].Answer.String(); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

func TestAFaultHasItsHindranceAndItsExitWhileItIsOpen(t *testing.T) {
	crash := faultAt(0, cluster.KindExit, "broker-1", func(a *Record) { a.Blocked, a.Fault.Note = "no quorum", "no space left on device" })
	if f := concludeFrom(crash).Faults[0]; f.Hindrance.Long() != "no quorum" || !strings.HasPrefix(f.Exit.Long(), "its disk is full") {
		t.Errorf("got %q and %q", f.Hindrance.Long(), f.Exit.Long())
	}
	crash.OverAt = after(2)
	for _, a := range []Record{crash, faultAt(0, cluster.Kill, "broker-1", nil)} {
		if f := concludeFrom(a).Faults[0]; !f.Hindrance.IsZero() || !f.Exit.IsZero() {
			t.Errorf("%s: got %+v and %+v", f.What, f.Hindrance, f.Exit)
		}
	}
}

func TestAnAnswerStandsAloneUnlessItNeedsTheOtherFaults(t *testing.T) {
	kill := stopping(cluster.Kill, 0)
	for name, test := range map[string]struct {
		fault Record
		want  bool
	}{
		"a kill":               {kill, true},
		"a calm one":           {stopping(cluster.Stop), true},
		"a consumer":           {faultAt(0, cluster.Kill, "consumer-1", nil), false},
		"a part of an outage":  {changed(kill, func(a *Record) { a.Answer.Since, a.Answer.Already = start, 1 }), false},
		"all of an outage":     {changed(kill, func(a *Record) { a.Answer.Since = start }), true},
		"a part that is over":  {changed(kill, func(a *Record) { a.Answer.Already = 1 }), true},
		"late, with an outage": {changed(kill, func(a *Record) { a.Late = true }), true},
		"late, without one":    {changed(stopping(cluster.Mark), func(a *Record) { a.Late = true }), false},
	} {
		if got := concludeFrom(test.fault).Faults[0].StandsAlone; got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestSomeTopicsGetTheirOwnAnswer(t *testing.T) {
	kill := stopping(cluster.Kill, 0)
	elsewhere := faultAt(0, cluster.Kill, "broker-2", func(a *Record) { a.Outages.From = after(-9) })
	for name, test := range map[string]struct {
		fault  Record
		topics []string
		want   string
	}{
		"its topic": {kill, []string{"orders"}, "writes stopped for 2.0 s on 1 of 3 partitions"},
		"two topics": {
			kill, []string{"orders", "clicks", "deleted", "__consumer_offsets"}, "writes stopped for 2.0 s on 1 of 5 partitions",
		},
		"a spared topic": {kill, []string{"clicks"}, "all 2 partitions stayed writable"},
		"no replica":     {elsewhere, []string{"clicks"}, "hit no replica of the selection"},
		"a voter": {
			changed(elsewhere, func(a *Record) { a.Fault.Subject, a.Broker = "coordinator-1", -1 }),
			[]string{"clicks"},
			"all 2 partitions stayed writable",
		},
		"an indirect hit": {
			changed(kill, func(a *Record) { a.Nodes = []string{"broker-4"} }),
			[]string{"orders"},
			"writes stopped for 2.0 s on 1 of 3 partitions",
		},
		"a partial answer": {
			changed(kill, func(a *Record) { a.Answer.IsPartial = true }), []string{"clicks"}, "its effect on partitions was not observed",
		},
		"no topic":       {kill, nil, ""},
		"a consumer":     {faultAt(0, cluster.Kill, "consumer-1", nil), []string{"orders"}, ""},
		"only elections": {changed(kill, func(a *Record) { a.Answer.IsOfElections = true }), []string{"orders"}, ""},
	} {
		got := ""
		e := seeing(both(withTopic("clicks", 2, 1), withTopic("__consumer_offsets", 1, 1)), test.fault)
		if f := new(Conclude(e)).OfTopics(test.topics); f != nil {
			got = f.Answer.Main.Long()
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAPartitionKeepsTheOpenFaultThatHasHarmedIt(t *testing.T) {
	open := func(a Record) Record { return changed(a, func(a *Record) { a.OverAt = time.Time{} }) }
	harmless := faultAt(5, cluster.Stop, "broker-2", nil)
	losing := changed(stopping(cluster.Kill), func(a *Record) { a.Losses = map[string]admin.LostRecords{"orders/0": {Records: 1}} })
	for name, test := range map[string]struct {
		first, second Record
		want          int32
	}{
		"an outage":  {open(stopping(cluster.Kill, 0)), harmless, 1},
		"a loss":     {open(losing), harmless, 1},
		"a recovery": {stopping(cluster.Kill, 0), harmless, 2},
		"no harm":    {open(stopping(cluster.Kill)), harmless, 2},
		"a second outage": {
			open(stopping(cluster.Kill, 0)), changed(harmless, func(a *Record) { a.Outages = stopping(cluster.Kill, 0).Outages }), 2,
		},
	} {
		if got := concludeFrom(test.first, test.second).OfPartition("orders", firstPartition).Broker; got != test.want {
			t.Errorf("%s: got the fault of broker-%d, want broker-%d", name, got, test.want)
		}
	}
}

func TestASparedPartitionGetsTheDoubtsOfTheWholeAnswer(t *testing.T) {
	for want, fault := range map[string]Record{
		"its effect is not known yet":                    faultAt(0, cluster.Kill, "broker-1", nil),
		"orders/0 stayed writable":                       stopping(cluster.Kill, 1),
		"no outage was seen; only a client shows delays": stopping(cluster.Slow),
		"no blocked write seen":                          changed(stopping(cluster.PauseReplication), func(a *Record) { a.IsIdle = true }),

		"at least 2 partitions had no leader, the longest for 1.0 s": changed(stopping(cluster.Kill), func(a *Record) {
			a.Answer = outage.Answer{Total: 9, Worst: outage.Share{Partitions: 2, Longest: time.Second}, IsOfElections: true}
		}),
	} {
		if got := concludeFrom(fault).OfPartition("orders", firstPartition).Answer.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOtherFaultsExplainThePartitionsBesideACalmOne(t *testing.T) {
	calm := changed(stopping(cluster.Stop), func(a *Record) { a.Answer.ByOthers, a.Answer.IsBesideOutage = 2, true })
	alone, beside := concludeFrom(calm).Faults[0].Answer.String(), concludeFrom(calm, stopping(cluster.Stop)).Faults[0].Answer.String()
	if alone != "7 of 9 partitions stayed writable; 2 partitions failed for another reason" || beside != "caused no outage" {
		t.Errorf("got %q alone, and %q beside another fault", alone, beside)
	}
}
