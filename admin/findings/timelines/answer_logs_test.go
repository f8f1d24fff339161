package timelines

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The special values of ListOffsets.
const (
	latest, earliest, newest = -1, -2, -3
	anyReplica               = -2
)

// replica returns a partition, or nil and the error with which a broker refuses it.
func (m *model) replica(b *broker, topic string, id int32, mayFollow bool) (*partition, int16) {
	t := m.topics[topic]
	if t == nil || int(id) >= len(t.partitions) {
		return nil, kerr.UnknownTopicOrPartition.Code
	}
	if t.partitions[id].leader != b.id && !mayFollow {
		return nil, kerr.NotLeaderForPartition.Code
	}
	return t.partitions[id], 0
}

func (m *model) listOffsets(b *broker, req *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse) {
	for _, t := range req.Topics {
		listed := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
		for _, asked := range t.Partitions {
			p, code := m.replica(b, t.Topic, asked.Partition, req.ReplicaID == anyReplica)
			if m.failsSearches && asked.Timestamp >= 0 && t.Topic != offsetsTopic {
				p, code = nil, kerr.RequestTimedOut.Code
			}
			one := kmsg.ListOffsetsResponseTopicPartition{Partition: asked.Partition, ErrorCode: code}
			if p != nil {
				one.LeaderEpoch = p.epoch()
				if asked.Timestamp == earliest {
					one.LeaderEpoch = p.startEpoch()
				}
				one.Offset, one.Timestamp = p.search(asked.Timestamp, p.endOn(b, req.IsolationLevel))
			}
			listed.Partitions = append(listed.Partitions, one)
		}
		resp.Topics = append(resp.Topics, listed)
	}
}

func (p *partition) endOn(b *broker, isolation int8) int64 {
	m := p.topic.model
	isFollower := p.leader > 0 && p.leader != b.id
	switch {
	case isFollower && (b.isLate || m.broker(p.leader).isLate):
		return p.endAt(m.now - 2*time.Second)
	case isolation > 0:
		return p.stable()
	}
	return p.end
}

func (p *partition) search(wanted, end int64) (offset, timestamp int64) {
	m := p.topic.model
	switch {
	case wanted == latest:
		return end, -1
	case wanted == earliest:
		return p.start, -1
	case wanted == newest && len(p.batches) > 0:
		return p.newest.first + p.newest.count - 1, m.timestamp(p.newest.stamp)
	}
	if i := slices.IndexFunc(p.batches, func(b batch) bool { return m.timestamp(b.stamp) >= wanted }); i >= 0 {
		return p.batches[i].first, m.timestamp(p.batches[i].stamp)
	}
	return -1, -1
}

func (m *model) fetch(b *broker, req *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
	isFirst := true
	for _, t := range req.Topics {
		if t.Topic == offsetsTopic && m.hidesCommits || m.hidesRecords {
			m.t.Error("a fetch has caused a denial")
		}
		fetched := kmsg.FetchResponseTopic{Topic: t.Topic}
		for _, asked := range t.Partitions {
			p, code := m.replica(b, t.Topic, asked.Partition, false)
			one := kmsg.FetchResponseTopicPartition{Partition: asked.Partition, ErrorCode: code, PreferredReadReplica: -1}
			switch {
			case p == nil:
			case asked.FetchOffset < p.start || asked.FetchOffset > p.end:
				one.ErrorCode = kerr.OffsetOutOfRange.Code
			default:
				one.HighWatermark = p.end
				one.LastStableOffset = p.stable()
				one.LogStartOffset = p.start
				one.AbortedTransactions = p.abortedFrom(asked.FetchOffset)
				one.RecordBatches = p.encode(asked.FetchOffset, p.endOn(b, req.IsolationLevel), int64(asked.PartitionMaxBytes), isFirst)
			}
			isFirst = isFirst && len(one.RecordBatches) == 0
			fetched.Partitions = append(fetched.Partitions, one)
		}
		resp.Topics = append(resp.Topics, fetched)
	}
}

func (p *partition) abortedFrom(offset int64) []kmsg.FetchResponseTopicPartitionAbortedTransaction {
	earlier, _ := slices.BinarySearch(p.abortedUntil, offset)
	return make([]kmsg.FetchResponseTopicPartitionAbortedTransaction, len(p.abortedUntil)-earlier)
}

