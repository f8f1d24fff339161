package records

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	linger       = 5 * time.Millisecond // wait for more records
	perPartition = 5                    // batches in flight; a leader recognizes duplicates of this many
	perBroker    = 5                    // requests in flight
	perRequest   = 1 << 20              // bytes, or a single batch; small enough for a slow link
	mostBuffered = 64 << 20             // bytes of unacknowledged records
	freshLeaders = 5 * time.Minute      // age after which leaders are read again
	overdue      = 2 * time.Second      // time without an answer, after which leaders are read again
)

// parcel is a batch in a request.
type parcel struct {
	lane     *lane
	batch    *outgoing
	topic    [16]byte
	producer identity
	sequence int32 // of the first record
}

// dispatch sends all batches that are due, and schedules the next call. p.mu is held.
func (p *Producer) dispatch() {
	if p.ctx.Err() != nil {
		return
	}
	now := time.Now()
	p.wakes = time.Time{}
	wake := now.Add(time.Hour)
	ready := map[int32][]parcel{}
	size := map[int32]int{}
	var served []*lane
	p.active = slices.DeleteFunc(p.active, func(l *lane) bool {
		b, at := p.next(l, now)
		if b == nil {
			if at.Before(wake) {
				wake = at
			}
			l.active = len(l.waiting) > 0 || l.open != nil
			return !l.active
		}
		more := len(b.data)
		if p.writing[l.leader] != nil || p.requests[l.leader] >= perBroker || size[l.leader] > 0 && size[l.leader]+more > perRequest {
			return false
		}
		size[l.leader] += more
		ready[l.leader] = append(ready[l.leader], parcel{l, b, l.topic.id, l.producer, l.sequenceOf(l.underWay)})
		l.underWay++
		if now.Sub(l.topic.learned) > freshLeaders {
			p.refresh()
		}
		served = append(served, l)
		return true
	})
	p.active = append(p.active, served...) // next time, the others come first
	for leader, parcels := range ready {
		p.requests[leader]++
		p.writing[leader] = &parcels[0]
		ctx, stop := context.WithCancel(p.ctx)
		for _, c := range parcels {
			c.batch.stop = stop
		}
		p.underWay.Go(func() {
			defer stop()
			p.deliver(ctx, leader, parcels)
		})
	}
	p.wakeBy(wake)
}

// OnBrokerWrite implements [kgo.HookBrokerWrite]. The next request to a broker starts when the last one is written, so
// that the batches of a partition arrive in order.
func (p *Producer) OnBrokerWrite(broker kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key != int16(kmsg.Produce) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writing[broker.NodeID] != nil {
		delete(p.writing, broker.NodeID)
		p.dispatch()
	}
}

// wakeBy schedules a call of dispatch at a time, or earlier.
func (p *Producer) wakeBy(at time.Time) {
	if p.wakes.After(at) || p.wakes.IsZero() {
		p.wakes = at
		p.wake.Reset(time.Until(at))
	}
}

// next returns the next batch of a partition, or nil and the time to check again. It gives up batches that are too old.
func (p *Producer) next(l *lane, now time.Time) (*outgoing, time.Time) {
	never := now.Add(time.Hour)
	if l.underWay > 0 && (l.halted || l.underWay >= p.window(l, now)) {
		return nil, never
	}
	for {
		if len(l.waiting) == l.underWay && l.open != nil {
			if at := l.open.due(); at.After(now) && !p.flushing {
				return nil, at
			}
			l.close()
		}
		if len(l.waiting) == l.underWay {
			return nil, never
		}
		if l.underWay > 0 {
			return l.waiting[l.underWay], now
		}
		if l.problem == nil && l.leader >= 0 {
			l.since = p.heard[l.leader]
		}
		began := l.waiting[0].began
		if l.since.After(began) { // on a slow link, it had to wait for others
			began = l.since
		}
		end := began.Add(p.spec.timeout())
		switch {
		case !now.Before(end):
			err := p.late(l.problem)
			if l.leader < 0 {
				err = fmt.Errorf("%s/%d has no leader", l.topic.name, l.partition)
			}
			p.giveUp(l, err)
		case l.leader < 0 && p.spec.FailsFast:
			p.refuse(l, kerr.LeaderNotAvailable)
		case l.leader < 0:
			p.refresh()
			return nil, end
		case l.again.After(now):
			return nil, l.again
		default:
			return l.waiting[0], now
		}
	}
}

// window returns the maximum number of batches in flight for a partition. Only an idempotent producer keeps their order
// during retries, and only while the leader knows it: from an unknown producer, a leader accepts any sequence number.
func (p *Producer) window(l *lane, now time.Time) int {
	if !p.spec.Idempotent || now.Sub(l.confirmed) > time.Minute {
		return 1
	}
	return perPartition
}

// close completes the open batch.
func (l *lane) close() {
	if l.open == nil {
		return
	}
	l.waiting = append(l.waiting, l.open)
	l.lastSize, l.open = min(len(l.open.data), usualBatch), nil
	if l.topic.partitions[l.topic.sticky] == l {
		l.topic.turn()
	}
}

// request sends batches to the leader of their partitions and returns its response.
func (p *Producer) request(ctx context.Context, leader int32, parcels []parcel) (*kmsg.ProduceResponse, error) {
	request := kmsg.NewPtrProduceRequest()
	request.TimeoutMillis = int32(min(overdue, p.spec.timeout()).Milliseconds())
	var id identity
	for _, c := range parcels {
		if p.spec.Idempotent && c.producer == nobody { // no other batch of the partition is in flight
			if id == (identity{}) {
				var err error
				if id, err = p.identify(ctx); err != nil {
					return nil, err
				}
			}
			c.producer, c.lane.producer = id, id
		}
		c.batch.seal(p.compressorFor(c.lane.topic, len(c.batch.data)))
		c.batch.stamp(c.producer, c.sequence)
		n := len(request.Topics)
		if n == 0 || request.Topics[n-1].Topic != c.lane.topic.name {
			topic := kmsg.NewProduceRequestTopic()
			topic.Topic, topic.TopicID = c.lane.topic.name, c.topic
			request.Topics = append(request.Topics, topic)
			n++
		}
		partition := kmsg.NewProduceRequestTopicPartition()
		partition.Partition, partition.Records = c.lane.partition, c.batch.data
		request.Topics[n-1].Partitions = append(request.Topics[n-1].Partitions, partition)
	}
	unanswered := time.AfterFunc(overdue, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.refresh()
	})
	defer unanswered.Stop()
	return request.RequestWith(ctx, p.client.Broker(int(leader)))
}
