// Package verdict joins what the workers of Kafka Connect report with the groups of the sinks.
package verdict

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/internal/human"
)

// ConnectorState is kdrill's conclusion about a connector or a task. Workers call the tasks of a killed worker RUNNING until they
// reassign them, by default after five minutes (scheduled.rebalance.max.delay.ms, KIP-415).
type ConnectorState string

// The states of connectors and tasks.
const (
	ConnectorRunning      ConnectorState = "running"
	ConnectorPaused       ConnectorState = "paused"
	ConnectorStopped      ConnectorState = "stopped"
	ConnectorStarting     ConnectorState = "starting" // also while it restarts
	ConnectorUnconfirmed  ConnectorState = "unconfirmed"
	ConnectorFailed       ConnectorState = "failed"
	ConnectorTaskFailed   ConnectorState = "task failed"
	ConnectorWithoutTasks ConnectorState = "no tasks"
	ConnectorUnassigned   ConnectorState = "unassigned"
	ConnectorNotReading   ConnectorState = "not reading"
	ConnectorTaskMissing  ConnectorState = "task missing" // from the group; the other tasks read its partitions
	ConnectorWorkerSilent ConnectorState = "worker silent"
	ConnectorStuck        ConnectorState = "stuck"
)

// IsCalm reports whether a state needs no attention, and is not about to change.
func (s ConnectorState) IsCalm() bool {
	return s == ConnectorRunning || s == ConnectorPaused || s == ConnectorStopped
}

// Verdict is the one conclusion about a connector. Lists, findings and the page of its group show it.
type Verdict struct {
	State   ConnectorState `json:"verdict"`
	Problem string         `json:"problem,omitempty"`
	// Unchecked says why the group of a running sink does not confirm its state.
	Unchecked string        `json:"unchecked,omitempty"`
	Group     string        `json:"group,omitempty"`
	Lag       int64         `json:"lag"` // -1 if it is unknown, and for a source
	Tasks     []TaskVerdict `json:"task_verdicts"`
}

// TaskVerdict is the conclusion about a task.
type TaskVerdict struct {
	ID         int                    `json:"id"`
	State      ConnectorState         `json:"verdict"`
	Worker     string                 `json:"worker"`
	Partitions []admin.TopicPartition `json:"partitions,omitempty"`
	Lag        int64                  `json:"lag"` // -1 unknown
}

// In returns the tasks that have one of some states.
func (v *Verdict) In(states ...ConnectorState) []TaskVerdict {
	return slices.DeleteFunc(slices.Clone(v.Tasks), func(t TaskVerdict) bool { return !slices.Contains(states, t.State) })
}

// String returns the state with its problem.
func (v Verdict) String() string {
	return strings.TrimSuffix(string(v.State)+": "+v.Problem, ": ")
}

// Of joins what the workers report about a connector with its group. The snapshot may be nil.
func Of(s *admin.Snapshot, c *connectstate.Connector) Verdict {
	g := GroupOf(s, c)
	v := Verdict{Group: c.Group, Lag: -1, Tasks: make([]TaskVerdict, len(c.Tasks))}
	if g != nil {
		v.Lag = g.Lag
	}
	for i := range c.Tasks {
		v.Tasks[i] = judgeTask(c, &c.Tasks[i], g)
	}
	v.State, v.Problem = judge(c, &v, g)
	if v.State != ConnectorRunning || !c.IsSink {
		return v
	}

	switch {
	case c.Group == "":
		v.Unchecked = "its group may be in another cluster"
	case g == nil:
		v.Unchecked = "group " + c.Group + " is missing or cannot be read"
	default:
		if f := s.Judgement.Find(admin.Stuck, g.ID); f != nil && f.Urgent {
			v.State, v.Problem = ConnectorStuck, f.Summary
		}
	}
	return v
}

