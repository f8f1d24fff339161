package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
)

// Produce appends a producer's records and waits for its acks. Versions 0 to 11. For acks=0 it returns nil, unless
// something was not appended.
func (r *Replicas) Produce(ctx context.Context, req *kmsg.ProduceRequest) *kmsg.ProduceResponse {
	return r.Append(ctx, req)()
}

// Append is the first half of [Replicas.Produce]. It appends the records, and returns a function that waits for the
// acks and creates the answer. A connection may append its next request before the previous one is acknowledged. The
// order of the records is that of the calls to Append.
func (r *Replicas) Append(ctx context.Context, req *kmsg.ProduceRequest) (answer func() *kmsg.ProduceResponse) {
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	deadline := time.Now().Add(time.Duration(req.TimeoutMillis) * time.Millisecond)
	parts := r.partsOf(req)
	r.verify(ctx, req, parts)
	for i := range parts {
		if a := &parts[i]; a.err == nil {
			a.appended = a.p.appendGuarded(a.records, log.FromClient, req.Acks, noEpoch, a.verified)
			a.p.traffic.produced(len(a.records.Raw), &a.appended)
		}
	}
	now := time.Now()
	for i := range parts {
		if a := &parts[i]; a.p != nil && a.err == nil {
			a.p.announce(now)
		}
	}
	if req.Acks == 0 && !slices.ContainsFunc(parts, func(a produced) bool { return a.err != nil }) {
		return func() *kmsg.ProduceResponse { return nil }
	}
	var acks *acksWait
	if req.Acks == -1 {
		acks = awaitAll(parts)
	}
	return func() *kmsg.ProduceResponse {
		if acks != nil {
			acks.wait(ctx, parts, deadline)
		}
		fillProduce(resp, req, parts)
		return resp
	}
}

// produced is one partition of a produce request, in the request's order.
type produced struct {
	p        *partition // nil if it is not on this broker
	records  log.Framed
	verified *Guard // nil if no transaction was verified
	appended
	ack ack
}

// partsOf splits a request into its partitions. Those that cannot be appended have an error.
func (r *Replicas) partsOf(req *kmsg.ProduceRequest) []produced {
	count := 0
	for i := range req.Topics {
		count += len(req.Topics[i].Partitions)
	}
	parts, next, transactional := make([]produced, count), 0, false
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			a := &parts[next]
			next++
			a.records = log.Frame(t.Partitions[j].Records)
			transactional = transactional || slices.ContainsFunc(a.records.Batches, log.Batch.Transactional)
			if a.err = acceptable(req, a.records); a.err == nil {
				k := key{Topic: t.Topic, Partition: t.Partitions[j].Partition}
				if a.p = r.lookup(k); a.p == nil {
					a.err = r.missing(k)
				}
			}
		}
	}
	if transactional && req.TransactionID == nil { // without an id, no coordinator can confirm that the transaction is open
		for i := range parts {
			parts[i].err = kerr.TransactionalIDAuthorizationFailed
		}
	}
	return parts
}

// acceptable checks the rules of a request's version for the records of a partition. Invalid records are reported by the
// log.
func acceptable(req *kmsg.ProduceRequest, records log.Framed) error {
	pieces := len(records.Batches)
	if records.Err != nil {
		pieces++
	}
	switch {
	case req.Acks < -1 || req.Acks > 1:
		return kerr.InvalidRequiredAcks
	case req.Version >= 3 && errors.Is(records.Err, log.ErrUnsupportedMagic):
		return fmt.Errorf("%w: since version 3 of produce requests records have message format 2", log.ErrInvalidRecord)
	case req.Version >= 3 && pieces != 1:
		return fmt.Errorf("%w: a produce request has exactly one batch for each partition", log.ErrInvalidRecord)
	case req.Version < 7 && slices.ContainsFunc(records.Batches, log.Batch.Zstd):
		return kerr.UnsupportedCompressionType
	}
	return nil
}

// awaitAll registers an ack with each partition that accepted records.
func awaitAll(parts []produced) *acksWait {
	w := &acksWait{done: make(chan struct{})}
	w.left.Store(1) // prevents completion until all acks are registered
	for i := range parts {
		a := &parts[i]
		if a.p == nil || a.err != nil {
			continue
		}
		w.left.Add(1)
		a.ack = ack{p: a.p, need: a.Last + 1, all: w}
		a.p.await(&a.ack, a.term)
	}
	if w.left.Add(-1) == 0 {
		close(w.done)
	}
	return w
}

