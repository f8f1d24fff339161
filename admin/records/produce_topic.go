package records

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/security"
	pin "kdrill/admin/security/identity"
	"kdrill/internal/background"
)

// target is a topic to which records are written.
type target struct {
	name       string
	id         [16]byte // zero before Kafka 2.8
	most       int      // max.message.bytes, 0 if unknown
	messages   bool     // brokers are older than Kafka 0.11
	partitions []*lane
	sticky     int // partition for records without a key, until its batch is full
	learned    time.Time
	acked      int64 // records

	partitioner *Partitioner // nil until a key has needed it
}

// lane is a partition to which records are written.
type lane struct {
	topic     *target
	partition int32
	leader    int32 // -1 if there is none

	open      *outgoing   // new records are added to it
	lastSize  int         // of the batch before it, up to [usualBatch]
	waiting   []*outgoing // full batches, oldest first
	underWay  int         // number of batches in flight: the first ones of waiting
	halted    bool        // send no more until all of these are answered
	confirmed time.Time   // when the leader last wrote a batch; zero after a failure
	active    bool        // it is in Producer.active
	again     time.Time   // earliest time of the next attempt
	problem   error       // why the first batch must be sent again
	since     time.Time   // last answer of the leader before that

	producer identity // nobody until the first request
	sequence int32    // of the first waiting record
}

// usualBatch is the maximum size of a batch with several records, in bytes. By default, brokers accept this size.
const usualBatch = 1_000_000

// room returns the maximum size of a batch with several records, in bytes.
func (t *target) room() int {
	if t.most > 0 {
		return min(t.most, usualBatch)
	}
	return usualBatch
}

// choose returns the partition of a record.
func (p *Producer) choose(ctx context.Context, t *target, r *Record) (*lane, error) {
	n := len(t.partitions)
	at := int(p.spec.Partition)
	switch {
	case at >= n:
		return nil, noPartition(t, at)
	case at >= 0:
	case p.spec.KeepPartitions && r.Partition >= 0 && int(r.Partition) < n:
		at = int(r.Partition)
	case r.Key != nil && n > 1:
		at = int(p.partitionerOf(ctx, t).partition(p.byKey, r.Key, n))
	default:
		at = t.sticky
	}
	return t.partitions[at], nil
}

// partitionerOf returns the partitioner of a topic, and learns it the first time. p.mu is held, but not meanwhile.
func (p *Producer) partitionerOf(ctx context.Context, t *target) *Partitioner {
	if t.partitioner != nil {
		return t.partitioner
	}
	var learned Partitioner
	if p.spec.PartitionerOf != nil {
		p.mu.Unlock()
		learned = p.spec.PartitionerOf(ctx, t.name)
		p.mu.Lock()
	}
	t.partitioner = &learned
	return t.partitioner
}

func noPartition(t *target, partition int) error {
	return fmt.Errorf("topic %s has no partition %d, only 0 to %d", t.name, partition, len(t.partitions)-1)
}

// turn selects the next partition for records without a key, if possible one with a leader.
func (t *target) turn() {
	from, n := t.sticky+1, len(t.partitions)
	t.sticky = from % n
	for i := range n {
		if at := (from + i) % n; t.partitions[at].leader >= 0 {
			t.sticky = at
			return
		}
	}
}

// topic returns a topic, and reads its partitions if it is new. p.mu is held, but not during requests.
func (p *Producer) topic(ctx context.Context, name string) (*target, error) {
	if p.lastTopic == nil || p.lastTopic.name != name {
		p.lastTopic = p.topics[name]
	}
	if p.lastTopic != nil {
		return p.lastTopic, nil
	}
	p.mu.Unlock()
	defer p.mu.Lock()
	asking, stop := security.WithTimeout(ctx, p.spec.timeout())
	defer stop()
	for tries := 1; ; tries++ {
		t, err := p.findTarget(asking, name)
		if t != nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.topics[name], p.lastTopic = t, t
			return t, nil
		}
		missing := errors.Is(err, kerr.UnknownTopicOrPartition) // or too new for this broker
		if missing && tries > 3 || err != nil && !missing && !retriable(err) {
			return nil, err
		}
		if p.Waits != nil {
			p.Waits()
		}
		select {
		case <-asking.Done():
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			return nil, p.late(err)
		case <-time.After(betweenAsks):
		}
	}
}

