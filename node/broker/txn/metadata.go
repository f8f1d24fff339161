package txn

import (
	"maps"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A state of a transactional id, numbered as in its records:
//
//	Empty, Complete* -> Ongoing            partitions are added
//	Ongoing -> PrepareCommit, PrepareAbort the outcome is decided
//	Prepare* -> Complete*                  every partition has its marker
//	Complete* -> Empty                     a producer begins with the id
type state = kmsg.TransactionState

const (
	empty          state = 0
	ongoing        state = 1
	prepareCommit  state = 2
	prepareAbort   state = 3
	completeCommit state = 4
	completeAbort  state = 5
)

// names maps states to their names in ListTransactions and DescribeTransactions.
var names = map[state]string{
	empty: "Empty", ongoing: "Ongoing", prepareCommit: "PrepareCommit", prepareAbort: "PrepareAbort",
	completeCommit: "CompleteCommit", completeAbort: "CompleteAbort", 6: "Dead", 7: "PrepareEpochFence",
}

// A place is a partition of a topic.
type place struct {
	topic     string
	partition int32
}

// A producer is one instance of a producer: its id, and the epoch that fences earlier instances.
type producer struct {
	id    int64
	epoch int16
}

var nobody = producer{-1, -1}

// metadata is the state of a transactional id. It is a value: its methods return the next state, and partitions is
// never modified in place.
type metadata struct {
	producer
	last       producer // the producer before the latest epoch bump, in case the client missed the answer
	timeout    time.Duration
	state      state
	successor  int64              // the ID that replaces the producer's after this transaction; 0: it keeps its own
	partitions map[place]struct{} // of the transaction
	started    time.Time          // zero: never
	updated    time.Time
}

func (p producer) exhausted() bool { return p.epoch >= math.MaxInt16-1 }

func (m metadata) preparing() bool { return m.state == prepareCommit || m.state == prepareAbort }

// An initiation is the result of InitProducerId.
type initiation int8

const (
	begin    initiation = iota // store the new state, then answer
	repeated                   // answer with the current producer
	fence                      // first abort the transaction of the previous instance
	rotate                     // like begin, but the producer needs a new id
)

// initiate handles a producer that begins. given is the identity that it claims (KIP-360), or nobody.
func (m metadata) initiate(given producer, timeout time.Duration, now time.Time) (next metadata, what initiation, err error) {
	if given != nobody && m.epoch >= 0 && given.id != m.id && (given.id != m.last.id || !given.exhausted()) {
		return m, 0, kerr.ProducerFenced
	}
	if m.preparing() {
		return m, 0, kerr.ConcurrentTransactions
	}
	if given != nobody && m.epoch >= 0 && given.epoch != m.epoch {
		if given.epoch != m.last.epoch {
			return m, 0, kerr.ProducerFenced
		}
		if m.state == empty {
			return m, repeated, nil
		}
		if m.state != ongoing && !m.exhausted() { // the end of its transaction has raised the epoch, and a repetition must get the same
			return metadata{producer: m.producer, last: m.last, timeout: timeout, state: empty, updated: now}, begin, nil
		}
	}
	if m.state == ongoing {
		return m, fence, nil
	}
	next = metadata{
		producer: producer{m.id, m.epoch + 1}, last: nobody, timeout: timeout, state: empty,
		started: time.Time{}, updated: now,
	}
	if given != nobody {
		next.last = m.producer
	}
	if m.exhausted() {
		next.producer, next.last = producer{-1, 0}, m.producer
		return next, rotate, nil
	}
	return next, begin, nil
}

// check returns an error unless p is the current instance of the producer.
func (m metadata) check(p producer) error {
	switch {
	case p.id != m.id:
		return kerr.InvalidProducerIDMapping
	case p.epoch != m.epoch:
		return kerr.ProducerFenced
	}
	return nil
}

// add adds partitions to the transaction, and begins one if necessary.
func (m metadata) add(p producer, places []place, now time.Time) (next metadata, changed bool, err error) {
	if err := m.check(p); err != nil {
		return m, false, err
	}
	if m.preparing() {
		return m, false, kerr.ConcurrentTransactions
	}
	next = m
	if m.state == ongoing {
		next.partitions = maps.Clone(m.partitions)
	} else {
		next.state, next.started, next.partitions = ongoing, now, map[place]struct{}{}
	}
	for _, at := range places {
		next.partitions[at] = struct{}{}
	}
	if m.state == ongoing && len(next.partitions) == len(m.partitions) {
		return m, false, nil
	}
	next.updated = now
	return next, true, nil
}

// end decides the transaction. If a producer repeats its request after the decision, it gets the same answer.
func (m metadata) end(p producer, commit bool, now time.Time) (next metadata, changed bool, err error) {
	if err := m.check(p); err != nil {
		return m, false, err
	}
	switch m.state {
	case ongoing:
		next = m
		next.state, next.updated = prepareAbort, now
		if commit {
			next.state = prepareCommit
		}
		return next, true, nil
	case prepareCommit, prepareAbort:
		if commit == (m.state == prepareCommit) {
			return m, false, kerr.ConcurrentTransactions
		}
	case completeCommit, completeAbort:
		if commit == (m.state == completeCommit) {
			return m, false, nil
		}
	}
	return m, false, kerr.InvalidTxnState
}

// endBumped is like end, for producers that get a higher epoch with each transaction (KIP-890). Old markers and batches
// can then not reach the next transaction. An abort is possible without partitions, because the producer cannot know
// whether any was added. If the result is exhausted, the caller sets successor.
func (m metadata) endBumped(p producer, commit bool, now time.Time) (next metadata, changed bool, err error) {
	repeated := p.id == m.id && p.epoch == m.epoch-1 || p == m.last && p.exhausted()
	same := commit == (m.state == prepareCommit || m.state == completeCommit)
	decided := m.state != ongoing && m.state != empty
	switch {
	case decided && repeated && !same:
		return m, false, kerr.InvalidTxnState
	case decided && repeated && m.preparing():
		return m, false, kerr.ConcurrentTransactions
	case decided && repeated:
		return m, false, nil
	case p.id != m.id:
		return m, false, kerr.InvalidProducerIDMapping
	case p.epoch != m.epoch || m.preparing():
		return m, false, kerr.ProducerFenced
	case commit && m.state != ongoing:
		return m, false, kerr.InvalidTxnState
	}
	next = m
	next.state, next.updated, next.last = prepareAbort, now, m.producer
	if commit {
		next.state = prepareCommit
	}
	next.epoch++
	return next, true, nil
}

// client returns the identity for the producer's next transaction.
func (m metadata) client() producer {
	if m.successor > 0 {
		return producer{m.successor, 0}
	}
	return m.producer
}

// overdue reports whether the transaction exceeds its producer's timeout.
func (m metadata) overdue(now time.Time) bool {
	return m.state == ongoing && now.After(m.started.Add(m.timeout))
}

// abort aborts the transaction and fences its producer with a higher epoch. With bumpsEpochs, that producer may still ask for the new
// epoch (KIP-360), until another instance has begun. Apache's rule is in TransactionMetadata.prepareAbortOrCommit.
func (m metadata) abort(now time.Time, bumpsEpochs bool) metadata {
	next := m
	next.state, next.updated, next.last = prepareAbort, now, nobody
	if bumpsEpochs {
		next.last = m.producer
	}
	if next.epoch < math.MaxInt16 {
		next.epoch++
	}
	return next
}

// complete returns the state after every partition has received its marker.
func (m metadata) complete(now time.Time) metadata {
	next := m
	next.state, next.partitions, next.updated = completeCommit, nil, now
	if m.state == prepareAbort {
		next.state = completeAbort
	}
	next.producer, next.successor = m.client(), 0
	return next
}

// expired reports whether the id has not been used for the given time.
func (m metadata) expired(now time.Time, after time.Duration) bool {
	return !m.preparing() && m.state != ongoing && now.Sub(m.updated) >= after
}
