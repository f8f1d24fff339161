package rules

import (
	"kdrill/admin"
)

var noBroker = Rule{
	Kind: admin.Unreachable, cluster: findNoBroker,
	When: when("A cluster is `unreachable` if no broker answers. This is always urgent."),
	Twin: "a console that is still connecting",
}

func findNoBroker(out *Report, s *admin.Snapshot) {
	if s.Problem == "" {
		return
	}

	signal := out.add(admin.Finding{
		Kind: admin.Unreachable, Subject: "cluster", Urgent: true, Summary: s.Problem,
		Evidence: []string{"Nothing else can be checked."},
		Advice:   "Check whether the brokers run. kdrill doctor tests the address, the network and the login.",
	})
	if s.HasMissingNodes() {
		signal.Advice = AdviseHeal(s)
	}
}
