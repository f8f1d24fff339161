package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/admin/health"
)

var wrongAddresses = Rule{
	Kind: admin.Unreachable, cluster: findWrongAddresses,
	When: when("A cluster is also `unreachable` if the bootstrap address answers, but none of the addresses that the brokers " +
		"advertise does. The problem is urgent, unless kdrill can reach each broker at a bootstrap address instead, as with " +
		"Docker Compose. It is also urgent if several brokers advertise the same address."),
	Twin: "a service that reaches all leaders through one address",
}

// Addresses is the subject of the findings about advertised addresses.
const Addresses = "addresses"

func findWrongAddresses(out *Report, s *admin.Snapshot) {
	f := admin.Finding{Kind: admin.Unreachable, Subject: Addresses, Urgent: true}
	if shared := health.Misdirected(s); len(shared) > 0 {
		f.Summary = shared[0].String()
		f.Evidence = []string{"A request for one of them reaches another, so clients cannot use its partitions."}
		f.Advice = "Give each broker its own address in advertised.listeners."
		out.add(f)
		return
	}
	f.Summary = "the bootstrap address answers, but no advertised address does"
	f.Advice = "Set advertised.listeners to addresses that clients here can reach. kdrill doctor tests each one."
	if len(s.Survey.Rerouted) > 0 {
		f.Urgent = false
		f.Stopped = true
		f.Evidence = []string{"kdrill uses " + some(s.Survey.Rerouted) + ". Other clients do not."}
		out.add(f).Excuse = "harmless if all clients run in the brokers' network"
		return
	}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if b.Registered && !wasNeverReached(b) {
			return
		}
		if b.Registered {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s advertises %s, which %s.", admin.NodeName(b.ID), b.Address(), b.Error))
		}
	}
	if len(f.Evidence) > 0 && !s.Watched { // with ZooKeeper's list of the brokers, no bootstrap address need have answered
		out.add(f)
	}
}

func wasNeverReached(b *admin.Broker) bool { return b.Error != "" && b.Answered.IsZero() }
