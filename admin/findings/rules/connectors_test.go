package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

// orphanedSink returns a snapshot in which the only task of s3 has left its group.
func orphanedSink() (*admin.Snapshot, *connectstate.Connector) {
	now := time.Unix(1e9, 0)
	s := &admin.Snapshot{At: now, Groups: []admin.Group{{ID: "connect-s3", Lag: 500}}}
	s.Survey = admin.Survey{At: now, Connect: connectstate.Connect{At: now, ReadAt: now, Connectors: []connectstate.Connector{{
		Name: "s3", IsSink: true, State: connectstate.ConnectRunning, Worker: "w1", Group: "connect-s3",
		Tasks: []connectstate.ConnectorTask{{State: connectstate.ConnectRunning, Worker: "w2", IsAbsent: true}},
	}}}}
	return s, &s.Survey.Connect.Connectors[0]
}

func TestAnOrphanedSink(t *testing.T) {
	for name, c := range map[string]struct {
		change             func(*admin.Snapshot, *connectstate.Connector)
		canMove, escalates bool
	}{
		"records wait":             {func(*admin.Snapshot, *connectstate.Connector) {}, true, true},
		"no record waits":          {func(s *admin.Snapshot, _ *connectstate.Connector) { s.Groups[0].Lag = 0 }, true, false},
		"the connector died, too":  {func(_ *admin.Snapshot, c *connectstate.Connector) { c.Worker = "w2" }, false, true},
		"its own worker is silent": {func(_ *admin.Snapshot, c *connectstate.Connector) { c.IsWorkerSilent = true }, false, true},
	} {
		s, sink := orphanedSink()
		c.change(s, sink)
		out := &Report{}
		findIdleConnectors(out, s)
		if len(out.Signals) != 1 {
			t.Fatalf("%s: %d signals", name, len(out.Signals))
		}
		got := out.Signals[0]
		canMove := strings.Contains(got.Advice, "kdrill connector stop s3")
		if canMove != c.canMove || (got.UrgentAfter > 0) != c.escalates || got.Urgent ||
			!strings.HasPrefix(got.Advice, "Check worker w2.") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestALackOfTasksIsNotHarmlessOnASilentWorker(t *testing.T) {
	for _, c := range []struct {
		isSilent  bool
		group     string
		escalates bool
	}{{false, "connect-s3", false}, {true, "connect-s3", true}, {true, "", false}} {
		s, sink := orphanedSink()
		sink.Tasks, sink.IsWorkerSilent, sink.Group = nil, c.isSilent, c.group
		out := &Report{}
		findIdleConnectors(out, s)
		got := out.Signals[0]
		blamesWorker := got.Excuse == "" && strings.HasPrefix(got.Advice, "Check worker w1.")
		if blamesWorker != c.isSilent || (got.UrgentAfter > 0) != c.escalates || !got.Stopped {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestAFailureThatCannotBeReadAgainShowsItsAge(t *testing.T) {
	s, sink := orphanedSink()
	sink.Tasks = []connectstate.ConnectorTask{
		{State: connectstate.ConnectRunning},
		{ID: 1, State: connectstate.ConnectFailed, Worker: "w2", Exception: "full"},
	}
	s.Survey.Connect.Error, s.At = "timeout", s.At.Add(3*time.Minute)
	out := &Report{}
	findFailedConnectors(out, s)
	findNoWorker(out, s)
	failure := out.Signals[0]
	if !strings.HasPrefix(failure.Summary, "last read 3 min") || !strings.HasSuffix(failure.Summary, ": 1 of 2 tasks failed: full") {
		t.Error(failure.Summary)
	}
	if fmt.Sprint(failure.Evidence) != "[Task 1 failed on w2: full]" || !out.Signals[1].Stopped {
		t.Errorf("%q, %+v", failure.Evidence, out.Signals[1])
	}

	s.Survey.Connect.IsMixed = true
	findNoWorker(out, s)
	if mixed := out.Signals[2]; mixed.UrgentAfter > 0 || !strings.Contains(mixed.Summary, "different Connect clusters") {
		t.Errorf("%+v", mixed)
	}
}

func TestTheLagOfARestingSinkIsExpected(t *testing.T) {
	for _, c := range []struct {
		group, state string
		resumed      time.Duration
		want         bool
	}{
		{"connect-s3", connectstate.ConnectPaused, time.Hour, true},
		{"connect-s3", connectstate.ConnectStopped, time.Hour, true},
		{"connect-s3", connectstate.ConnectRunning, time.Minute, true},
		{"connect-s3", connectstate.ConnectRunning, 3 * time.Minute, false},
		{"billing", connectstate.ConnectPaused, time.Minute, false},
	} {
		s, sink := orphanedSink()
		sink.State, sink.ResumedAt = c.state, s.At.Add(-c.resumed)
		if noteRestingSink(&Report{}, s, &admin.Group{ID: c.group}) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestAFailedConnectorShowsItsException(t *testing.T) {
	s, out := &admin.Snapshot{}, &Report{}
	failed := connectstate.Connector{Name: "s3", State: connectstate.ConnectFailed, Worker: "w1", Exception: "denied"}
	s.Survey.Connect.Connectors = []connectstate.Connector{failed}
	findFailedConnectors(out, s)
	if got := fmt.Sprint(out.Signals[0].Evidence); got != "[The connector failed on w1: denied]" {
		t.Error(got)
	}
}
