package share

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/refusal"
)

// answers contains what a request learns of each partition, in order.
type answers struct {
	order []coordinator.Key
	all   map[coordinator.Key]*answer
}

type answer struct {
	taking
	err, ackErr error
}

func (a *answers) of(k coordinator.Key) *answer {
	if a.all[k] == nil {
		if a.all == nil {
			a.all = map[coordinator.Key]*answer{}
		}
		a.all[k] = &answer{}
		a.order = append(a.order, k)
	}
	return a.all[k]
}

// recordLimit is the mode in which a member gets at most the number of records that it asks for.
const recordLimit = 1

// ShareFetch (key 78, versions 1-2) acquires records, after it has acknowledged earlier ones. conn ends with the connection. may selects
// the topics that the sender may read.
func (l *Leader) ShareFetch(conn context.Context, req *kmsg.ShareFetchRequest, may func(topic string) bool) (resp *kmsg.ShareFetchResponse, waited time.Duration) {
	resp = req.ResponseKind().(*kmsg.ShareFetchResponse)
	who, err := identify(req.GroupID, req.MemberID)
	var add, remove []coordinator.Key
	acks := map[coordinator.Key][]delivery.Acknowledgement{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			k := coordinator.Key{Group: who.group, Topic: t.TopicID, Partition: p.Partition}
			add = append(add, k)
			for _, b := range p.AcknowledgementBatches {
				acks[k] = append(acks[k], acknowledgement(b.FirstOffset, b.LastOffset, b.AcknowledgeTypes))
			}
		}
	}
	for _, t := range req.ForgottenTopicsData {
		for _, p := range t.Partitions {
			remove = append(remove, coordinator.Key{Group: who.group, Topic: t.TopicID, Partition: p})
		}
	}
	if req.IsRenewAck && (req.MaxBytes != 0 || req.MinBytes != 0 || req.MaxRecords != 0 || req.MaxWaitMillis != 0) ||
		req.ShareSessionEpoch == firstEpoch && len(acks) > 0 {
		err = kerr.InvalidRequest
	}
	var partitions []coordinator.Key
	if err == nil {
		partitions, err = l.admit(conn, who, req.ShareSessionEpoch, add, remove)
	}
	wait := time.Duration(req.MaxWaitMillis) * time.Millisecond
	if errors.Is(err, kerr.ShareSessionLimitReached) {
		sleep.For(conn, wait)
	}
	if err != nil {
		resp.ErrorCode = refusal.Code(err)
		return resp, 0
	}
	got := answers{}
	l.acknowledge(&got, who, acks, req.IsRenewAck, may)
	switch {
	case req.ShareSessionEpoch == finalEpoch:
		l.leave(who)
	case !req.IsRenewAck && req.MaxRecords > 0 && req.MaxBytes > 0:
		f := &fetch{
			Leader: l, member: who.member, may: may, most: int64(req.MaxRecords), maxBytes: req.MaxBytes, strict: req.ShareAcquireMode == recordLimit, got: &got,
		}
		if n := len(partitions); n > 0 { // each request begins with another one
			first := int(req.ShareSessionEpoch) % n
			f.partitions = append(partitions[first:n:n], partitions[:first]...)
		}
		waited = f.run(conn, wait)
	}
	resp.AcquisitionLockTimeoutMillis = int32(l.cfg.Settings(who.group).Lock.Milliseconds())
	resp.Topics = got.topics()
	return resp, waited
}

// identify returns the sender of a request.
func identify(group, member *string) (who memberOf, err error) {
	if group == nil || *group == "" || member == nil || *member == "" || len(*member) > 36 {
		return who, kerr.InvalidRequest
	}
	return memberOf{*group, *member}, nil
}

// topics returns the answers by topic.
func (a *answers) topics() (topics []kmsg.ShareFetchResponseTopic) {
	at := map[[16]byte]int{}
	for _, k := range a.order {
		got := a.all[k]
		i, ok := at[k.Topic]
		if !ok {
			i, at[k.Topic] = len(topics), len(topics)
			t := kmsg.NewShareFetchResponseTopic()
			t.TopicID = k.Topic
			topics = append(topics, t)
		}
		p := kmsg.NewShareFetchResponseTopicPartition()
		p.Partition, p.ErrorCode, p.AcknowledgeErrorCode, p.Records = k.Partition, refusal.Code(got.err), refusal.Code(got.ackErr), got.records
		if p.Records == nil {
			p.Records = []byte{} // Java's clients do not accept null
		}
		for _, b := range got.acquired {
			p.AcquiredRecords = append(p.AcquiredRecords, kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{FirstOffset: b.First, LastOffset: b.Last, DeliveryCount: b.Count})
		}
		topics[i].Partitions = append(topics[i].Partitions, p)
	}
	return topics
}

// A fetch acquires records for one request.
type fetch struct {
	*Leader
	member     string
	partitions []coordinator.Key
	may        func(topic string) bool
	most       int64
	maxBytes   int32
	strict     bool
	got        *answers
}

