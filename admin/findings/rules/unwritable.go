package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/internal/human"
)

var unwritable = Rule{
	Kind: admin.Fragile, topic: findUnwritable,
	When: when("A topic is `fragile` if it has fewer replicas than `min.insync.replicas`, on brokers older than Kafka 3.7. These " +
		"brokers refuse every write to it with `acks=all`, so the problem is urgent."),
	Twin: "the same topic on later brokers",
}

func findUnwritable(out *Report, _ *admin.Snapshot, t *admin.Topic) {
	if !t.Strict || t.Totals().BelowMinISR == 0 || t.MinISR <= t.Totals().Replicas {
		return
	}
	signal := out.add(admin.Finding{
		Kind: admin.Fragile, Subject: t.Name, Urgent: true, Summary: "it refuses every write with acks=all",
		Evidence: []string{
			fmt.Sprintf("It has %s, and min.insync.replicas is %d.", human.Plural(t.Totals().Replicas, "replica"), t.MinISR),
		},
		Advice: "Lower min.insync.replicas (kdrill topic alter), or add replicas (kdrill topic move).",
	})
	for i := range t.Partitions {
		signal.Reach.include(t.Name, &t.Partitions[i])
	}
}
