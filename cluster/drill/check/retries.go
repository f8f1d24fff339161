package check

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/human"
	"kdrill/node/proxy"
)

// retryTrap refuses one write to a topic, and each later write with one of its records. Other records pass, so that a program can
// continue without the refused ones.
type retryTrap struct {
	topic   string
	writer  *process // nil until the first refusal
	since   time.Time
	records []*SentRecord
	tries   map[int]int // by serial number
}

// serialsForRetryTrap returns the records that a request writes to the topic of the trap. It takes the mutex, but does not hold it
// while the schema registry is asked.
func (t *tap) serialsForRetryTrap(r *proxy.Request) (serials []int) {
	s := t.state
	trap := read(s, func() *retryTrap { return s.traps.retries })
	if trap == nil {
		return nil
	}
	for _, b := range batchesOf(r) {
		if b.Topic != trap.topic {
			continue
		}
		for _, record := range b.records() {
			serials = slices.AppendSeq(serials, t.serialsIn(b.Topic, record))
		}
	}
	return serials
}

// trapRetry reports whether a write of some records is to be refused.
func (s *state) trapRetry(p *process, r *proxy.Request, serials []int) bool {
	trap := s.traps.retries
	if trap == nil {
		return false
	}
	isWritten := func(sent *SentRecord) bool { return slices.Contains(serials, sent.Serial) }
	if trap.writer == nil {
		trap.records = filter(s.phaseRecords(), isWritten)
	}
	refused := filter(trap.records, isWritten)
	if len(refused) == 0 {
		return false
	}
	for _, sent := range refused {
		trap.tries[sent.Serial]++
	}
	// A program may rightly drop a record that is too large, and librdkafka 2.16 sometimes fails after TOPIC_AUTHORIZATION_FAILED.
	name := kerr.UnknownServerError.Message
	if trap.writer == nil {
		trap.writer = p
		trap.since = time.Now()
		s.note(writeRefused, describeRequest(r, trap.topic)+" got "+name)
	}
	s.traps.refusal = refusal{err: name, topic: trap.topic, until: time.Now().Add(s.pace.moment()), batches: sequences(r, trap.topic)}
	return true
}

// awaitRetries keeps refusing until the program exits, has rejected the records or moved them to dead letters, or the time is over.
// A commit does not end it, because the program may retry from another topic or from its memory.
func (r *stepRunner) awaitRetries(ctx context.Context) error {
	s := r.state
	trap := read(s, func() *retryTrap { return s.traps.retries })
	if trap == nil {
		return untested(`the step "refuse write" must come first`)
	}
	if err := r.program.await(ctx, s.currentPace().stallLimit(), func() bool { return trap.writer != nil }); err != nil {
		return orUntested(err, "%s wrote no record to %s", s.subject.Name, trap.topic)
	}
	hasReacted := func() bool { return !trap.writer.runs() || !slices.ContainsFunc(trap.records, s.isMissing) }
	err := r.program.awaitAtMost(ctx, s.currentPace().refusalLimit(), hasReacted)
	s.update(func() {
		s.traps.retries = nil
		s.phase.RefusedTries = slices.Max(slices.Collect(maps.Values(trap.tries)))
		if hasReacted() {
			return
		}
		s.phase.RefusedFor = time.Since(trap.since)
		const text = "kdrill ended the refusal after %s and %s"
		s.note(refusalEnded, fmt.Sprintf(text, human.Age(s.phase.RefusedFor), human.Plural(s.phase.RefusedTries, "attempt")))
	})
	return err
}
