package feed

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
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

func TestTheStatusLineHasAFaultWhileItOrItsLossLasts(t *testing.T) {
	for name, test := range map[string]struct {
		isOver, isRestarted, hasLoss, want bool
	}{
		"it catches up":     {isRestarted: true, want: true},
		"it is still down":  {isOver: true, want: true},
		"it has recovered":  {isOver: true, isRestarted: true},
		"records were lost": {isOver: true, isRestarted: true, hasLoss: true, want: true},
	} {
		f := newFeedWith(func(s *faultScene) {
			c := s.cause(cluster.Kill, "broker-2", "")
			if test.isOver {
				c.OverAt = uitest.Now.Add(-time.Second)
			}
			if test.hasLoss {
				c.Losses = map[string]admin.LostRecords{"orders/0": {Records: 40, IsCommitted: true}}
			}
			if test.isRestarted {
				*s.node("broker-2") = uitest.Status().Nodes[1]
			}
		})
		f.FollowFault()
		if got := f.FaultStatus(120, true, false).String(); strings.Contains(got, "broker-2 killed") != test.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestTheUndoHintGivesWayToTheFaultAndThenTakesItsRoom(t *testing.T) {
	f := newFeedWith(func(s *faultScene) { s.kill("broker-2") })
	f.FollowFault()
	for width, want := range map[int][2]string{
		200: {"broker-2 killed", "heals broker-2"},
		60:  {"broker-2 killed", "heal"},
		30:  {"U", "heal"},
	} {
		got := strings.TrimSpace(f.FaultStatus(width, true, false).String())
		if !strings.HasPrefix(got, want[0]) || !strings.HasSuffix(got, want[1]) {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
	if got := (repair{name: "broker-2", isChange: true}).describe(); got != "restores broker-2" {
		t.Errorf("after a rolling restart: got %q", got)
	}
}

func TestTheFactsBesideAFaultDoNotRepeatIt(t *testing.T) {
	waiting := statement.Statement{Condition: statement.CouldNotWrite, Subject: statement.Named("shop")}
	lasting := statement.Statement{Condition: statement.NoWrites, Duration: statement.Duration{Length: time.Second, IsOpen: true}}
	catchingUp := statement.Statement{Condition: statement.CatchingUp, Replicas: statement.Replicas{InSync: 1, All: 4}}
	for name, test := range map[string]struct {
		fault recovery.Fault
		text  string
		want  bool
	}{
		"a wait beside an outage": {recovery.Fault{StandsAlone: true, Answer: statement.Only(lasting)}, "so far", true},
		"a wait as the answer":    {recovery.Fault{StandsAlone: true, Answer: statement.Only(waiting)}, "so far", false},
		"an answer that is left":  {recovery.Fault{Answer: statement.Only(waiting)}, "so far", true},
		"a risk":                  {recovery.Fault{Course: catchingUp}, catchingUp.Long(), true},
		"the age":                 {recovery.Fault{}, "ago", true},
		"an outage has the age":   {recovery.Fault{Answer: statement.Only(lasting)}, "ago", false},
	} {
		test.fault.Began = uitest.Now.Add(-time.Minute)
		got := ui.Line(presentFacts(&test.fault, []statement.Statement{waiting}, uitest.Now)).String()
		if strings.Contains(got, test.text) != test.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestALossIsNamedEvenBesideOtherFaults(t *testing.T) {
	loss := statement.Statement{Condition: statement.Lost, Subject: statement.Named("orders/0"), Loss: admin.LostRecords{Records: 40}}
	kill := recovery.Fault{What: "broker-2 killed", Names: []string{"broker-2 killed"}, Answer: statement.Only(loss), Loss: loss}
	if got := new(Feed).faultLine(&kill, 100).String(); !strings.Contains(got, "40 records") {
		t.Errorf("got %q", got)
	}
}
