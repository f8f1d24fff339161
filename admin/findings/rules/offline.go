package rules

import (
	"fmt"

	"kdrill/admin"
)

var offline = Rule{
	Kind: admin.Offline, topic: findOffline,
	When: when("A partition has no leader. Urgent."),
	Twin: "a partition with another leader than its preferred one",
}

func findOffline(out *Report, s *admin.Snapshot, t *admin.Topic) {
	if t.Totals().Offline == 0 {
		return
	}
	f := admin.Finding{
		Kind: admin.Offline, Subject: t.Name, Urgent: true, Summary: partitionsThat(t.Totals().Offline, "has", "have") + " no leader",
		Advice: "Check the brokers of its replicas, and the log of the controller. A new topic gets its leaders within seconds.",
	}
	var reach Reach
	for i := range t.Partitions {
		if p := &t.Partitions[i]; p.Offline() {
			reach.include(t.Name, p)
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s/%d has its replicas on %s.", t.Name, p.ID, brokerNames(p.Replicas)))
		}
	}
	f.Evidence = append(describeLostCoordinators(s, &reach), f.Evidence...)
	out.add(f)
}