// encode returns the batches up to the first one with records. Of several records, it only has the header. Only the first batch of a
// response may exceed the limit.
func (p *partition) encode(from, to, limit int64, isFirst bool) (data []byte) {
	const headerBytes, control = 49, 1 << 5
	if p.topic.name == offsetsTopic {
		return p.encodeStored(from, to, limit)
	}
	for _, b := range p.batches[p.find(from):p.find(to)] {
		stamp := p.topic.model.timestamp(b.stamp)
		header := kmsg.RecordBatch{
			FirstOffset: b.first, Length: headerBytes, Magic: 2, LastOffsetDelta: int32(b.count - 1), NumRecords: int32(b.count),
			FirstTimestamp: stamp, MaxTimestamp: stamp,
		}
		if b.isHidden {
			header.Attributes = control
			data = header.AppendTo(data)
			continue
		}
		if b.bytes > limit && !isFirst {
			break
		}
		if b.count == 1 {
			header.Records = encodeRecord(b.bytes)
		}
		header.Length += int32(max(b.bytes, int64(len(header.Records))))
		return header.AppendTo(data)
	}
	return data
}

func encodeRecord(bytes int64) []byte {
	record := kmsg.Record{Value: make([]byte, bytes)}
	record.Length = int32(len(record.AppendTo(nil)) - 1) // without the length itself
	return record.AppendTo(nil)
}

func (m *model) listEpochEnds(b *broker, req *kmsg.OffsetForLeaderEpochRequest, resp *kmsg.OffsetForLeaderEpochResponse) {
	for _, t := range req.Topics {
		listed := kmsg.OffsetForLeaderEpochResponseTopic{Topic: t.Topic}
		for _, asked := range t.Partitions {
			p, code := m.replica(b, t.Topic, asked.Partition, false)
			one := kmsg.OffsetForLeaderEpochResponseTopicPartition{Partition: asked.Partition, ErrorCode: code}
			if p != nil {
				one.LeaderEpoch = min(asked.LeaderEpoch, p.epoch())
				one.EndOffset = slices.Min(append([]int64{p.end}, p.epochEnds[one.LeaderEpoch:]...))
			}
			listed.Partitions = append(listed.Partitions, one)
		}
		resp.Topics = append(resp.Topics, listed)
	}
}

func (m *model) describeProducers(b *broker, req *kmsg.DescribeProducersRequest, resp *kmsg.DescribeProducersResponse) {
	for _, t := range req.Topics {
		if m.hidesRecords {
			m.t.Error("a request for producers has caused a denial")
		}
		described := kmsg.DescribeProducersResponseTopic{Topic: t.Topic}
		for _, id := range t.Partitions {
			p, code := m.replica(b, t.Topic, id, false)
			one := kmsg.DescribeProducersResponseTopicPartition{Partition: id, ErrorCode: code}
			if p != nil {
				one.ActiveProducers = p.producers()
			}
			described.Partitions = append(described.Partitions, one)
		}
		resp.Topics = append(resp.Topics, described)
	}
}

type producer = kmsg.DescribeProducersResponseTopicPartitionActiveProducer

// producers returns the producer of the open transaction, and in partition 0 the brief ones since the time 0.
func (p *partition) producers() (all []producer) {
	t := p.topic
	if open := t.transaction; open != nil {
		all = append(all, producer{
			ProducerID: int64(t.id), ProducerEpoch: int32(len(p.abortedUntil)), CurrentTxnStartOffset: p.stable(),
			LastSequence: int32((open.wroteAt - open.began).Seconds()), LastTimestamp: t.model.timestamp(open.wroteAt + t.clock),
		})
	}
	if t.producerEvery == 0 || p.id > 0 {
		return all
	}
	for at := t.producerEvery; at <= t.model.now; at += t.producerEvery {
		all = append(all, producer{ProducerID: int64(at), CurrentTxnStartOffset: -1, LastTimestamp: t.model.timestamp(at)})
	}
	return all
}

func (m *model) listTransactions(resp *kmsg.ListTransactionsResponse) {
	for _, open := range m.describeTransactions() {
		resp.TransactionStates = append(resp.TransactionStates, kmsg.ListTransactionsResponseTransactionState{
			TransactionalID: open.TransactionalID, ProducerID: open.ProducerID, TransactionState: open.State,
		})
	}
}

func (m *model) describeTransactions() (all []kmsg.DescribeTransactionsResponseTransactionState) {
	for name, t := range m.topics {
		open := t.transaction
		if open == nil || open.id == "" {
			continue
		}
		included := kmsg.DescribeTransactionsResponseTransactionStateTopic{Topic: name}
		for _, p := range t.partitions {
			included.Partitions = append(included.Partitions, p.id)
		}
		all = append(all, kmsg.DescribeTransactionsResponseTransactionState{
			TransactionalID: open.id, ProducerID: int64(t.id), State: "Ongoing", StartTimestamp: m.timestamp(open.began),
			TimeoutMillis: int32(open.timeout.Milliseconds()), Topics: []kmsg.DescribeTransactionsResponseTransactionStateTopic{included},
		})
	}
	return all
}