// findTarget returns nil if the topic has no partitions. It reads the limits while other brokers confirm the metadata.
func (p *Producer) findTarget(ctx context.Context, name string) (*target, error) {
	first, err := p.ask(ctx, name)
	if err != nil {
		return nil, err
	}
	return kclient.WhileConfirming(ctx, p.spec.Cluster, first, func(ctx context.Context, m *kmsg.MetadataResponse) (*target, error) {
		found := m.Topics[0]
		if err := kerr.ErrorForCode(found.ErrorCode); err != nil || len(found.Partitions) == 0 {
			return nil, err
		}
		return p.newTarget(ctx, name, found), nil
	})
}

// newTarget reads the limits of a topic. Meanwhile, it connects to the leader of the first record, unless an unknown key will choose that.
func (p *Producer) newTarget(ctx context.Context, name string, found kmsg.MetadataResponseTopic) *target {
	t := &target{name: name}
	t.learn(found)
	t.sticky = rand.IntN(len(t.partitions))
	if t.partitions[t.sticky].leader < 0 {
		t.turn()
	}
	switch at := int(p.spec.Partition); {
	case at >= 0 && at < len(t.partitions):
		p.client.ConnectAhead(p.ctx, kmsg.Produce, t.partitions[at].leader)
	case p.spec.IsWithoutKeys || len(t.partitions) == 1:
		p.client.ConnectAhead(p.ctx, kmsg.Produce, t.partitions[t.sticky].leader)
	case len(p.spec.FirstKey) > 0: // most topics have Kafka's default partitioner
		likely := newKeyPartitioner().partition(p.spec.FirstKey, len(t.partitions))
		p.client.ConnectAhead(p.ctx, kmsg.Produce, t.partitions[likely].leader)
	}
	leader := found.Partitions[0].Leader
	var asking background.Group
	asking.Go(func() { t.messages = p.takesMessages(ctx, leader) })
	t.most = p.limit(ctx, name, leader)
	asking.Wait()
	return t
}

// answerWithin is the deadline for a request that any broker can answer.
const answerWithin = 3 * time.Second

// ask returns metadata with one topic.
func (p *Producer) ask(ctx context.Context, name string) (*kmsg.MetadataResponse, error) {
	ctx, stop := security.WithTimeout(ctx, answerWithin)
	defer stop()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = &name
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, p.client)
	if err != nil {
		return nil, err
	}
	if len(response.Topics) != 1 {
		return nil, kerr.UnknownTopicOrPartition
	}
	return response, nil
}

// learn updates the partitions and their leaders.
func (t *target) learn(found kmsg.MetadataResponseTopic) {
	t.id, t.learned = found.TopicID, time.Now()
	for range len(found.Partitions) - len(t.partitions) {
		t.partitions = append(t.partitions, &lane{topic: t, partition: int32(len(t.partitions)), leader: -1, producer: nobody})
	}
	for _, p := range found.Partitions {
		if p.Partition < 0 || int(p.Partition) >= len(t.partitions) {
			continue
		}
		l := t.partitions[p.Partition]
		if p.Leader != l.leader {
			l.halted = l.underWay > 0
			for _, b := range l.waiting[:l.underWay] {
				if b.stop != nil && p.Leader >= 0 {
					b.stop() // the former leader may never answer
				}
			}
		}
		l.leader = p.Leader
	}
}