// wait blocks until every ack is settled, or settles the remaining ones at the deadline.
func (w *acksWait) wait(ctx context.Context, parts []produced, deadline time.Time) {
	select { // usually it is already complete and needs no timer
	case <-w.done:
	default:
		late, stop := timer(time.Until(deadline))
		defer stop()
		err := kerr.RequestTimedOut
		select {
		case <-w.done:
		case <-late:
		case <-ctx.Done():
		}
		for i := range parts {
			if a := &parts[i].ack; a.p != nil {
				a.giveUp(err)
			}
		}
	}
	for i := range parts {
		if a := &parts[i]; a.ack.p != nil && a.ack.err != nil {
			a.err = a.ack.err
		}
	}
}

func fillProduce(resp *kmsg.ProduceResponse, req *kmsg.ProduceRequest, parts []produced) {
	next := 0
	resp.Topics = make([]kmsg.ProduceResponseTopic, len(req.Topics))
	for i := range req.Topics {
		t := &resp.Topics[i]
		t.Default()
		t.Topic = req.Topics[i].Topic
		t.Partitions = make([]kmsg.ProduceResponseTopicPartition, len(req.Topics[i].Partitions))
		for j := range t.Partitions {
			part, a := &t.Partitions[j], &parts[next]
			next++
			part.Default()
			part.Partition = req.Topics[i].Partitions[j].Partition
			part.BaseOffset, part.LogAppendTime, part.LogStartOffset = -1, -1, -1
			if a.err != nil {
				part.ErrorCode = code(a.err)
				part.ErrorMessage, part.ErrorRecords = explained(a.err)
				part.CurrentLeader.LeaderID, part.CurrentLeader.LeaderEpoch = currentLeader(a.p, part.ErrorCode)
				continue
			}
			part.BaseOffset, part.LogAppendTime, part.LogStartOffset = a.First, a.AppendTime, a.LogStart
		}
	}
}

// explained returns the details of refused records for the producer (KIP-467), since version 8.
func explained(err error) (message *string, wrong []kmsg.ProduceResponseTopicPartitionErrorRecord) {
	switch code(err) {
	case kerr.InvalidRecord.Code, kerr.InvalidTimestamp.Code, kerr.MessageTooLarge.Code, kerr.RecordListTooLarge.Code, kerr.UnsupportedCompressionType.Code:
		text := err.Error()
		message = &text
	}
	if refused, ok := errors.AsType[*log.RecordErrors](err); ok {
		for _, r := range refused.Records {
			wrong = append(wrong, kmsg.ProduceResponseTopicPartitionErrorRecord{RelativeOffset: r.Index, ErrorMessage: &r.Why})
		}
	}
	return message, wrong
}

// currentLeader returns the leader for a client that asked the wrong broker (KIP-951), or -1 if it is unknown.
func currentLeader(p *partition, code int16) (id, epoch int32) {
	if p == nil || code != notLeader.Code && code != kerr.FencedLeaderEpoch.Code {
		return -1, -1
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.leader, p.leaderEpoch
}

// AppendInternal appends a coordinator's batch to a partition that this broker leads in leaderEpoch, and waits until it
// is committed. verified is the guard for a batch in a transaction. at is the offset of its first record.
func (r *Replicas) AppendInternal(ctx context.Context, topic string, partition, leaderEpoch int32, batch []byte, verified *Guard) (at int64, err error) {
	k := key{Topic: topic, Partition: partition}
	p := r.lookup(k)
	if p == nil {
		return -1, r.missing(k)
	}
	parts := []produced{{p: p, appended: p.appendGuarded(log.Frame(batch), log.FromCoordinator, -1, leaderEpoch, verified)}}
	if parts[0].err != nil {
		return -1, protocolError(parts[0].err)
	}
	p.announce(time.Now())
	deadline, ok := ctx.Deadline()
	if !ok {
		deadline = time.Now().Add(internalTimeout)
	}
	awaitAll(parts).wait(ctx, parts, deadline)
	return parts[0].First, protocolError(parts[0].err)
}

// internalTimeout is offsets.commit.timeout.ms. It applies if the caller's context has no deadline.
const internalTimeout = 5 * time.Second
