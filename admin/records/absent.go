package records

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security"
)

// absence is the reason why a partition cannot be read, and the time when that began.
type absence struct {
	why   string
	since time.Time
}

// longestAbsence is how long a read with an end waits for a partition without a leader. Brokers need less time to elect
// one.
const longestAbsence = 30 * time.Second

const (
	noLeader  = "it has no leader"
	hiddenEnd = "its new leader reports no end offset yet (OFFSET_NOT_AVAILABLE)"
)

// reason returns a sentence about a partition whose request to a broker has failed.
func reason(why error, broker int32) string {
	if errors.Is(why, kerr.LeaderNotAvailable) {
		return noLeader
	}
	if failed := security.Failure(why); failed != nil {
		return failed.Error()
	}

	name := "the cluster"
	if broker >= 0 {
		name = fmt.Sprintf("broker-%d", broker)
	}
	refusal, isRefused := errors.AsType[*kerr.Error](why)
	network, isNetwork := errors.AsType[net.Error](why)
	_, isClosed := errors.AsType[*kgo.ErrFirstReadEOF](why) // its text guesses at TLS or SASL
	switch {
	case refusal == kerr.NotLeaderForPartition:
		return name + " is not its leader"
	case refusal == kerr.OffsetNotAvailable:
		return hiddenEnd
	case isRefused:
		return why.Error()
	case isNetwork && network.Timeout():
		return name + " does not answer"
	case isNetwork, isClosed, errors.Is(why, io.EOF), errors.Is(why, io.ErrUnexpectedEOF), kgo.IsRetryableBrokerErr(why):
		return name + " is unreachable"
	}
	return why.Error()
}

// lose starts the search for a partition's leader, and keeps the reason until records arrive.
func (r *reading) lose(c *cursor, why error) {
	r.refusals.report(why, r.tell)
	c.missing = absence{reason(why, c.leader), cmp.Or(c.missing.since, time.Now())}
	c.leader = unknown
}

// fail handles the error of a partition. A lasting one ends a tail of one topic, but not the search of other topics.
func (r *reading) fail(c *cursor, why error) error {
	refusal, isRefused := errors.AsType[*kerr.Error](why)
	_, isRemote := errors.AsType[remoteGap](why)
	isLasting := (isRefused && !refusal.Retriable) || isRemote || errors.Is(why, errNoBatch)
	if isLasting && !r.spec.several() {
		return fmt.Errorf("tail %s: %w", c, why)
	}

	r.lose(c, why)
	if isLasting {
		c.isAbandoned, c.isRefused = true, true
		r.dropUnread(c)
		r.hasAbandoned = true
	}
	return nil
}

// abandonMissing gives up the existing records of partitions that have been missing for too long.
func (r *reading) abandonMissing() {
	for _, c := range r.open {
		limit := longestAbsence
		if !c.isLocated && c.missing.why == noLeader {
			limit = election
		}
		if c.isMissing() && !c.isDone() && time.Since(c.missing.since) > limit {
			c.isAbandoned = true
			r.dropUnread(c)
			r.hasAbandoned = true
		}
	}
}

// reportAbandoned reports newly abandoned partitions, unless they will be part of the final error.
func (r *reading) reportAbandoned() {
	if r.hasAbandoned && (r.spec.Partial || r.spec.Follow) {
		r.tell(r.without())
	}
	r.hasAbandoned = false
}

// leaderless reports whether partitions are missing, and all of them for lack of a leader.
func (r *reading) leaderless() bool {
	hasOtherReason := func(c *cursor) bool { return c.isMissing() && c.missing.why != noLeader }
	return slices.ContainsFunc(r.cursors, (*cursor).isMissing) && !slices.ContainsFunc(r.cursors, hasOtherReason)
}

func (r *reading) hasLocated() bool {
	return slices.ContainsFunc(r.cursors, func(c *cursor) bool { return c.isLocated })
}

// isElectionOver reports whether a tail has waited long enough for its first leaders.
func (r *reading) isElectionOver() bool {
	if r.spec.isSample() { // a write without a leader is refused at once
		return r.hasLocated() || (r.leaderless() && time.Since(r.opened) > sampleWait)
	}
	return r.leaderless() && r.hasLocated() && time.Since(r.opened) > election
}

// beginWithoutMissing abandons the partitions without offsets. It fails if there are no others.
func (r *reading) beginWithoutMissing() error {
	for _, c := range r.cursors {
		c.isAbandoned = c.isAbandoned || !c.isLocated
		r.hasAbandoned = r.hasAbandoned || c.isAbandoned
	}
	switch {
	case r.hasLocated():
		r.reportAbandoned()
		return nil
	case r.leaderless(), slices.ContainsFunc(r.cursors, (*cursor).hasHiddenEnd):
		return errors.New(r.without())
	}
	return silence(r.spec.Topic)
}

// without lists the abandoned partitions in one sentence, however many there are. It returns "" if there are none.
func (r *reading) without() string {
	left := slices.DeleteFunc(slices.Clone(r.cursors), func(c *cursor) bool { return !c.isAbandoned })
	switch len(left) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("%s cannot be read: %s", left[0], left[0].missing.why)
	}
	return fmt.Sprintf("%d partitions cannot be read, such as %s: %s", len(left), left[0], left[0].missing.why)
}

// incomplete returns the error of a tail that has read everything except some partitions.
func (r *reading) incomplete() error {
	switch left := r.without(); {
	case r.spec.Partial:
	case left != "" && r.spec.several():
		return errors.New("records are missing: " + left)
	case left != "":
		return fmt.Errorf("records of %s are missing: %s", r.spec.Topic, left)
	case r.skippedRemote != nil:
		return fmt.Errorf("records are missing in %w", r.skippedRemote)
	default:
		return cmp.Or(r.uncertainEnd(), r.openTransaction())
	}
	return nil
}

// problem explains why records are missing, temporarily or permanently.
func (r *reading) problem() string {
	var first *cursor
	count := 0
	for _, c := range r.cursors {
		if c.isMissing() {
			first = cmp.Or(first, c)
			count++
		}
	}
	if first == nil {
		return cmp.Or(r.throttle.current(), r.gone, r.blind, r.counts.GuessedEnd)
	}

	text := fmt.Sprintf("partition %d: %s", first.partition, first.missing.why)
	if r.spec.several() {
		text = fmt.Sprintf("%s: %s", first, first.missing.why)
	}
	if count > 1 {
		text += fmt.Sprintf("; %d more cannot be read", count-1)
	}
	return text
}

// silence is the error for a topic whose leaders do not answer.
type silence string

func (s silence) Error() string {
	return fmt.Sprintf("tail %s: its leaders returned no offsets within %v", string(s), patience)
}

// Timeout marks the error as a timeout, as in package net.
func (silence) Timeout() bool { return true }
