package verdict

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

// sinkScene returns the sink s3, whose two tasks each read a partition.
func sinkScene() (*admin.Snapshot, *connectstate.Connector, *admin.Group) {
	s := &admin.Snapshot{Groups: []admin.Group{{
		ID: "connect-s3", State: "Stable", Lag: 12,
		Members: []admin.Member{{ID: "a", ClientID: "connector-consumer-s3-0"}, {ID: "b", ClientID: "connector-consumer-s3-1"}},
		Partitions: []admin.GroupLag{
			{Topic: "orders", Member: "a", Committed: 1, End: 3, Lag: 2},
			{Topic: "orders", Partition: 1, Member: "b", Committed: 1, End: 11, Lag: 10},
		},
	}}}
	s.Survey.Connect.Connectors = []connectstate.Connector{{
		Name: "s3", IsSink: true, State: connectstate.ConnectRunning, Worker: "w1", Group: "connect-s3",
		Tasks: []connectstate.ConnectorTask{
			{State: connectstate.ConnectRunning, Worker: "w1"},
			{ID: 1, State: connectstate.ConnectRunning, Worker: "w2"},
		},
	}}
	return s, &s.Survey.Connect.Connectors[0], &s.Groups[0]
}

func TestVerdicts(t *testing.T) {
	type change = func(*admin.Snapshot, *connectstate.Connector, *admin.Group)
	secondLeft := func(_ *admin.Snapshot, c *connectstate.Connector, g *admin.Group) {
		g.Members, c.Tasks[1].IsAbsent = g.Members[:1], true
	}
	stuck := func(isUrgent bool) change {
		return func(s *admin.Snapshot, _ *connectstate.Connector, g *admin.Group) {
			s.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: g.ID, Summary: "no commit", Urgent: isUrgent}}
		}
	}
	for name, c := range map[string]struct {
		change change
		want   string
	}{
		"all is well": {func(*admin.Snapshot, *connectstate.Connector, *admin.Group) {}, "running"},
		"the connector fails": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
				c.State, c.Exception = connectstate.ConnectFailed, "bad URL"
			}, "failed: bad URL",
		},
		"a task of a paused sink has failed": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
			c.State, c.Tasks[0].State, c.Tasks[0].Exception = connectstate.ConnectPaused, connectstate.ConnectFailed, "full"
		}, "task failed: full"},
		"it is stopped": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
			c.State, c.Tasks = connectstate.ConnectStopped, nil
		}, "stopped"},
		"it is new": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.State, c.Tasks = "", nil }, "starting"},
		"it restarts": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
			c.State = connectstate.ConnectRestarting
		}, "starting"},
		"a task restarts": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
			c.Tasks[1].State = connectstate.ConnectRestarting
		}, "starting"},
		"it has no tasks": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Tasks = nil },
			"no tasks: the connector has no tasks",
		},
		"its own worker is dead": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
				c.Tasks, c.IsWorkerSilent = nil, true
			},
			"no tasks: the connector has no tasks, and its worker w1 does not answer",
		},
		"its own worker has shut down": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
				c.State, c.Tasks = connectstate.ConnectUnassigned, nil
			},
			"unassigned: the connector is UNASSIGNED",
		},
		"its tasks outlast its own worker": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
			c.State = connectstate.ConnectUnassigned
		}, "running"},
		"only its own worker is dead": {func(_ *admin.Snapshot, c *connectstate.Connector,
			_ *admin.Group,
		) {
			c.IsWorkerSilent = true
		}, "running"},
		"a task has no worker": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) {
				c.Tasks[1].State = connectstate.ConnectUnassigned
			}, "unassigned: 1 of 2 tasks UNASSIGNED",
		},
		"a task has just left": {
			func(_ *admin.Snapshot, _ *connectstate.Connector, g *admin.Group) { g.Members = g.Members[:1] },
			"unconfirmed: a task is not in its group",
		},
		"a task has left": {secondLeft, "task missing: its group lacks 1 of 2 tasks" + despiteWorkers},
		"a task has returned": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Tasks[1].IsAbsent = true },
			"running",
		},
		"all tasks have left": {
			func(s *admin.Snapshot, c *connectstate.Connector, g *admin.Group) {
				secondLeft(s, c, g)
				g.Members = nil
			},
			"not reading: its group has no members" + despiteWorkers,
		},
		"the group rebalances": {
			func(s *admin.Snapshot, c *connectstate.Connector, g *admin.Group) {
				secondLeft(s, c, g)
				g.State = "PreparingRebalance"
			}, "running",
		},
		"the client ids are its own": {
			func(s *admin.Snapshot, c *connectstate.Connector, g *admin.Group) {
				secondLeft(s, c, g)
				g.Members[0].ClientID = "archiver-1"
			}, "running",
		},
		"a member is another sink's": {
			func(_ *admin.Snapshot, _ *connectstate.Connector, g *admin.Group) {
				g.Members[1].ClientID = "connector-consumer-s3-eu-1"
			},
			"unconfirmed: a task is not in its group",
		},
		"a worker is silent": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Tasks[1].IsWorkerSilent = true },
			"worker silent: worker w2 does not answer" + despiteWorkers,
		},
		"a worker may be silent": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Tasks[1].IsWorkerInDoubt = true },
			"unconfirmed: a task may be on the worker that does not answer",
		},
		"the group is stuck":     {stuck(true), "stuck: no commit"},
		"the group may be stuck": {stuck(false), "running"},
		"the group is unknown": {
			func(s *admin.Snapshot, c *connectstate.Connector, g *admin.Group) {
				secondLeft(s, c, g)
				g.Error = "timeout"
			},
			"running (group connect-s3 is missing or cannot be read)",
		},
		"the brokers are unknown": {
			func(s *admin.Snapshot, _ *connectstate.Connector, _ *admin.Group) { s.Problem = "timeout" },
			"running (group connect-s3 is missing or cannot be read)",
		},
		"the group is elsewhere": {
			func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Group = "" },
			"running (its group may be in another cluster)",
		},
		"it is a source": {func(_ *admin.Snapshot, c *connectstate.Connector, _ *admin.Group) { c.Group, c.IsSink = "", false }, "running"},
	} {
		s, connector, group := sinkScene()
		c.change(s, connector, group)
		v := Of(s, connector)
		if got := strings.TrimSuffix(v.String()+" ("+v.Unchecked+")", " ()"); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
		if want := strings.HasPrefix(c.want, "running") || c.want == "stopped"; IsConnectCalm(s) != want {
			t.Errorf("%s: calm is %t", name, !want)
		}
	}
}

