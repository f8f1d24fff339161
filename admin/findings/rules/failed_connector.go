package rules

import (
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var failedConnector = Rule{
	Kind: admin.Failed, cluster: findFailedConnectors, needsSurvey: true,
	When: when("A connector is `failed` if Kafka Connect reports that the connector or one of its tasks has failed. This is always " +
		"urgent."),
	Twin: "a paused or stopped connector",
}

func findFailedConnectors(out *Report, s *admin.Snapshot) {
	for i := range s.Survey.Connect.Connectors {
		c := &s.Survey.Connect.Connectors[i]
		v := verdict.Of(s, c)
		if v.State != verdict.ConnectorFailed && v.State != verdict.ConnectorTaskFailed {
			continue
		}

		summary := "the connector has failed"
		switch failed := len(v.In(verdict.ConnectorFailed)); {
		case v.State != verdict.ConnectorTaskFailed:
		case failed == len(c.Tasks):
			summary = human.All(failed, "task") + " failed"
		default:
			summary = fmt.Sprintf("%d of %s failed", failed, human.Plural(len(c.Tasks), "task"))
		}
		signal := addForConnector(out, s, c, admin.Failed, strings.TrimSuffix(summary+": "+v.Problem, ": "))
		signal.Urgent = true
		signal.Advice = "Kafka Connect does not restart it. Remove the cause, and run " +
			shell.Command("kdrill connector restart", c.Name).Add("--tasks", "--only-failed").String()

		if c.State == connectstate.ConnectFailed {
			signal.Evidence = append(signal.Evidence, failureWords("The connector", c.Worker, c.Exception))
		}
		for _, t := range c.Tasks {
			if t.State == connectstate.ConnectFailed {
				signal.Evidence = append(signal.Evidence, failureWords(fmt.Sprint("Task ", t.ID), t.Worker, t.Exception))
			}
		}
	}
}

func failureWords(what, worker, exception string) string {
	if exception == "" {
		return what + " failed on " + worker + ", which reports no exception."
	}
	return what + " failed on " + worker + ": " + exception
}

// addForConnector adds a signal that explains the trouble of a connector's group.
func addForConnector(out *Report, s *admin.Snapshot, c *connectstate.Connector, kind admin.FindingKind, summary string) *Signal {
	signal := out.add(admin.Finding{Kind: kind, Subject: c.Name, Summary: s.Survey.Connect.DescribeAge(s.At) + summary})
	signal.Reach.Groups = []string{c.Group}
	return signal
}
