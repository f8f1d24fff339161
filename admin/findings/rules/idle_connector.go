package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// reassignedWithin is a little more than the default of scheduled.rebalance.max.delay.ms, for which Connect waits for a lost worker.
const reassignedWithin = 6 * time.Minute

var idleConnector = Rule{
	Kind: admin.Idle, cluster: findIdleConnectors, needsSurvey: true,
	When: when("A connector is `idle` if it is running, but has no tasks, or has a task that does no work. A task does no work if "+
		"it is UNASSIGNED, is missing from the connector's consumer group, or is on a worker that does not answer. The "+
		"problem is urgent in these cases:\n"+
		"- A task has been UNASSIGNED for %s.\n"+
		"- The connector's consumer group has no members, and records have waited for %s.", reassignedWithin, admin.UnreadAfter),
	Twin: "a paused, stopped or starting connector; a sink of another cluster; a connector without work is a risk",
}

func findIdleConnectors(out *Report, s *admin.Snapshot) {
	for i := range s.Survey.Connect.Connectors {
		c := &s.Survey.Connect.Connectors[i]
		v := verdict.Of(s, c)
		add := func() *Signal { return addForConnector(out, s, c, admin.Idle, v.Problem) }

		switch v.State {
		case verdict.ConnectorWithoutTasks:
			describeLackOfTasks(add(), c, verdict.GroupOf(s, c))
		case verdict.ConnectorUnassigned:
			signal := add()
			signal.Stopped = true
			signal.Evidence = []string{"No worker runs it. By default, Kafka Connect waits five minutes for a worker that has left."}
			signal.Advice = "Check that all workers run and reach each other. Then run " +
				shell.Command("kdrill connector restart", c.Name).Add("--tasks").String()
			signal.UrgentAfter = reassignedWithin
		case verdict.ConnectorNotReading, verdict.ConnectorTaskMissing, verdict.ConnectorWorkerSilent:
			describeLostTasks(add(), c, &v, verdict.GroupOf(s, c))
		case verdict.ConnectorUnconfirmed:
			reason := v.Problem
			if !c.HasWorkerInDoubt() {
				reason += ", and may be starting or stopping"
			}
			out.doubtBecause(admin.Idle, c.Name, reason)
		}
		if v.Unchecked != "" {
			out.doubt("idle: %s; the sink's group is missing, hidden or in another cluster", c.Name)
		}
	}
}

// describeLackOfTasks completes the signal for a connector without tasks. The group may be nil.
func describeLackOfTasks(signal *Signal, c *connectstate.Connector, g *admin.Group) {
	signal.Stopped = true
	if !c.IsWorkerSilent {
		signal.Excuse = "harmless if it has just started, or has nothing to copy"
		signal.Evidence = []string{"Only tasks move records."}
		signal.Advice = "Check that its settings match a table, file or topic, and look at the worker's log."
		return
	}

	signal.Evidence = []string{"Only the connector's own worker creates its tasks."}
	signal.Advice = "Check worker " + c.Worker + ". If it has died, Kafka Connect moves the connector, by default after five minutes."
	if g != nil {
		describeUnread(signal, g)
	}
}

// describeUnread adds the lag of a sink that reads nothing.
func describeUnread(signal *Signal, g *admin.Group) {
	signal.Evidence = slices.Insert(signal.Evidence, 0, fmt.Sprintf("Group %s has a lag of %s.", g.ID, human.Count(g.Lag)))
	if g.Lag > 0 {
		signal.UrgentAfter = admin.UnreadAfter
		signal.Urgent = g.LongestWait() >= admin.UnreadAfter
	}
}

// describeLostTasks completes the signal for tasks that only Kafka Connect calls RUNNING. Neither a restart nor the return of their
// worker ends the delay of a reassignment. It does not apply to new tasks, but only the connector's own worker creates those.
func describeLostTasks(signal *Signal, c *connectstate.Connector, v *verdict.Verdict, g *admin.Group) {
	var workers []string
	for _, t := range v.In(verdict.ConnectorNotReading, verdict.ConnectorWorkerSilent) {
		signal.Evidence = append(signal.Evidence, fmt.Sprintf("Task %d on %s: %s.", t.ID, t.Worker, t.State))
		if !slices.Contains(workers, t.Worker) {
			workers = append(workers, t.Worker)
		}
	}
	signal.Evidence = append(signal.Evidence, "By default, Kafka Connect calls the tasks of a dead worker RUNNING for five minutes.")
	signal.Advice = "Check worker " + human.And(workers) + ". If it has died, Kafka Connect moves its tasks after that time."
	if !c.IsWorkerSilent && !slices.Contains(workers, c.Worker) {
		stop, resume := shell.Command("kdrill connector stop", c.Name), shell.Command("kdrill connector resume", c.Name)
		signal.Advice += " To move them now, run " + stop.String() + " and then " + resume.String()
	}

	switch v.State {
	case verdict.ConnectorWorkerSilent:
		signal.Excuse = "harmless if only its port is unreachable"
	case verdict.ConnectorTaskMissing:
		signal.Caveat = "The other members of group " + g.ID + " read its partitions."
	case verdict.ConnectorNotReading:
		signal.Stopped = true
		describeUnread(signal, g)
	}
}
