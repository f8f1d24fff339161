package records

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin/security"
	"kdrill/internal/sleep"
)

// patience is how long a tail waits for the cluster to report the beginning and end of a topic.
const patience = 10 * time.Second

// election is how long to wait for partitions without a leader before the others are read without them.
const election = 2 * time.Second

// begin determines where to begin. A tail of one topic waits while partitions elect a leader, because its progress needs their
// offsets; after that, partitions without one are left out.
func (r *reading) begin(ctx context.Context) error {
	timeout := patience
	if r.spec.several() {
		timeout = longestAbsence
	}
	limited, cancel := security.WithTimeout(ctx, timeout)
	defer cancel()

	isWaitReported := false
	for {
		err := r.surveyFirst(limited)
		isLate := limited.Err() != nil
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && !isLate && !kerr.IsRetriable(err):
			return err
		case r.spec.several() && (err == nil || isLate):
			return err
		case err == nil && !slices.ContainsFunc(r.cursors, (*cursor).isMissing):
			r.counts.Ends = Place{}
			for _, c := range r.cursors {
				r.counts.Ends[c.partition] = c.end
				r.counts.hasOpenTransaction = r.counts.hasOpenTransaction || c.isEndOpen
			}
			return nil
		case isLate, r.isElectionOver():
			return r.beginWithoutMissing()
		}
		isWaitReported = isWaitReported || r.reportHiddenEnd()
		_ = sleep.For(limited, betweenAsks) // the next survey reports the end
	}
}

func (r *reading) surveyFirst(ctx context.Context) error {
	s := r.newSurveyor()
	s.isFirst = true
	v := s.survey(ctx)
	if v.err != nil {
		return v.err
	}

	r.counts.Partitions = v.counts[r.spec.Topic]
	for _, p := range r.spec.namedPartitions() {
		if !r.spec.several() && (p < 0 || int(p) >= r.counts.Partitions) {
			return fmt.Errorf("topic %s has no partition %d, only 0 to %d", r.spec.Topic, p, r.counts.Partitions-1)
		}
	}
	r.addCursors(v)
	return r.learn(v)
}

// namedPartitions returns the partitions that the topic must have.
func (s *Spec) namedPartitions() []int32 {
	if !s.Start.Strict {
		return s.Partitions
	}
	return slices.Concat(s.Partitions, slices.Sorted(maps.Keys(s.Start.Place)))
}

func (r *reading) addCursors(v survey) {
	known := len(r.cursors)
	for _, p := range v.partitions {
		if r.byName[p.partitionName] == nil && !r.deletedIDs[p.topicID] {
			c := newCursor(p, r.phase == following)
			r.byName[c.partitionName] = c
			r.cursors = append(r.cursors, c)
		}
	}
	if len(r.cursors) > known {
		slices.SortFunc(r.cursors, func(a, b *cursor) int { return a.compare(b.partitionName) })
		r.open = slices.Clone(r.cursors)
	}
}

// learn applies a survey. After a failed one, the next one tries again.
func (r *reading) learn(v survey) error {
	r.surveyedAt = time.Now()
	r.refusals.report(v.err, r.tell)
	if r.phase == following {
		r.addCursors(v)
	}

	for _, p := range v.partitions {
		c := r.byName[p.partitionName]
		if c == nil || c.isAbandoned || r.deletedIDs[p.topicID] { // a broker may still list a deleted topic
			continue
		}
		if err := r.learnPartition(c, p); err != nil {
			return err
		}
	}
	if v.err == nil {
		r.noteDeletions(v)
	}
	return nil
}

func (r *reading) learnPartition(c *cursor, p *surveyed) error {
	if r.phase != following && c.isDone() && (r.phase == forwards || c.from <= c.start) {
		return nil
	}
	if areOtherTopics(c.topicID, p.topicID) {
		r.restart(c)
	}
	c.topicID = cmp.Or(p.topicID, c.topicID)

	// A leader that is cut off from the cluster keeps answering, so a later epoch replaces it.
	if c.isAbandoned || (c.leader != unknown && p.leaderEpoch <= c.leaderEpoch) {
		return nil
	}
	c.leader, c.leaderEpoch = p.leader, p.leaderEpoch
	switch {
	case p.err != nil:
		return r.fail(c, p.err)
	case c.isLocated:
		c.checksLeft = maxFailedChecks
		return nil
	}
	return r.position(c, p)
}

// areOtherTopics compares two ids. Brokers before Kafka 2.8 report none.
func areOtherTopics(a, b [16]byte) bool { return a != b && a != [16]byte{} && b != [16]byte{} }

// restart continues at the beginning of a topic that was deleted and created again.
func (r *reading) restart(c *cursor) {
	if r.spec.Follow && !r.deletedIDs[c.topicID] {
		r.lost(c.topic + recreated)
	}
	if !r.spec.Follow {
		c.isAbandoned = true
		c.missing.why = "its topic was deleted and created again"
		r.hasAbandoned = true
	}
	r.deletedIDs[c.topicID] = true

	r.dropUnread(c)
	c.leader = unknown
	c.epochs = nil
	c.isAdded = true
	c.start, c.end, c.first, c.logStart = 0, 0, 0, 0
	c.setRange(0, 0)
}

const recreated = " was deleted and created again: reading continues at its beginning"