func TestAVerdictHasTheLagOfEachTask(t *testing.T) {
	s, c, _ := sinkScene()
	if v := Of(s, c); fmt.Sprint(v.Lag, v.Tasks) != "12 [{0 running w1 [orders/0] 2} {1 running w2 [orders/1] 10}]" {
		t.Error(v.Lag, v.Tasks)
	}
	if v := Of(nil, c); fmt.Sprint(v.Lag, v.Tasks) != "-1 [{0 running w1 [] -1} {1 running w2 [] -1}]" {
		t.Error("without a snapshot:", v.Lag, v.Tasks)
	}
}

func TestGroupsAndTopicsLeadToTheirConnectors(t *testing.T) {
	s, _, g := sinkScene()
	connect := &s.Survey.Connect
	connect.Connectors = slices.Insert(
		connect.Connectors,
		0,
		connectstate.Connector{Name: "old", State: connectstate.ConnectStopped, Group: g.ID, Topics: []string{"v1"}},
	)
	connect.Connectors = append(connect.Connectors, connectstate.Connector{Name: "spare", State: connectstate.ConnectPaused, Group: g.ID})
	if got := fmt.Sprint(ConnectorsOf(s, "orders"), ConnectorsOf(s, "v1"), ConnectorsOf(s, "other")); got != "[s3 spare] [old] []" {
		t.Error(got)
	}
	if got := DescribeSink(s, g.ID) + DescribeSink(s, "billing"); got != "s3, running" || RestingSinkOf(s, g.ID) != nil {
		t.Error(got)
	}
	if connect.Find("old") == nil || connect.Find("new") != nil {
		t.Error("Find does not go by the name")
	}

	connect.Find("s3").State = connectstate.ConnectPaused
	connect.Error, s.At = "no worker answers", connect.ReadAt.Add(3*time.Minute)
	if got := DescribeSink(s, g.ID); !strings.Contains(got, ", last read 3 min") || RestingSinkOf(s, g.ID) == nil || IsConnectCalm(s) {
		t.Error(got)
	}
}

func TestTasksAreKnownByTheirClientIDs(t *testing.T) {
	for id, want := range map[string]string{
		"connector-consumer-a-b-12": "a-b 12 true", "connector-consumer-a-b": " 0 false", "connector-consumer--1": " 0 false",
		"a-1": " 0 false",
	} {
		name, task, isSink := SinkTask(&admin.Member{ClientID: id})
		if got := fmt.Sprintf("%s %d %t", name, task, isSink); got != want {
			t.Errorf("%s: %s", id, got)
		}
	}
}

func TestOnlyARunningTaskIsDoubted(t *testing.T) {
	for want, task := range map[ConnectorState]connectstate.ConnectorTask{
		ConnectorStarting:   {ID: 7, State: connectstate.ConnectRestarting},
		ConnectorUnassigned: {ID: 7, State: connectstate.ConnectUnassigned, IsWorkerSilent: true, IsWorkerInDoubt: true, IsAbsent: true},
	} {
		_, c, g := sinkScene()
		if got := judgeTask(c, &task, g).State; got != want {
			t.Errorf("a task that is %s: got %q, want %q", task.State, got, want)
		}
	}
}

func TestASinkNeedsNoSnapshotAndNoGroup(t *testing.T) {
	s, c, _ := sinkScene()
	if RestingSinkOf(nil, c.Group) != nil || RestingSinkOf(s, "billing") != nil || len(TopicsOf(nil, c)) > 0 {
		t.Error("an unknown group has a sink or topics")
	}

	s.Groups[0].ID = "" // Kafka accepts this name for offsets
	for _, c.Group = range []string{"connect-s3", ""} {
		if g := GroupOf(s, c); g != nil {
			t.Errorf("a sink with the group %q gets %+v", c.Group, g)
		}
	}
}