// run acquires records, or waits until there are some. It returns the time for which it waited.
func (f *fetch) run(ctx context.Context, wait time.Duration) (waited time.Duration) {
	wake := make(chan struct{}, 1)
	watched := map[*partition]func(){}
	defer func() {
		for _, stop := range watched {
			stop()
		}
	}()
	late := time.NewTimer(wait)
	defer late.Stop()
	for {
		var opened []*partition
		enough := false
		for _, k := range f.partitions {
			p, err := f.allowed(k)
			if err != nil {
				f.got.of(k).err, enough = err, true
				continue
			}
			if watched[p] == nil {
				watched[p] = p.watch(wake)
			}
			opened = append(opened, p)
		}
		if f.takeAll(ctx, opened) || enough {
			return waited
		}
		idle := time.Now()
		select {
		case <-wake:
			waited += time.Since(idle)
		case <-late.C:
			return waited + time.Since(idle)
		case <-ctx.Done():
			return waited + time.Since(idle)
		}
	}
}

func (f *fetch) allowed(k coordinator.Key) (*partition, error) {
	if topic, ok := f.cfg.Topic(k.Topic); ok && f.may != nil && !f.may(topic) {
		return nil, kerr.TopicAuthorizationFailed
	}
	return f.open(k)
}

// takeAll acquires records of the partitions in turn, and reports whether there is something to answer.
func (f *fetch) takeAll(ctx context.Context, all []*partition) (enough bool) {
	for _, p := range all {
		if f.most <= 0 || f.maxBytes <= 0 {
			break
		}
		got, err := p.take(ctx, f.member, f.most, f.maxBytes, f.strict)
		if err != nil {
			f.got.of(p.key).err, enough = err, true
			continue
		}
		if len(got.acquired) == 0 {
			continue
		}
		f.got.of(p.key).taking, enough = got, true
		f.maxBytes -= int32(len(got.records))
		for _, b := range got.acquired {
			f.most -= b.Last - b.First + 1
		}
	}
	return enough
}

// acknowledge carries out acknowledgements, and adds their outcomes to got.
func (l *Leader) acknowledge(got *answers, who memberOf, all map[coordinator.Key][]delivery.Acknowledgement, renews bool, may func(topic string) bool) {
	var work sync.WaitGroup
	defer work.Wait()
	for k, acks := range all {
		a := got.of(k)
		work.Go(func() { a.ackErr = l.acknowledgeOne(k, who.member, acks, renews, may) })
	}
}

func (l *Leader) acknowledgeOne(k coordinator.Key, member string, acks []delivery.Acknowledgement, renews bool, may func(topic string) bool) error {
	topic, ok := l.cfg.Topic(k.Topic)
	switch {
	case !ok:
		return kerr.UnknownTopicID
	case may != nil && !may(topic):
		return kerr.TopicAuthorizationFailed
	}
	epoch, err := l.cfg.Records.LeaderEpoch(topic, k.Partition)
	if err != nil {
		return err
	}
	l.mu.Lock()
	p := l.partitions[k]
	l.mu.Unlock()
	if p == nil || p.epoch != epoch { // the records were acquired from an earlier leader
		return kerr.InvalidRecordState
	}
	return p.change(false, func(s *delivery.Partition, with Settings) (delivery.Change, error) {
		var until time.Time
		if renews && with.Renewals {
			until = time.Now().Add(with.Lock)
		}
		return s.Acknowledge(member, acks, with.Limits, until)
	})
}

func acknowledgement(first, last int64, types []int8) delivery.Acknowledgement {
	a := delivery.Acknowledgement{First: first, Last: last}
	for _, t := range types {
		a.Types = append(a.Types, delivery.Type(t))
	}
	return a
}

// ShareAcknowledge (key 79, versions 1-2) acknowledges records without acquiring others.
func (l *Leader) ShareAcknowledge(conn context.Context, req *kmsg.ShareAcknowledgeRequest, may func(topic string) bool) *kmsg.ShareAcknowledgeResponse {
	resp := req.ResponseKind().(*kmsg.ShareAcknowledgeResponse)
	who, err := identify(req.GroupID, req.MemberID)
	if err == nil && req.ShareSessionEpoch == firstEpoch {
		err = kerr.InvalidShareSessionEpoch
	}
	if err == nil {
		_, err = l.admit(conn, who, req.ShareSessionEpoch, nil, nil)
	}
	if err != nil {
		resp.ErrorCode = refusal.Code(err)
		return resp
	}
	got, acks := answers{}, map[coordinator.Key][]delivery.Acknowledgement{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			k := coordinator.Key{Group: who.group, Topic: t.TopicID, Partition: p.Partition}
			got.of(k)
			for _, b := range p.AcknowledgementBatches {
				acks[k] = append(acks[k], acknowledgement(b.FirstOffset, b.LastOffset, b.AcknowledgeTypes))
			}
		}
	}
	l.acknowledge(&got, who, acks, req.IsRenewAck, may)
	if req.ShareSessionEpoch == finalEpoch {
		l.leave(who)
	}
	resp.AcquisitionLockTimeoutMillis = int32(l.cfg.Settings(who.group).Lock.Milliseconds())
	for _, t := range got.topics() {
		out := kmsg.NewShareAcknowledgeResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			op := kmsg.NewShareAcknowledgeResponseTopicPartition()
			op.Partition, op.ErrorCode = p.Partition, p.AcknowledgeErrorCode
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}