// noteDeletions drops the partitions that a topic lacks since it was created again.
func (r *reading) noteDeletions(v survey) {
	for _, c := range r.open {
		count := v.counts[c.topic]
		if c.leader == unknown && count == 0 && !c.isAbandoned {
			c.missing.why = "its topic does not exist"
		}
		if r.phase == following && r.deletedIDs[c.topicID] && int(c.partition) >= count {
			c.isAbandoned = true // for a pending answer
			delete(r.byName, c.partitionName)
		}
	}
	if len(r.byName) < len(r.cursors) {
		r.cursors = slices.DeleteFunc(r.cursors, func(c *cursor) bool { return r.byName[c.partitionName] == nil })
		r.open = slices.Clone(r.cursors)
	}
}

// position sets the offsets of a new cursor.
func (r *reading) position(c *cursor, p *surveyed) (err error) {
	if c.first, err = r.firstOffset(c, p); err != nil {
		return err
	}
	c.isLocated = true
	c.missing = absence{}
	c.start, c.logStart = p.start, p.start
	c.end = max(c.first, p.end)
	c.isEndAssumed = p.isEndAssumed
	c.isEndOpen, c.stable, c.watermark = p.end < p.watermark, p.end, p.watermark

	switch r.phase {
	case backwards:
		c.end = c.first
		if !r.spec.Start.Time.IsZero() {
			c.start = max(c.start, min(p.since, c.end))
		}
		r.counts.Of += c.end - c.start
	case forwards:
		r.counts.Of += c.end - c.first
	}
	c.setRange(c.first, c.end)
	if r.isFindingEnds {
		c.until = p.end
		r.counts.Of += c.until - c.from
	}

	// The end is in the leader's own epoch (KIP-207), unless it is the last stable offset.
	if c.first == p.end && len(c.epochs) == 0 && !r.spec.Committed {
		c.epochs = c.epochs.with(p.endEpoch, p.end)
	}
	return nil
}

// firstOffset returns the first offset to read in a partition. To find the last records, it is the offset from which the
// search goes backwards.
func (r *reading) firstOffset(c *cursor, p *surveyed) (int64, error) {
	switch start := r.spec.Start; {
	case c.isAdded:
		return p.start, nil
	case start.Kind == StartBeginning:
		return max(p.start, min(start.Commits[c.topic][c.partition], max(p.end, p.watermark))), nil
	case start.Kind == StartTime, r.phase == following && start.Place == nil:
		return p.since, nil
	case start.Kind == StartSample:
		return max(p.start, p.end-sampleOffsets), nil
	case start.Kind == StartOffset:
		return r.offset(p)
	case start.Place == nil:
		return p.until, nil
	}
	return r.resume(c, p)
}

// resume returns the offset at which another tail has stopped.
func (r *reading) resume(c *cursor, p *surveyed) (int64, error) {
	start := r.spec.Start
	place, isKnown := start.Place[c.partition] // a partition that is missing there is new
	history := start.Epochs.partitions[c.partition].upTo(place)
	switch {
	case start.Strict && place > p.end:
		const text = "%s ends at offset %d, so reading cannot continue at %d: check that the position is from this topic"
		return 0, fmt.Errorf(text, c, p.end, place)
	case areOtherTopics(start.Epochs.topicID, p.topicID):
		r.gone = c.topic + recreated
		return p.start, nil
	case len(history) > 0 && start.Kind == StartPlace:
		c.epochs = history
		c.checksLeft = maxFailedChecks
		return place, nil
	}

	at := min(max(place, p.start), p.end)
	if isKnown && at != place && start.Kind == StartPlace {
		r.moved(c, place, at)
	}
	return at, nil
}

// offset returns the first offset to read in a partition. If that does not exist, it returns the nearest one or an
// error with the existing range.
func (r *reading) offset(p *surveyed) (int64, error) {
	wanted, end := r.spec.Start.Offset, max(p.end, p.watermark)
	switch {
	case wanted >= p.start && wanted < end, wanted == end && (r.spec.Follow || !r.spec.Partial && !r.spec.needsAll):
		return wanted, nil
	case r.spec.Partial:
		return min(max(wanted, p.start), max(p.end-1, p.start)), nil
	case p.start == p.end:
		return 0, fmt.Errorf("%s has no offset %d: it is empty, and its next offset is %d", p, wanted, p.end)
	}
	return 0, fmt.Errorf("%s has no offset %d, only %d to %d", p, wanted, p.start, p.end-1)
}

// relocate continues at the current beginning or end of a partition, after records were deleted.
func (r *reading) relocate(c *cursor, p *surveyed) {
	next := min(max(c.next, p.start), p.end)
	isShorter := r.phase != following && p.end < c.until
	switch {
	case p.err != nil:
		r.lose(c, p.err)
		return
	case next != c.next:
		r.moved(c, c.next, next)
		c.epochs = nil
	case isShorter:
		r.lost(fmt.Sprintf("%s no longer has offsets %d to %d", c, p.end, c.until-1))
	default:
		r.lose(c, kerr.OffsetOutOfRange) // a temporary difference between replicas
		return
	}

	c.missing = absence{}
	c.start, c.logStart = p.start, p.start
	c.end = min(c.end, p.end)
	c.until = min(c.until, p.end)
	r.advance(c, next)
}

func (r *reading) moved(c *cursor, from, to int64) {
	r.lost(fmt.Sprintf("%s no longer has offset %d: reading continues at %d", c, from, to))
}
