package records

import (
	"errors"
	"fmt"
	"io"
	"maps"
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

const noLeader = "it has no leader"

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
func (r *reading) lose(p int32, why error) {
	r.refusals.report(why, r.tell)
	r.checksLeft[p] = maxFailedChecks
	since := time.Now()
	if before, lost := r.missing[p]; lost {
		since = before.since
	}
	r.missing[p] = absence{reason(why, r.leaders[p]), since}
	r.leaders[p] = unknown
}

// abandon gives up partitions that have been missing for too long.
func (r *reading) abandon() {
	some := false
	for p := range r.ends {
		if is, lost := r.missing[p]; lost && time.Since(is.since) > longestAbsence {
			r.left[p], some = is.why, true
			delete(r.ends, p)
		}
	}
	if some {
		r.leave()
	}
}

// leave reports the abandoned partitions, unless they will be part of the final error.
func (r *reading) leave() {
	if r.spec.Partial || r.spec.Follow {
		r.lost(r.without())
	}
}

// leaderless reports whether all abandoned partitions have no leader.
func (r *reading) leaderless() bool {
	for _, why := range r.left {
		if why != noLeader {
			return false
		}
	}
	return true
}

// without lists the abandoned partitions in one sentence, however many there are.
func (r *reading) without() string {
	left := slices.Sorted(maps.Keys(r.left))
	first := fmt.Sprintf("%s/%d", r.spec.Topic, left[0])
	if len(left) == 1 {
		return fmt.Sprintf("%s cannot be read: %s", first, r.left[left[0]])
	}
	return fmt.Sprintf("%d partitions cannot be read, such as %s: %s", len(left), first, r.left[left[0]])
}

// incomplete returns the error of a tail that has read everything except some partitions.
func (r *reading) incomplete() error {
	switch {
	case r.spec.Partial:
	case len(r.left) > 0:
		return fmt.Errorf("records of %s are missing: %s", r.spec.Topic, r.without())
	case r.skippedRemote != nil:
		return fmt.Errorf("records are missing in %w", r.skippedRemote)
	}
	return nil
}

// silence returns the error for a topic without any readable partition.
func (r *reading) silence() error {
	if len(r.left) > 0 && r.leaderless() {
		return errors.New(r.without())
	}
	return silence(r.spec.Topic)
}

// silence is the error for a topic whose leaders do not answer.
type silence string

func (s silence) Error() string {
	return fmt.Sprintf("tail %s: its leaders returned no offsets within %v", string(s), patience)
}

// Timeout marks the error as a timeout, as in package net.
func (silence) Timeout() bool { return true }