func judgeTask(c *connectstate.Connector, t *connectstate.ConnectorTask, g *admin.Group) TaskVerdict {
	v := TaskVerdict{ID: t.ID, State: ConnectorState(strings.ToLower(t.State)), Worker: t.Worker, Lag: -1}
	isLacking := Lacks(c, t, g)
	switch {
	case t.State == connectstate.ConnectRestarting:
		v.State = ConnectorStarting
	case isLacking && t.IsAbsent:
		v.State = ConnectorNotReading
	case t.State == connectstate.ConnectRunning && t.IsWorkerSilent:
		v.State = ConnectorWorkerSilent
	case isLacking, t.State == connectstate.ConnectRunning && t.IsWorkerInDoubt:
		v.State = ConnectorUnconfirmed
	}
	if g == nil {
		return v
	}

	if m := MemberOf(c, t.ID, g); m != nil {
		rows := slices.DeleteFunc(slices.Clone(g.Partitions), func(p admin.GroupLag) bool { return p.Member != m.ID })
		for i := range rows {
			v.Partitions = append(v.Partitions, rows[i].At())
		}
		v.Lag, _ = admin.LagOf(rows)
	}
	return v
}

// despiteWorkers ends a problem, so that a short line keeps the fact.
const despiteWorkers = ", although Connect says RUNNING"

func judge(c *connectstate.Connector, v *Verdict, g *admin.Group) (state ConnectorState, problem string) {
	count := func(tasks []TaskVerdict) string {
		return fmt.Sprintf("%d of %s", len(tasks), human.Plural(len(c.Tasks), "task"))
	}
	failed := slices.IndexFunc(c.Tasks, func(t connectstate.ConnectorTask) bool { return t.State == connectstate.ConnectFailed })
	unassigned, absent, silent := v.In(ConnectorUnassigned), v.In(ConnectorNotReading), v.In(ConnectorWorkerSilent)

	switch {
	case c.State == connectstate.ConnectFailed:
		return ConnectorFailed, c.Exception
	case failed >= 0:
		return ConnectorTaskFailed, c.Tasks[failed].Exception
	case c.IsAtRest():
		return ConnectorState(strings.ToLower(c.State)), ""
	case c.State == "", c.State == connectstate.ConnectRestarting:
		return ConnectorStarting, ""
	case len(c.Tasks) == 0 && c.State == connectstate.ConnectUnassigned: // also a stopped one, after its worker has shut down
		return ConnectorUnassigned, "the connector is UNASSIGNED"
	case len(c.Tasks) == 0 && c.IsWorkerSilent:
		return ConnectorWithoutTasks, "the connector has no tasks, and its worker " + c.Worker + " does not answer"
	case len(c.Tasks) == 0:
		return ConnectorWithoutTasks, "the connector has no tasks"
	case len(absent) > 0 && len(g.Members) == 0:
		return ConnectorNotReading, "its group has no members" + despiteWorkers
	case len(unassigned) > 0:
		return ConnectorUnassigned, count(unassigned) + " UNASSIGNED"
	case len(absent) > 0:
		return ConnectorTaskMissing, "its group lacks " + count(absent) + despiteWorkers
	case len(silent) > 0:
		return ConnectorWorkerSilent, "worker " + silent[0].Worker + " does not answer" + despiteWorkers
	case c.HasWorkerInDoubt():
		return ConnectorUnconfirmed, "a task may be on the worker that does not answer"
	case len(v.In(ConnectorUnconfirmed)) > 0:
		return ConnectorUnconfirmed, "a task is not in its group"
	case len(v.In(ConnectorRunning)) < len(c.Tasks):
		return ConnectorStarting, ""
	}
	return ConnectorRunning, ""
}

// IsConnectCalm reports whether the workers can be read, and all connectors are calm.
func IsConnectCalm(s *admin.Snapshot) bool {
	connect := &s.Survey.Connect
	isRestless := func(c connectstate.Connector) bool { return !Of(s, &c).State.IsCalm() }
	return connect.Error == "" && !slices.ContainsFunc(connect.Connectors, isRestless)
}

// DescribeSink returns the name and the verdict of the sink that reads with a group, or "".
func DescribeSink(s *admin.Snapshot, group string) string {
	connect := &s.Survey.Connect
	sink := connect.SinkOf(group)
	if sink == nil {
		return ""
	}
	return sink.Name + ", " + connect.DescribeAge(s.At) + Of(s, sink).String()
}
