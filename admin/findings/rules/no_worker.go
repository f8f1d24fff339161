package rules

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/internal/human"
)

// workersReturnWithin is the time for a restart of Kafka Connect.
const workersReturnWithin = 2 * time.Minute

var noWorker = Rule{
	Kind: admin.Unreachable, cluster: findNoWorker,
	When: when("Kafka Connect is `unreachable` if kdrill can read none of the workers in `--connect`. The problem becomes urgent "+
		"after %s.", workersReturnWithin),
	Twin: "one of several workers restarts",
}

func findNoWorker(out *Report, s *admin.Snapshot) {
	if s.Survey.Connect.Error == "" {
		return
	}
	signal := out.add(admin.Finding{
		Kind: admin.Unreachable, Subject: connectstate.ConnectSubject, Stopped: true, Summary: "no worker of Kafka Connect can be read",
		Evidence: []string{human.Sentence(s.Survey.Connect.Error)},
		Advice:   "Check whether the workers run, and the address and the login of --connect.",
	})
	if s.Survey.Connect.IsMixed {
		signal.Summary, signal.Stopped = "--connect names the workers of different Connect clusters, so none is read", false
		signal.Advice = "Name the workers of one Connect cluster. Another one needs a context of its own."
		return
	}
	signal.UrgentAfter = workersReturnWithin
}
