package feed

import (
	"testing"
	"time"

	"kdrill/admin/statement"
	"kdrill/cluster/fault/recovery"
)

func TestTheStatusLineBeginsWithTheOutageOfAGroupsCoordinator(t *testing.T) {
	outage := statement.Statement{Condition: statement.NoWrites, Subject: statement.Partitions(2), Duration: statement.Exactly(time.Second)}
	commit := statement.Statement{Condition: statement.NextCommit, Duration: statement.Exactly(2 * time.Second)}
	kill := recovery.Fault{
		Names: []string{"broker-2 killed"}, Answer: statement.Only(outage), HasOutage: true, StandsAlone: true,
		Groups: []recovery.GroupResult{{GroupCost: recovery.GroupCost{Name: "billing"}, Commit: commit}},
	}
	const want = " broker-2 killed: writes stopped for 1.0 s on 2 partitions"
	if got := new(Feed).faultLine(&kill, 60).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAShownResultIsDismissed(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		records []recovery.Record
		want    bool
	}{
		"no fault":      {nil, false},
		"an open fault": {[]recovery.Record{{}}, false},
		"a result":      {[]recovery.Record{{Clock: recovery.Clock{OverAt: now.Add(-time.Second)}}}, true},
		"an old result": {[]recovery.Record{{Clock: recovery.Clock{OverAt: now.Add(-2 * resultTime)}}}, false},
	} {
		var f Feed
		f.data.Now, f.data.Stories = now, []recovery.Story{{Records: test.records}}
		if first, second := f.Dismiss(), f.Dismiss(); first != test.want || second {
			t.Errorf("%s: got %t and then %t, want %t and then false", name, first, second, test.want)
		}
	}
}
