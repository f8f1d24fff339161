package overview

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

var colours = regexp.MustCompile(`\x1b\[[0-9;]*m`)

func draw(d contract.Data, width, height int) string {
	d.Columns = width
	s := New()
	s.Update(d)
	return colours.ReplaceAllString(s.View(contract.Frame{Data: d, Theme: themes.New(themes.Plain), Width: width, Height: height}), "")
}

// twoFaults has one partition that refuses writes for 40 s, and two that join it for the last 8 s, after a second fault.
func twoFaults() contract.Data {
	d := uitest.Healthy()
	begin := d.Now.Add(-time.Minute)
	failing := []admin.TopicPartition{{Topic: "strict"}, {Topic: "wide"}, {Topic: "wide", Partition: 1}}
	var kills []uitest.Course
	for i, after := range []time.Duration{0, 32 * time.Second} {
		c := uitest.CourseOf(admin.Event{At: begin.Add(after), Subject: admin.NodeName(int32(i + 1)), Detail: admin.Faulted{Verb: "kill"}})
		c.Undone, c.End.At = 40*time.Second-after, begin.Add(41*time.Second)
		kills = append(kills, c)
	}
	end := begin.Add(40 * time.Second)
	uitest.Show(&d, uitest.With(uitest.Failure(d.Snapshot, kills...),
		uitest.Outage(failure.TooFewInSync, begin, end, failing[0]),
		uitest.Outage(failure.TooFewInSync, kills[1].Event.At, end, failing[1:]...)))
	return d
}

func TestTheCardOfAFailedRollOffersTheWayBack(t *testing.T) {
	status := &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "broker-1", IsRollbackDue: true}, {Name: "broker-2"}}}
	for node, want := range map[string]string{"broker-1": "U heal", "broker-2": "R restart"} {
		if got := repairHint(status, node).String(); got != want {
			t.Errorf("%s: %s", node, got)
		}
	}
}

func TestABrokerThatTheUserHasKilledIsAProblem(t *testing.T) {
	d := watched(uitest.Failed())
	kill := admin.Event{At: d.Now, Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}}
	uitest.Show(&d, uitest.Failure(d.Snapshot, uitest.CourseOf(kill)))
	d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Down, Subject: "broker-2", Summary: "not running"}}
	if screen := draw(d, 120, 36); !strings.Contains(screen, "down: not running") {
		t.Error(screen)
	}
}

func TestTheOnlyFailingPartitionIsNamed(t *testing.T) {
	d := twoFaults()
	d.Troubles = health.Troubles{
		{Condition: admin.Leaderless, Why: "the only replica is on broker-2", Partitions: []admin.TopicPartition{{Topic: "audit"}}},
	}
	d.Conclude()
	if screen := draw(d, 120, 32); !strings.Contains(screen, "audit/0 is offline: the only replica is on broker-2.") {
		t.Error(screen)
	}
}

func TestEachFaultHasItsOwnAnswer(t *testing.T) {
	screen := draw(twoFaults(), 120, 32)
	for _, want := range []string{
		"▼A broker-1 killed: writes stopped for 40.0 s on strict/0",
		"▼B broker-2 killed: writes stopped for 8.0 s on 2 of 9 partitions",
		"below min ISR",
	} {
		if !strings.Contains(screen, want) {
			t.Errorf("%q is missing:\n%s", want, screen)
		}
	}
}

func TestCardsShowAChangeOfLeadersOnlyForASingleFault(t *testing.T) {
	d := uitest.Failed()
	if screen := draw(watched(d), 120, 32); !strings.Contains(screen, "leaders (+1)") {
		t.Errorf("after one fault:\n%s", screen)
	}
	uitest.Hurt(&d, uitest.Killed(), uitest.Paused())
	if screen := draw(watched(d), 120, 32); strings.Contains(screen, "leaders (") {
		t.Errorf("after two faults:\n%s", screen)
	}
}

func TestNoRowClaimsAnythingWhileAllBrokersAreSilent(t *testing.T) {
	d := uitest.Failed()
	d.Snapshot.Problem = "no broker answers"
	d.Now = d.Now.Add(5 * time.Second)
	screen := draw(watched(d), 120, 32)
	rest := strings.Replace(screen, "It is unknown whether writes work", "", 1)
	if !regexp.MustCompile(`writes +\S+\?\? +\? 9 unknown`).MatchString(screen) || strings.Contains(rest, "work") {
		t.Error(screen)
	}
}

var corners = regexp.MustCompile(`[╭┏╰┗]`)

// frames returns the line and the column of the left corners of all panes.
func frames(screen string) (all [][2]int) {
	for y, line := range strings.Split(screen, "\n") {
		for _, at := range corners.FindAllStringIndex(line, -1) {
			all = append(all, [2]int{y, ui.Width(line[:at[0]])})
		}
	}
	return all
}

