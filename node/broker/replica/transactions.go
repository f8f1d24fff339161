package replica

import (
	"context"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
)

// markerTimeout limits how long WriteTxnMarkers waits until its markers are committed and processed. After that, the
// coordinator retries.
const markerTimeout = 5 * time.Second

// WriteTxnMarkers ends transactions in the partitions that this broker leads, and answers when the markers are
// committed. A repeated marker is written again, which has no effect. Versions 0 and 1.
func (r *Replicas) WriteTxnMarkers(ctx context.Context, req *kmsg.WriteTxnMarkersRequest) *kmsg.WriteTxnMarkersResponse {
	var parts []produced
	var markers []log.Marker // same indexes as parts
	now := time.Now()
	for _, m := range req.Markers {
		marker := log.Marker{ProducerID: m.ProducerID, ProducerEpoch: m.ProducerEpoch, Committed: m.Committed, CoordinatorEpoch: m.CoordinatorEpoch}
		for _, t := range m.Topics {
			for _, id := range t.Partitions {
				parts = append(parts, r.appendMarker(key{Topic: t.Topic, Partition: id}, marker, now))
				markers = append(markers, marker)
			}
		}
	}
	for i := range parts {
		if a := &parts[i]; a.p != nil && a.err == nil {
			a.p.announce(now)
		}
	}
	awaitAll(parts).wait(ctx, parts, now.Add(markerTimeout))
	ctx, cancel := context.WithDeadline(ctx, now.Add(markerTimeout)) // other requests wait on the same connection
	defer cancel()
	for i := range parts {
		if a := &parts[i]; a.err == nil && r.cfg.OnMarker != nil {
			a.err = r.cfg.OnMarker(ctx, a.p.Topic, a.p.Partition, markers[i].ProducerID, markers[i].Committed)
		}
	}
	return answerMarkers(req, parts)
}

func (r *Replicas) appendMarker(k key, m log.Marker, now time.Time) (out produced) {
	if out.p = r.lookup(k); out.p == nil {
		out.err = r.missing(k)
		return out
	}
	out.appended = out.p.append(log.Frame(log.EncodeMarker(m, now)), log.FromCoordinator, -1, noEpoch)
	return out
}

func answerMarkers(req *kmsg.WriteTxnMarkersRequest, parts []produced) *kmsg.WriteTxnMarkersResponse {
	resp := req.ResponseKind().(*kmsg.WriteTxnMarkersResponse)
	next := 0
	for _, m := range req.Markers {
		out := kmsg.NewWriteTxnMarkersResponseMarker()
		out.ProducerID = m.ProducerID
		for _, t := range m.Topics {
			topic := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
			topic.Topic = t.Topic
			for _, id := range t.Partitions {
				part := kmsg.NewWriteTxnMarkersResponseMarkerTopicPartition()
				part.Partition, part.ErrorCode = id, code(parts[next].err)
				next++
				topic.Partitions = append(topic.Partitions, part)
			}
			out.Topics = append(out.Topics, topic)
		}
		resp.Markers = append(resp.Markers, out)
	}
	return resp
}

