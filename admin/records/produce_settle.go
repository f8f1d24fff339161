package records

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	pin "kdrill/admin/security/identity"
	"kdrill/internal/shell"
)

// deliver sends batches to the leader of their partitions and processes its answer.
func (p *Producer) deliver(ctx context.Context, leader int32, parcels []parcel) {
	response, err := p.request(ctx, leader, parcels)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests[leader]--
	if p.writing[leader] == &parcels[0] {
		delete(p.writing, leader)
	}
	if err == nil {
		p.heard[leader] = time.Now()
	}
	for _, c := range parcels {
		c.batch.stop = nil
		c.batch.answer = outcome(c, response, err, p.spec.Acks == AcksNone)
		p.settle(c.lane)
	}
	p.dispatch()
}

// result is a leader's answer for a batch.
type result struct {
	offset int64
	err    error
}

// written reports whether the batch is in the log, possibly from an earlier attempt.
func (r *result) written() bool {
	return r != nil && (r.err == nil || errors.Is(r.err, kerr.DuplicateSequenceNumber))
}

// unknown reports whether the batch may be in the log.
func (r *result) unknown() bool {
	if pin.Mismatch(r.err) != nil { // the request was not sent
		return false
	}
	_, answered := errors.AsType[*kerr.Error](r.err)
	return !answered || errors.Is(r.err, kerr.RequestTimedOut) || errors.Is(r.err, kerr.NotEnoughReplicasAfterAppend)
}

func outcome(c parcel, response *kmsg.ProduceResponse, err error, silent bool) *result {
	if err != nil || silent {
		return &result{-1, err}
	}
	for _, t := range response.Topics {
		if t.Topic != c.lane.topic.name && (t.Topic != "" || t.TopicID != c.topic) {
			continue
		}
		for _, p := range t.Partitions {
			if p.Partition != c.lane.partition {
				continue
			}
			err := kerr.ErrorForCode(p.ErrorCode)
			if errors.Is(err, kerr.InvalidRecord) && p.ErrorMessage != nil {
				err = fmt.Errorf("%w: %s", err, *p.ErrorMessage)
			}
			return &result{p.BaseOffset, err}
		}
	}
	return &result{-1, errors.New("the leader did not answer for all partitions")}
}

// settle processes the answers for the batches of a partition. After a failure, it waits until all are answered. Then
// the failed ones are sent again in the same order, with the same sequence numbers.
func (p *Producer) settle(l *lane) {
	for l.underWay > 0 && l.waiting[0].answer.written() {
		p.written(l, 1)
	}
	sent := l.waiting[:l.underWay]
	if slices.ContainsFunc(sent, func(b *outgoing) bool { return b.answer != nil }) {
		l.halted = true
	}
	if slices.ContainsFunc(sent, func(b *outgoing) bool { return b.answer == nil }) {
		return
	}
	for i, b := range slices.Backward(sent) {
		if b.answer.written() { // leaders write in order, so all earlier ones are written
			p.written(l, i+1)
			break
		}
	}
	sent = l.waiting[:l.underWay]
	l.underWay, l.halted = 0, false
	if len(sent) == 0 {
		return
	}
	err := sent[0].answer.err
	for _, b := range sent {
		b.doubtful = b.doubtful || b.answer.unknown()
		b.answer = nil
	}
	l.confirmed = time.Time{}
	p.recover(l, err)
}

// recover retries the first batch of a partition, which was not written, or gives it up.
func (p *Producer) recover(l *lane, err error) {
	switch {
	case p.ctx.Err() != nil: // Close gives up all batches
		l.problem = err
	case errors.Is(err, kerr.OutOfOrderSequenceNumber) && l.doubtful() > 1:
		l.underWay, l.halted = l.doubtful(), true
		ctx, stop := context.WithCancel(p.ctx)
		l.waiting[0].stop = stop
		leader := l.leader
		p.underWay.Go(func() {
			defer stop()
			p.probe(ctx, leader, l)
		})
	case errors.Is(err, kerr.OutOfOrderSequenceNumber), errors.Is(err, kerr.UnknownProducerID), errors.Is(err, kerr.InvalidProducerEpoch):
		l.forget() // the leader does not know the producer, for example after an unclean election
		l.again = time.Now().Add(betweenAsks)
	case p.spec.FailsFast && errors.Is(err, kerr.NotEnoughReplicas):
		p.refuse(l, kerr.NotEnoughReplicas)
	case pin.Mismatch(err) != nil && (l.topic.acked == 0 || p.lostBrokers): // otherwise, the leader may only have moved
		p.giveUp(l, pin.Mismatch(err))
		l.problem = nil
		p.hasMismatch.Store(true)
	case retriable(err):
		l.again, l.problem = time.Now().Add(betweenAsks), err
		p.refresh()
	case errors.Is(err, kerr.MessageTooLarge) && p.halve(l):
	default:
		p.giveUp(l, p.explain(l, l.waiting[0], err))
		l.problem = nil
	}
}

