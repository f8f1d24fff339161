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
