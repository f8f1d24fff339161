package survey

import (
	"context"
	"errors"
	"regexp"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

var deadLetterNames = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?i)(^|[._-])(dlq|dlt|dead[._-]?letters?)($|[._\d-])`)
})

// countDeadLetters counts the records of the last minute in the topics for dead letters that are being written.
func (r *reader) countDeadLetters(ctx context.Context, all []admin.Writes) {
	for i := range all {
		all[i].DeadLetters = 0
	}
	due := selectWrites(all, func(w *admin.Writes) bool {
		isAhead := w.Timestamp.Sub(r.now) > time.Minute // a search would count all records after that one
		return r.isWritten(w) && !isAhead && deadLetterNames().MatchString(w.Topic)
	})
	asked := r.within(due, mostExamined)
	if left := len(due) - len(asked); left > 0 {
		r.noteLimit(admin.Failing, human.Plural(left, "topic"), errors.New("one reading examines "+human.Plural(mostExamined, "partition")))
	}
	after := r.now.Add(-time.Minute)
	results := r.search(ctx, timestampsOf(asked, func(*admin.Writes) int64 { return after.UnixMilli() }))
	for _, w := range asked {
		partitions, isAnswered := results[w.Topic]
		if !isAnswered {
			r.noteGap(admin.Failing, w.Topic, errors.New("a leader did not answer"))
			continue
		}
		t, _ := r.cluster.Topic(w.Topic)
		w.DeadLetters = stretchOf(t, partitions, after).records
	}
}