// probe finds out which batches the leader has written, after it refused the first one as out of order. After a restart,
// it only recognizes the last batch that it wrote, so probe begins with the last one. The leader knows the producer, and
// therefore writes none of them out of order.
func (p *Producer) probe(ctx context.Context, leader int32, l *lane) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := l.underWay - 1; i > 0; i-- {
		c := parcel{l, l.waiting[i], l.topic.id, l.producer, l.sequenceOf(i)}
		p.mu.Unlock()
		response, err := p.request(ctx, leader, []parcel{c})
		p.mu.Lock()
		r := outcome(c, response, err, false)
		if r.written() {
			c.batch.answer = r
			p.written(l, i+1)
			break
		}
		if !errors.Is(r.err, kerr.OutOfOrderSequenceNumber) {
			l.problem = r.err
			break
		}
		if i == 1 {
			l.forget()
		}
	}
	l.underWay, l.halted = 0, false
	l.again = time.Now().Add(betweenAsks)
	p.dispatch()
}

// written acknowledges the first n batches of a partition.
func (p *Producer) written(l *lane, n int) {
	for range n {
		b, offset := l.waiting[0], int64(-1)
		if b.answer.written() && b.answer.offset >= 0 {
			offset = b.answer.offset + int64(b.records) - 1
		}
		l.sequence = l.sequenceOf(1)
		l.underWay--
		now := time.Now()
		l.confirmed, l.problem = now, nil
		p.acknowledge(l.topic, b.records, b.bytes, Written{l.partition, offset}, // the first and the last record stand for all
			latency{now.Sub(b.began), b.records - b.records/2}, latency{now.Sub(b.ended), b.records / 2})
		p.remove(l)
	}
}

// sequenceOf returns the sequence number of the first record of a waiting batch.
func (l *lane) sequenceOf(i int) int32 {
	n := l.sequence
	for _, b := range l.waiting[:i] {
		n = (n + b.records) & math.MaxInt32
	}
	return n
}

// doubtful returns the number of batches that may be in the log: all up to the last doubtful one.
func (l *lane) doubtful() (n int) {
	for i, b := range l.waiting {
		if b.doubtful {
			n = i + 1
		}
	}
	return n
}

// forget discards the identity, so that the next batch begins with a new one.
func (l *lane) forget() {
	l.producer, l.sequence, l.confirmed = nobody, 0, time.Time{}
	for _, b := range l.waiting {
		b.doubtful = false
	}
}

// giveUp fails the first batch of a partition. If that may be in the log, the following doubtful batches fail as well,
// because another attempt with a new identity could write them twice.
func (p *Producer) giveUp(l *lane, err error) {
	n := 1
	if l.waiting[0].doubtful {
		n = l.doubtful()
		l.forget()
	}
	for range n {
		p.failedFrom.lowerAll(l.waiting[0].origins)
		p.fail(int64(l.waiting[0].records), err)
		p.remove(l)
	}
}

// remove removes the first batch of a partition.
func (p *Producer) remove(l *lane) {
	b := l.waiting[0]
	p.held -= b.held
	if cap(b.data) <= 2*usualBatch && len(p.spare) < mostBuffered/usualBatch {
		p.spare = append(p.spare, b.data)
	}
	l.waiting = slices.Delete(l.waiting, 0, 1)
	p.moved.Broadcast()
}

// halve splits the first batch of a partition. It is needed if the topic's limit is unknown or was lowered. It returns
// false for a single record.
func (p *Producer) halve(l *lane) bool {
	parts := l.waiting[0].split()
	if parts == nil {
		return false
	}
	p.remove(l)
	for _, part := range parts {
		p.held += part.held
	}
	l.waiting = slices.Insert(l.waiting, 0, parts...)
	return true
}

// explain returns the error for a refused batch.
func (p *Producer) explain(l *lane, b *outgoing, err error) error {
	switch {
	case p.spec.Idempotent && errors.Is(err, kerr.ClusterAuthorizationFailed): // the user may not write to any topic
		return kerr.TopicAuthorizationFailed
	case errors.Is(err, kerr.MessageTooLarge):
		return tooLarge(l.topic, len(b.data))
	case errors.Is(err, kerr.InvalidTimestamp):
		return fmt.Errorf("%s rejects records whose time is so far from now. To accept them, use %s (or message.timestamp.before.max.ms)", l.topic.name, raise(l.topic, "message.timestamp.after.max.ms", math.MaxInt64))
	}
	return err
}

func tooLarge(t *target, size int) error {
	if t.most > 0 {
		return fmt.Errorf("a record has %d bytes, and %s takes %d: %s", size, t.name, t.most, raise(t, "max.message.bytes", size))
	}
	return fmt.Errorf("a record has %d bytes, more than %s takes: raise its max.message.bytes", size, t.name)
}

// raise returns the command that raises a limit of a topic.
func raise(t *target, limit string, to int) shell.Line {
	return shell.Command("kdrill topic alter", t.name).With("--config", limit+"="+strconv.Itoa(to))
}
