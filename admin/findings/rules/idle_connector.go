package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// reassignedWithin is a little more than the default of scheduled.rebalance.max.delay.ms, for which Connect waits for a lost worker.
const reassignedWithin = 6 * time.Minute

var idleConnector = Rule{
	Kind: admin.Idle, cluster: findIdleConnectors, needsSurvey: true,
	When: when("A running connector has no tasks, or a task is UNASSIGNED. The second is urgent after %s.", reassignedWithin),
	Twin: "a paused or stopped connector; a connector without work is a risk",
}

func findIdleConnectors(out *Report, s *admin.Snapshot) {
	for _, c := range s.Survey.IdleConnectors {
		signal := out.add(admin.Finding{Kind: admin.Idle, Subject: c.Name, Stopped: true})
		signal.Reach.Groups = []string{c.Group}
		if c.Tasks == 0 {
			signal.Summary = "the connector has no tasks"
			signal.Excuse = "harmless if it has just started, or has nothing to copy"
			signal.Evidence = []string{"Only tasks move records."}
			signal.Advice = "Check that its settings match a table, file or topic, and look at the worker's log."
			continue
		}
		signal.Summary = fmt.Sprintf("%d of %s UNASSIGNED", c.Unassigned, human.Plural(c.Tasks, "task"))
		signal.Evidence = []string{"No worker runs such a task. By default, Kafka Connect waits five minutes for a worker that has left."}
		signal.Advice = "Check that all workers run and reach each other. Then run " +
			shell.Command("kdrill connector restart", c.Name).Add("--tasks").String()
		signal.UrgentAfter = reassignedWithin
	}
}
