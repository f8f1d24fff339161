package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

var undeleted = Rule{
	Kind: admin.Undeleted, writes: findUndeleted, needsSurvey: true,
	When: when("A topic is `undeleted` if a record has a timestamp in the future, which keeps retention from deleting old records. "+
		"The timestamp must be ahead by more than `retention.ms`, and by more than %s.", admin.FarAhead),
	Twin: "a clock that is a little ahead",
}

// findUndeleted finds a record whose timestamp suspends retention. Brokers delete the oldest segment when its newest record is old, and
// no later segment before it. A clock that is ahead by less than the retention only delays that.
func findUndeleted(out *Report, s *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	ahead := w.Timestamp.Sub(s.At)
	p, exists := s.Partition(w.Newest.TopicPartition)
	if w.Retention == 0 || ahead <= max(w.Retention, admin.FarAhead) || !exists || p.Start > w.Newest.Offset {
		return
	}
	date := w.Timestamp.UTC().Format(time.DateTime)
	out.add(admin.Finding{
		Kind: admin.Undeleted, Subject: t.Name, Record: &w.Newest,
		Summary: fmt.Sprintf("a timestamp in the future, %s, blocks its retention", w.Timestamp.UTC().Format(time.DateOnly)),
		Evidence: []string{
			fmt.Sprintf("The record at offset %d of %s has the timestamp %s UTC.", w.Newest.Offset, w.Newest.TopicPartition, date),
			fmt.Sprintf("Until then, retention.ms (%s) deletes neither its segment nor a later one.", human.Age(w.Retention)),
		},
		Advice: "Correct the producer's clock or unit, and set message.timestamp.after.max.ms. retention.bytes still limits the topic.",
	})
}