// limit returns the maximum size of a batch in a topic, or 0 if unknown.
func (p *Producer) limit(ctx context.Context, topic string, broker int32) int {
	ctx, stop := security.WithTimeout(ctx, answerWithin)
	defer stop()
	var via kmsg.Requestor = p.client
	if p.spec.Cluster != nil {
		via = p.spec.Cluster
	}
	n, isRefused := readNumber(ctx, via, kmsg.ConfigResourceTypeTopic, topic, "max.message.bytes")
	if isRefused { // the user may only be allowed to read the configs of brokers
		n, _ = readNumber(ctx, p.client, kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(broker)), "message.max.bytes")
	}
	return n
}

// readNumber returns the value of a config, or 0 if it is unknown.
func readNumber(ctx context.Context, via kmsg.Requestor, kind kmsg.ConfigResourceType, owner, name string) (n int, isRefused bool) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kind, ResourceName: owner, ConfigNames: []string{name}}}
	resp, err := req.RequestWith(ctx, via)
	if err != nil || len(resp.Resources) == 0 {
		return 0, false
	}
	for _, c := range resp.Resources[0].Configs {
		if c.Name == name && c.Value != nil {
			n, _ = strconv.Atoi(*c.Value)
		}
	}
	return n, resp.Resources[0].ErrorCode != 0
}

// Most returns the maximum size of a record for a topic in bytes, or 0 if unknown.
func (p *Producer) Most(ctx context.Context, topic string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	t, err := p.topic(ctx, topic)
	if err != nil || p.compressor != nil { // compressed records may be larger
		return 0
	}
	return t.most
}

// Partitions returns the number of partitions of a topic, or 0 if the producer has not read it.
func (p *Producer) Partitions(topic string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t := p.topics[topic]; t != nil {
		return len(t.partitions)
	}
	return 0
}

// refresh reads the leaders of all topics in the background.
func (p *Producer) refresh() {
	if p.refreshing || p.ctx.Err() != nil {
		return
	}
	p.refreshing = true
	names := make([]string, 0, len(p.topics))
	for name := range p.topics {
		names = append(names, name)
	}
	p.underWay.Go(func() {
		select {
		case <-time.After(betweenAsks):
		case <-p.ctx.Done():
		}
		for _, name := range names {
			m, err := p.ask(p.ctx, name)
			if err == nil && p.spec.Cluster != nil {
				m = p.spec.Cluster.Confirmed(p.ctx, m)
			}
			p.mu.Lock()
			p.lostBrokers = pin.Mismatch(err) != nil
			if err == nil && (m.Topics[0].ErrorCode == 0 || len(m.Topics[0].Partitions) > 0) {
				p.topics[name].learn(m.Topics[0])
			}
			p.mu.Unlock()
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.refreshing = false
		p.dispatch()
	})
}

func retriable(err error) bool {
	if _, answered := errors.AsType[*kerr.Error](err); answered {
		return kerr.IsRetriable(err)
	}
	return true // no broker has answered
}

// identity identifies a producer, so that brokers can drop its duplicates.
type identity struct {
	id    int64
	epoch int16
}

var nobody = identity{-1, -1}

// IdentifyAhead begins to get the identity that the first write of an idempotent producer needs.
func (p *Producer) IdentifyAhead() {
	if p.spec.Idempotent {
		early := make(chan identity, 1)
		p.earlyID.Store(&early)
		p.underWay.Go(func() {
			id, _ := p.requestID(p.ctx) // identify tries again, and reports the error
			early <- id
		})
	}
}

// identify returns a new identity.
func (p *Producer) identify(ctx context.Context) (identity, error) {
	if early := p.earlyID.Swap(nil); early != nil {
		if id := <-*early; id != nobody {
			return id, nil
		}
	}
	return p.requestID(ctx)
}

func (p *Producer) requestID(ctx context.Context) (identity, error) {
	request := kmsg.NewPtrInitProducerIDRequest()
	ctx, stop := security.WithTimeout(ctx, answerWithin)
	defer stop()
	response, err := request.RequestWith(ctx, p.client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nobody, err
	}
	return identity{response.ProducerID, response.ProducerEpoch}, nil
}
