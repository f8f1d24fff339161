package records

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
)

// batched is the first version of produce requests with batches.
const batched = 3

// takesMessages reports whether a broker is older than Kafka 0.11. Such brokers accept messages, not batches.
func (p *Producer) takesMessages(ctx context.Context, broker int32) bool {
	ctx, stop := security.WithTimeout(ctx, answerWithin)
	defer stop()
	request := kmsg.NewPtrApiVersionsRequest()
	if software := p.client.OptValues(kgo.SoftwareNameAndVersion); len(software) == 2 { // brokers refuse a request without them
		request.ClientSoftwareName, _ = software[0].(string)
		request.ClientSoftwareVersion, _ = software[1].(string)
	}
	versions, err := request.RequestWith(ctx, p.client.Broker(int(broker)))
	return err == nil && slices.ContainsFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(kmsg.Produce) && k.MaxVersion < batched
	})
}

// sendMessage sends a record as a message, with the client's own producer. p.mu is held, but not while the buffer is full.
func (p *Producer) sendMessage(ctx context.Context, t *target, r *Record) error {
	l, err := p.choose(ctx, t, r)
	if err != nil {
		return err
	}
	if r.Key == nil { // the client fills its batches itself
		t.turn()
	}
	if len(r.Headers) > 0 {
		return fmt.Errorf("a record has headers, which the brokers of %s cannot store: they are older than Kafka 0.11. Remove the headers, for example with jq 'del(.headers)'", t.name)
	}
	k := &kgo.Record{Topic: t.name, Partition: l.partition, Key: bytes.Clone(r.Key), Value: bytes.Clone(r.Value)}
	if r.Dated() {
		if k.Timestamp = r.Time; !time.Unix(0, r.Time.UnixNano()).Equal(r.Time) {
			return fmt.Errorf("a record has the time %s: for brokers before Kafka 0.11, times must be between 1678 and 2262", TimeText(r.Time))
		}
	}
	p.mu.Unlock()
	defer p.mu.Lock()
	sending, stop := context.WithTimeout(context.WithoutCancel(ctx), p.spec.timeout())
	defer context.AfterFunc(ctx, stop)()
	began := time.Now()
	p.client.Produce(sending, k, func(k *kgo.Record, err error) {
		stop()
		p.mu.Lock()
		defer p.mu.Unlock()
		size := len(k.Key) + len(k.Value)
		switch {
		case errors.Is(err, context.DeadlineExceeded):
			err = p.late(nil)
		case errors.Is(err, kerr.MessageTooLarge):
			err = tooLarge(t, size)
		}
		if err != nil {
			p.fail(1, err)
			return
		}
		p.acknowledge(t, 1, int64(size), Written{k.Partition, k.Offset}, latency{time.Since(began), 1})
		p.moved.Broadcast()
	})
	return nil
}