func TestNoFaultAndNoFindingMovesAFrame(t *testing.T) {
	unreachable := uitest.Healthy()
	unreachable.Snapshot.Problem = "no broker answers"
	for _, size := range [][2]int{{60, 12}, {80, 20}, {100, 25}, {100, 26}, {120, 32}, {200, 51}} {
		width, height := size[0], size[1]
		calm := frames(draw(watched(uitest.Healthy()), width, height))
		for _, d := range []contract.Data{uitest.Failed(), uitest.CutOff(), crowded(), unreachable} {
			if screen := draw(watched(d), width, height); !slices.Equal(frames(screen), calm) {
				t.Fatalf("%dx%d has the frames %v while all is calm, but then:\n%s", width, height, calm, screen)
			}
		}

		const lastRow = 2 // its panes end earlier, when Attention grows from a line to a pane
		calm = frames(draw(watched(uitest.CalmDay()), width, height))
		bad := frames(draw(watched(uitest.BadDay()), width, height))
		if len(bad) > len(calm) {
			calm = calm[:len(calm)-lastRow]
			bad = bad[:len(calm)]
		}
		if !slices.Equal(bad, calm) {
			t.Errorf("findings move the frames of %dx%d from %v to %v", width, height, calm, bad)
		}
	}
}

func TestTheLagListsTheLargestOfManySmallLags(t *testing.T) {
	d := uitest.Healthy()
	d.Snapshot.Groups = nil
	for i := range 30 {
		d.Snapshot.Groups = append(d.Snapshot.Groups, running("group-"+string(rune('A'+i)), int64(i*i)))
	}
	s := New()
	s.Update(d)
	if rows := s.groups.table.Rows(); rows[0].ID < "group-X" {
		t.Errorf("the first row is %s", rows[0].ID)
	}
}

func TestAClientThatWaitsIsNotGreen(t *testing.T) {
	d := uitest.Failed()
	killed := uitest.Killed()
	since := waits.Wait{From: killed.Event.At}.Details()
	d.Events = append(d.Events, admin.Event{
		At: d.Now, Subject: "orders/0", By: "writer-1", Detail: admin.Waited{IsOpen: true, Wait: since},
	},
		admin.Event{At: d.Now, Subject: "billing", Detail: admin.Waited{IsRead: true, IsOpen: true, Wait: since}})
	d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{Name: "reader-1", Group: "billing"},
		cluster.NodeStatus{Name: "reader-2", Group: "reports"})
	uitest.Hurt(&d, killed)
	f := uitest.Frame(watched(d), 120, 36)
	for name, want := range map[string]themes.Role{
		"writer-1": themes.Bad, "writer-2": themes.Good, "reader-1": themes.Bad, "reader-2": themes.Good,
	} {
		chip := New().chip(f, contract.Node{Name: name, State: "serving", Look: themes.Text})
		if !slices.Contains(chip, ui.Span{Role: want, Text: themes.Node}) {
			t.Errorf("%s is %v", name, chip)
		}
	}
}

func TestALongNameOfAGroupIsCutBeforeItsState(t *testing.T) {
	d := uitest.Healthy()
	g := &d.Snapshot.Groups[0]
	g.ID = "billing.invoices.europe"
	for want, trend := range map[string]admin.Trend{
		"open txn":       {Over: time.Minute, Still: time.Minute, Blocked: true},
		"commits rarely": {Over: time.Minute, Still: time.Minute, Longest: time.Minute},
	} {
		g.Trend = trend
		if screen := draw(d, 80, 22); !strings.Contains(screen, want) {
			t.Errorf("%q is cut:\n%s", want, screen)
		}
	}
}

func TestReplicasAreOnlyCalledInSyncIfThatIsKnown(t *testing.T) {
	for level, want := range map[health.Level]string{health.Healthy: "all replicas are in sync", health.Unjudged: ""} {
		d := uitest.Healthy()
		d.Health.Level = level
		if level == health.Unjudged {
			d.Health.UnderReplicated = 3
		}
		if got := describeReplication(&d).String(); got != want {
			t.Errorf("%s: got %q, want %q", level, got, want)
		}
	}
}

func TestTheMeaningOffersOnlyAKeyThatWorks(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*contract.Data)
		want   string
	}{
		"leaders have moved": {func(*contract.Data) {}, "moves the leaders back."},
		"it is read-only":    {func(d *contract.Data) { d.Access.NoWrites = "read-only" }, ""},
		"a drill is shown":   {func(d *contract.Data) { d.Drill, d.ShowsDrill = &play.Run{}, true }, ""},
		"an idle pause":      {func(d *contract.Data) { d.Facts.Meaning.AwaitsWrite = true }, "+ starts a writer."},
	} {
		d := uitest.Healthy()
		d.Facts.Meaning = failover.Meaning{Verdict: ui.Span{Role: themes.Good, Text: "Writes work."}}
		test.change(&d)
		s := New()
		s.canElect = true
		got := strings.TrimPrefix(s.meaningLine(&d).String(), d.Facts.Meaning.Line().String())
		if !strings.HasSuffix(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: the meaning ends with %q, want %q", name, got, test.want)
		}
	}
}

func TestHealthyGroupsKeepTheirOrder(t *testing.T) {
	s := New()
	for _, lags := range [][2]int64{{5, 1}, {0, 7}, {20_000, 3}, {2, 9}} {
		d := uitest.Healthy()
		d.Snapshot.Groups = []admin.Group{running("audit", lags[0]), running("billing", lags[1])}
		s.Update(d)
		if first := s.groups.table.Rows()[0].ID; first != "audit" {
			t.Errorf("with the lags %v, the first row is %s", lags, first)
		}
	}
}
