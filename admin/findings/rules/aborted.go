package rules

import (
	"fmt"

	"kdrill/admin"
)

const leastAborts = 2

var aborted = Rule{
	Kind: admin.Aborted, writes: findAborted, needsSurvey: true,
	When: when("A topic is reported as `aborted` if its producer keeps restarting or timing out before it commits. The sign is a "+
		"partition that ends with %d aborted transactions, with no other record between them, and whose producer's epoch "+
		"has risen.", leastAborts),
	Twin: "a producer that aborts some of its transactions; the epochs of Kafka 4, which rise with each transaction",
}

func findAborted(out *Report, _ *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	newest := w.Producers.Restarted
	if newest.Aborts < leastAborts {
		return
	}
	at := admin.TopicPartition{Topic: t.Name, Partition: newest.Partition}
	out.add(admin.Finding{
		Kind: admin.Aborted, Subject: t.Name, Stopped: true, Summary: "its transactions are aborted, so readers get no new records",
		Evidence: []string{
			fmt.Sprintf("%s ends with %d aborted transactions, and no committed record between them.", at, newest.Aborts),
			fmt.Sprintf("Its producer has the epoch %d. Each start or timeout raises that, and aborts the open transaction.", newest.Epoch),
		},
		Advice: "Look at the producer's log. It may crash before each commit, exceed transaction.timeout.ms, " +
			"or share its transactional.id with another producer. kdrill transactions lists the ids.",
	})
}