// DescribeProducers lists the producers that a replica knows, with their open transactions. Followers know them, too.
// Version 0.
func (r *Replicas) DescribeProducers(_ context.Context, req *kmsg.DescribeProducersRequest) *kmsg.DescribeProducersResponse {
	resp := req.ResponseKind().(*kmsg.DescribeProducersResponse)
	for _, t := range req.Topics {
		topic := kmsg.NewDescribeProducersResponseTopic()
		topic.Topic = t.Topic
		for _, id := range t.Partitions {
			topic.Partitions = append(topic.Partitions, r.describeProducers(key{Topic: t.Topic, Partition: id}))
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

func (r *Replicas) describeProducers(k key) kmsg.DescribeProducersResponseTopicPartition {
	out := kmsg.NewDescribeProducersResponseTopicPartition()
	out.Partition = k.Partition
	p := r.lookup(k)
	if p == nil {
		out.ErrorCode = r.missing(k).Code
		return out
	}
	p.mu.Lock()
	failed := p.failed
	p.mu.Unlock()
	if failed != nil {
		out.ErrorCode = kerr.KafkaStorageError.Code
		return out
	}
	for _, s := range p.log.ActiveProducers() {
		a := kmsg.NewDescribeProducersResponseTopicPartitionActiveProducer()
		a.ProducerID, a.ProducerEpoch, a.LastSequence, a.LastTimestamp = s.ID, int32(s.Epoch), s.LastSequence, s.LastTimestamp
		a.CoordinatorEpoch, a.CurrentTxnStartOffset = s.CoordinatorEpoch, s.TxnFirstOffset
		out.ActiveProducers = append(out.ActiveProducers, a)
	}
	return out
}

// A Verification asks whether partitions are part of a producer's transaction (KIP-890).
type Verification struct {
	TransactionalID string
	ProducerID      int64
	ProducerEpoch   int16
	Partitions      []log.TopicPartition
	Add             bool // the partitions join the transaction now: the producer has not added them itself
}

// A Guard is a leader's knowledge of a producer at the time when it asked a transaction's coordinator. If a marker
// arrives before the batch, or another broker becomes leader, the verified transaction is over.
type Guard struct {
	term    int // term of the leader
	markers int // number of the producer's markers in this term
}

// guard returns nil if a producer has an open transaction in this partition.
//
// If the partition joins the transaction only with the request, the guard begins after the coordinator's answer: before
// that, the marker of the producer's last transaction can arrive. A marker that ends this one has a higher epoch, which
// refuses the batch.
func (p *partition) guard(producerID int64, epoch int16) *Guard {
	p.writer.Lock()
	defer p.writer.Unlock()
	if p.log.InTransaction(producerID, epoch) {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return &Guard{p.term, p.markers[producerID]}
}

// checkGuard returns nil while the verification under a guard is still valid. The caller holds writer.
func (p *partition) checkGuard(g Guard, term int, producerID int64, epoch int16) error {
	switch {
	case p.log.InTransaction(producerID, epoch):
		return nil
	case g.term != term:
		return notLeader // the guard belongs to another term
	case g.markers != p.markers[producerID]:
		return kerr.InvalidTxnState
	}
	return nil
}

// expireProducers removes producers that were silent for long. No verification takes that long.
func (p *partition) expireProducers(now time.Time) {
	p.writer.Lock()
	defer p.writer.Unlock()
	p.log.ExpireProducers(now)
	clear(p.delayed)
	if len(p.markers) == 0 {
		return
	}
	known := map[int64]bool{}
	for _, s := range p.log.ActiveProducers() {
		known[s.ID] = true
	}
	maps.DeleteFunc(p.markers, func(id int64, _ int) bool { return !known[id] })
}

// verify asks the coordinator about the transactions that a request would begin on this broker. It sets the errors and
// guards of their partitions.
func (r *Replicas) verify(ctx context.Context, req *kmsg.ProduceRequest, parts []produced) {
	if r.cfg.Verify == nil || req.TransactionID == nil {
		return
	}
	v := Verification{TransactionalID: *req.TransactionID, Add: req.Version >= 12}
	for i := range parts {
		a := &parts[i]
		if a.err != nil || len(a.records.Batches) == 0 || !a.records.Batches[0].Transactional() {
			continue
		}
		first := a.records.Batches[0]
		if a.verified = a.p.guard(first.ProducerID(), first.ProducerEpoch()); a.verified != nil {
			v.ProducerID, v.ProducerEpoch = first.ProducerID(), first.ProducerEpoch()
			v.Partitions = append(v.Partitions, a.p.key)
		}
	}
	if len(v.Partitions) == 0 {
		return
	}
	wrong := r.cfg.Verify(ctx, v)
	for i := range parts {
		a := &parts[i]
		switch {
		case a.verified == nil:
		case wrong[a.p.key] != nil:
			a.err = explain(wrong[a.p.key], req.Version)
		case v.Add:
			a.verified = a.p.guard(v.ProducerID, v.ProducerEpoch)
		}
		if a.verified != nil {
			a.err = a.p.keepOrder(a.records.Batches[0], v.Add, a.err)
		}
	}
}

// batchNumber is the place of a batch among those of its producer.
type batchNumber struct {
	epoch    int16
	sequence int32
}

// keepOrder returns the error for a batch whose verification has ended with err. The log accepts any sequence number from a new producer. If its first
// batch must be sent again, the next one would overtake it, and the repetition would fail for good. fromZero is true if each transaction begins at 0.
func (p *partition) keepOrder(b log.Batch, fromZero bool, err error) error {
	p.writer.Lock()
	defer p.writer.Unlock()
	id, at := b.ProducerID(), batchNumber{b.ProducerEpoch(), b.BaseSequence()}
	first, waits := p.delayed[id]
	overtakes := waits && at.epoch == first.epoch && at.sequence > first.sequence || fromZero && at.sequence != 0
	switch {
	case p.log.KnowsProducer(id):
	case err == nil && overtakes:
		return kerr.OutOfOrderSequenceNumber
	case err == nil:
		delete(p.delayed, id)
	case !overtakes && code(err) == kerr.NotEnoughReplicas.Code:
		if p.delayed == nil {
			p.delayed = map[int64]batchNumber{}
		}
		p.delayed[id] = at
	}
	return err
}

// Verify asks the coordinator about a transaction in one partition that this broker leads. The guard must be passed to
// the append; it is nil if none is needed.
func (r *Replicas) Verify(ctx context.Context, v Verification) (*Guard, error) {
	k := v.Partitions[0]
	p := r.lookup(k)
	if p == nil {
		return nil, r.missing(k)
	}
	verified := p.guard(v.ProducerID, v.ProducerEpoch)
	if verified == nil || r.cfg.Verify == nil {
		return nil, nil
	}
	err := r.cfg.Verify(ctx, v)[k]
	if err == nil && v.Add {
		verified = p.guard(v.ProducerID, v.ProducerEpoch)
	}
	return verified, err
}

// explain converts the coordinator's error for the producer. Temporary errors make it retry.
func explain(err error, version int16) error {
	switch code(err) {
	case kerr.TransactionAbortable.Code:
		if version < 11 {
			return kerr.InvalidTxnState
		}
		return kerr.TransactionAbortable
	case kerr.InvalidProducerIDMapping.Code:
		return kerr.InvalidTxnState
	case kerr.InvalidTxnState.Code, kerr.InvalidProducerEpoch.Code:
		return err
	case kerr.ProducerFenced.Code:
		return kerr.InvalidProducerEpoch
	}
	return kerr.NotEnoughReplicas
}
