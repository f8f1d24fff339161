package feed

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/testkit/eventtest"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// impactOf returns the impact of one fault with further spans.
func impactOf(c uitest.Course, spans ...failure.Span) *impact.Impact {
	return &impact.All(uitest.With(uitest.Failure(uitest.Snapshot(), c), spans...))[0]
}

func TestTheStatusLineBeginsWithTheOutageOfAGroupsCoordinator(t *testing.T) {
	kill := uitest.Killed()
	eventtest.Edit(&kill.Event, func(d *admin.Faulted) { d.Role = "group-coordinator:billing" })
	commit := failure.Span{State: failure.NoCommit, From: failure.At(kill.Event.At), To: failure.At(uitest.Now)}
	commit.Name, commit.Nodes = "billing", []string{"broker-2"}

	const want = " broker-2 killed: writes stopped for 2.1 s on all 9 partitions"
	if got := new(Feed).faultLine(impactOf(kill, commit), 64).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAShownResultIsDismissed(t *testing.T) {
	for name, test := range map[string]struct {
		shown failure.Failure
		want  bool
	}{
		"no fault":      {failure.Failure{}, false},
		"an open fault": {faultAt(time.Minute, 0), false},
		"a result":      {faultAt(2*time.Second, time.Second), true},
		"an old result": {faultAt(2*resultTime, time.Second), false},
	} {
		f := showing(test.shown)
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
				c.End.At = uitest.Now.Add(-time.Second)
			}
			if test.hasLoss {
				c.Losses = fortyLost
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
	waiting := []failover.Waiting{{Client: "shop", Does: waits.Write, Took: time.Second, Text: "shop cannot write"}}
	kill, restarted := uitest.Killed(), uitest.Killed()
	restarted.Undone = 3 * time.Second
	lasting := uitest.Outage(failure.Offline, kill.Event.At, time.Time{}, admin.TopicPartition{Topic: "audit"})
	ofProxy := uitest.CourseOf(admin.Event{
		At: kill.Event.At, Subject: admin.Applications, Detail: admin.Faulted{Verb: string(cluster.Cut)},
	})
	for name, test := range map[string]struct {
		fault *impact.Impact
		text  string
		want  bool
	}{
		"a wait beside an outage": {impactOf(kill, lasting), "so far", true},
		"a wait as the headline":  {impactOf(ofProxy), "so far", false},
		"a risk":                  {impactOf(restarted), "catching up", true},
		"the age":                 {impactOf(kill), "ago", true},
		"an outage has the age":   {impactOf(kill, lasting), "ago", false},
	} {
		got := ui.Line(presentFacts(test.fault, waiting, uitest.Now)).String()
		if strings.Contains(got, test.text) != test.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

var fortyLost = []failure.Loss{{At: uitest.Now, Partition: "orders/0", Records: logs.LostRecords{Records: 40, IsCommitted: true}}}

func TestTheStatusLineNamesALossInEveryWidth(t *testing.T) {
	kill := uitest.Killed()
	kill.Losses = fortyLost
	for width := 30; width <= 120; width++ {
		if got := new(Feed).faultLine(impactOf(kill), width).String(); !strings.Contains(got, "40 records lost") {
			t.Errorf("in %d cells: got %q", width, got)
		}
	}
}
