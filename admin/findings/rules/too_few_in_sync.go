package rules

import (
	"fmt"

	"kdrill/admin"
)

var tooFewInSync = Rule{
	Kind: admin.Refused, topic: findTooFewInSync,
	When: when("A partition has fewer replicas in sync than `min.insync.replicas`. Urgent."),
	Twin: "a partition that lacks a spare replica",
}

func findTooFewInSync(out *Report, _ *admin.Snapshot, t *admin.Topic) {
	if t.Totals().BelowMinISR == 0 {
		return
	}
	f := admin.Finding{
		Kind: admin.Refused, Subject: t.Name, Urgent: true,
		Summary: partitionsThat(t.Totals().BelowMinISR, "refuses", "refuse") + " writes with acks=all",
		Advice:  "After a restart, wait until the replicas have caught up. Otherwise check their logs, their network and throttles.",
	}
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if shortfall := t.ISRShortfall(p); shortfall != "" && !p.Offline() {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s/%d has %s necessary replicas in sync.", t.Name, p.ID, shortfall))
		}
	}
	out.add(f)
}
