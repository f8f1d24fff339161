package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/internal/human"
)

var misdated = Rule{
	Kind: admin.Misdated, writes: findMisdated, needsSurvey: true,
	When: when("A topic is `misdated` if it has a `retention.ms`, and its newest record has a timestamp in 1970. Retention treats " +
		"such records as decades old."),
	Twin: "the old timestamps of a mirror; a topic without a limit by time",
}

func findMisdated(out *Report, _ *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	if w.Retention == 0 || !w.IsFrom1970() {
		return
	}
	const evidence = "The newest timestamp is %d, at offset %d of %s. retention.ms is %s."
	out.add(admin.Finding{
		Kind: admin.Misdated, Subject: t.Name, Record: &w.Newest,
		Summary: "its timestamps lie in 1970, so retention deletes new records at its next check",
		Evidence: []string{
			fmt.Sprintf(evidence, w.Timestamp.UnixMilli(), w.Newest.Offset, w.Newest.TopicPartition, human.Age(w.Retention)),
		},
		Advice: "Let the producer send milliseconds instead of seconds, or set message.timestamp.type=LogAppendTime for the topic.",
	})
}
