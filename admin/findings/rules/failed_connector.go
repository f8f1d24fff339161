package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var failedConnector = Rule{
	Kind: admin.Failed, cluster: findFailedConnectors, needsSurvey: true,
	When: when("A connector or one of its tasks has failed. Urgent."),
	Twin: "a paused or stopped connector",
}

func findFailedConnectors(out *Report, s *admin.Snapshot) {
	for _, c := range s.Survey.Failures {
		first := c.Failed[0]
		f := admin.Finding{
			Kind: admin.Failed, Subject: c.Name, Urgent: true, Summary: "the connector has failed",
			Advice: "Kafka Connect does not restart it. Remove the cause, and run " +
				shell.Command("kdrill connector restart", c.Name).Add("--tasks", "--only-failed").String(),
		}
		if first.ID >= 0 {
			f.Summary = fmt.Sprintf("%d of %s failed", len(c.Failed), human.Plural(c.Tasks, "task"))
		}
		if first.Exception != "" {
			f.Summary += ": " + first.Exception
		}
		for _, task := range c.Failed {
			f.Evidence = append(f.Evidence, failureWords(task))
		}
		out.add(f).Reach.Groups = []string{c.Group}
	}
}

func failureWords(task admin.FailedTask) string {
	words := fmt.Sprintf("Task %d failed on %s", task.ID, task.Worker)
	if task.ID < 0 {
		words = "The connector failed on " + task.Worker
	}
	if task.Exception == "" {
		return words + ", which reports no exception."
	}
	return words + ": " + task.Exception
}
