package txn

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/kafka/refusal"
)

// InitProducerID (key 22, versions 0-5) gives a producer its id and epoch. It fences earlier producers with the same
// transactional id. If one has an open transaction, that is aborted first, and until then the answer is
// CONCURRENT_TRANSACTIONS.
func (c *Coordinator) InitProducerID(ctx context.Context, req *kmsg.InitProducerIDRequest) *kmsg.InitProducerIDResponse {
	resp := req.ResponseKind().(*kmsg.InitProducerIDResponse)
	given := nobody
	if req.Version >= 3 {
		given = producer{req.ProducerID, req.ProducerEpoch}
	}
	p, err := nobody, error(nil)
	switch {
	case (given.id == nobody.id) != (given.epoch == nobody.epoch):
		err = kerr.InvalidRequest
	case req.TransactionalID == nil:
		p.epoch = 0
		p.id, err = c.take(ctx)
	default:
		p, err = c.initiate(ctx, *req.TransactionalID, given, time.Duration(req.TransactionTimeoutMillis)*time.Millisecond)
	}
	if err != nil {
		p = nobody
	}
	resp.ProducerID, resp.ProducerEpoch, resp.ErrorCode = p.id, p.epoch, refusal.Code(fenced(err, req.Version >= 4))
	return resp
}

// fenced replaces PRODUCER_FENCED by the older error for clients that do not know it.
func fenced(err error, known bool) error {
	if !known && errors.Is(err, kerr.ProducerFenced) {
		return kerr.InvalidProducerEpoch
	}
	return err
}

// take returns a new producer id.
func (c *Coordinator) take(ctx context.Context) (int64, error) {
	id, err := c.cfg.ProducerID(ctx)
	if err != nil {
		c.cfg.Log.Error("cannot get a producer id", "err", err)
		return -1, kerr.CoordinatorNotAvailable
	}
	return id, nil
}

func (c *Coordinator) initiate(ctx context.Context, id string, given producer, timeout time.Duration) (producer, error) {
	if id == "" {
		return nobody, kerr.InvalidRequest
	}
	if timeout <= 0 || timeout > c.cfg.Settings.MaxTimeout {
		return nobody, kerr.InvalidTransactionTimeout
	}
	t, err := c.open(id)
	if err != nil {
		return nobody, err
	}
	t.turn.Lock()
	defer t.turn.Unlock()
	m := t.now()
	if m.id < 0 {
		if m.id, err = c.take(ctx); err != nil {
			return nobody, err
		}
	}
	next, what, err := m.initiate(given, timeout, time.Now())
	switch {
	case err != nil:
		return nobody, err
	case what == repeated:
		return m.producer, nil
	case what == fence:
		if err := c.decide(t, m.abort(time.Now(), c.cfg.BumpsEpochs())); err != nil {
			return nobody, err
		}
		return nobody, kerr.ConcurrentTransactions
	case what == rotate:
		if next.id, err = c.take(ctx); err != nil {
			return nobody, err
		}
	}
	return next.producer, c.store(t, next)
}

// EndTxn (key 26, versions 0-5) decides a transaction. It answers when the decision is in the log; the markers follow.
// Since version 5, the producer gets the identity for its next transaction.
func (c *Coordinator) EndTxn(ctx context.Context, req *kmsg.EndTxnRequest) *kmsg.EndTxnResponse {
	resp := req.ResponseKind().(*kmsg.EndTxnResponse)
	p, err := c.endTransaction(ctx, req.TransactionalID, producer{req.ProducerID, req.ProducerEpoch}, req.Commit, req.Version >= 5)
	if err == nil && req.Version >= 5 {
		resp.ProducerID, resp.ProducerEpoch = p.id, p.epoch
	}
	resp.ErrorCode = refusal.Code(fenced(err, req.Version >= 2))
	return resp
}

func (c *Coordinator) endTransaction(ctx context.Context, id string, p producer, commit, bump bool) (producer, error) {
	t, err := c.known(id)
	if err != nil {
		return nobody, err
	}
	t.turn.Lock()
	defer t.turn.Unlock()
	end := metadata.end
	if bump {
		end = metadata.endBumped
	}
	next, changed, err := end(t.now(), p, commit, time.Now())
	if err != nil || !changed {
		return next.client(), err
	}
	if bump && next.epoch == math.MaxInt16 {
		if next.successor, err = c.take(ctx); err != nil {
			return nobody, err
		}
	}
	return next.client(), c.decide(t, next)
}

// decide stores the outcome of a transaction and starts to write its markers. The caller holds turn.
func (c *Coordinator) decide(t *transaction, next metadata) error {
	if err := c.store(t, next); err != nil {
		return err
	}
	c.led.Spawn(func() { c.finish(t) })
	return nil
}

// AddOffsetsToTxn (key 25, versions 0-4) adds a group's offsets to a transaction.
func (c *Coordinator) AddOffsetsToTxn(_ context.Context, req *kmsg.AddOffsetsToTxnRequest) *kmsg.AddOffsetsToTxnResponse {
	resp := req.ResponseKind().(*kmsg.AddOffsetsToTxnResponse)
	at, ok := c.cfg.GroupPartition(req.Group)
	err := error(kerr.CoordinatorNotAvailable)
	if ok {
		err = c.add(req.TransactionalID, producer{req.ProducerID, req.ProducerEpoch}, []place{{internaltopic.Offsets, at}})
	}
	resp.ErrorCode = refusal.Code(fenced(err, req.Version >= 2))
	return resp
}

func (c *Coordinator) add(id string, p producer, places []place) error {
	t, err := c.known(id)
	if err != nil {
		return err
	}
	t.turn.Lock()
	defer t.turn.Unlock()
	next, changed, err := t.now().add(p, places, time.Now())
	if err != nil || !changed {
		return err
	}
	return c.store(t, next)
}
