package observe

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe/history"
	"kdrill/admin/records"
)

const probesEvery = 3 * time.Second

// remoteWaitMillis is the time that a broker gets for a remote read. It sends local records at once.
const remoteWaitMillis = 500

// fetchHeads requests the first batches of each search from a leader, and calls found for each answer.
func fetchHeads(
	ctx context.Context, c *kclient.Client, leader int32, searches []history.Search, committed bool,
	found func(history.Search, *kmsg.FetchResponseTopicPartition),
) {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.MaxBytes, req.SessionEpoch = -1, history.MaxProbeBytes, -1
	if committed {
		req.IsolationLevel = 1
	}
	if slices.ContainsFunc(searches, func(s history.Search) bool { return s.IsRemote }) {
		req.MaxWaitMillis = remoteWaitMillis
	}
	asked, names := make(map[admin.TopicPartition]history.Search, len(searches)), map[[16]byte]string{}
	for _, s := range searches {
		i := slices.IndexFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool { return t.Topic == s.Topic })
		if i < 0 {
			t := kmsg.NewFetchRequestTopic()
			id, _ := base64.RawURLEncoding.DecodeString(s.TopicID) // brokers without ids use the name
			t.Topic = s.Topic
			copy(t.TopicID[:], id)
			i, req.Topics, names[t.TopicID] = len(req.Topics), append(req.Topics, t), s.Topic
		}
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = s.Partition, s.From, s.Bytes
		req.Topics[i].Partitions, asked[s.TopicPartition] = append(req.Topics[i].Partitions, p), s
	}
	resp, err := c.Ask(ctx, c.Addr(leader), req)
	if err != nil { // the rounds report a broker that does not answer
		return
	}
	for _, t := range resp.(*kmsg.FetchResponse).Topics {
		for i := range t.Partitions {
			if s, ok := asked[admin.TopicPartition{Topic: cmp.Or(t.Topic, names[t.TopicID]), Partition: t.Partitions[i].Partition}]; ok {
				found(s, &t.Partitions[i])
			}
		}
	}
}

// readProbes sends the probes of one leader, and returns the size of the records that it got.
func readProbes(ctx context.Context, c *kclient.Client, leader int32, searches []history.Search, post func(func(*world))) (fetched int) {
	var sizer records.Sizer
	defer sizer.Close()
	results := make(map[admin.Position]history.Probe, len(searches))
	covered := slices.Clone(searches)
	fetchHeads(ctx, c, leader, searches, true, func(s history.Search, sent *kmsg.FetchResponseTopicPartition) {
		results[s.Position] = probeOf(s, sent, &sizer)
		fetched += len(sent.RecordBatches)
		for _, later := range s.Later {
			if result := probeOf(later, sent, &sizer); result.Size > 0 {
				results[later.Position] = result
				covered = append(covered, later)
			}
		}
	})
	at := time.Now()
	post(func(w *world) {
		w.backlog.ApplyProbes(covered, results, at)
		w.backlog.PostponeFruitless(searches, results, at)
	})
	return fetched
}

// probeOf evaluates the answer to a search.
func probeOf(s history.Search, sent *kmsg.FetchResponseTopicPartition, sizer *records.Sizer) history.Probe {
	p := history.Probe{Offset: s.From, Bytes: s.Bytes}
	if err := kerr.ErrorForCode(sent.ErrorCode); err != nil {
		if !kerr.IsRetriable(err) && sent.ErrorCode != kerr.OffsetOutOfRange.Code {
			p.State = admin.NextHidden
		}
		return p
	}
	var batch []byte
	switch p.Offset, p.Dated, batch = firstRecord(sent, s.From); {
	case batch != nil:
		p.State = admin.NextFound
		measureRecord(&p, batch, s, sizer)
	case p.Offset >= sent.HighWatermark:
		p.State = admin.NextNone
	case sent.LastStableOffset >= 0 && p.Offset >= sent.LastStableOffset:
		p.State = admin.NextBlocked
	default:
		p.Bytes = min(8*s.Bytes, history.MaxProbeBytes)
	}
	return p
}

// measureRecord adds the size of the record. If its batch is incomplete, it prepares one more search.
func measureRecord(p *history.Probe, batch []byte, s history.Search, sizer *records.Sizer) {
	switch size := batchSize(batch); {
	case batch[formatAt] < 2: // messages before Kafka 0.11
	case size <= int64(len(batch)):
		p.Size = sizer.Size(batch[:size], p.Offset)
	case !s.IsForSize:
		p.IsCut = true
		p.Bytes = int32(min(size, history.MaxProbeBytes))
	}
}

func batchSize(batch []byte) int64 {
	return lengthEnd + int64(int32(binary.BigEndian.Uint32(batch[lengthAt:])))
}

// The header of a record batch. Messages of older formats share the fields up to the format.
const (
	lengthAt      = 8
	lengthEnd     = 12
	formatAt      = 16
	messageTimeAt = 18 // format 1
	attributesAt  = 21
	lastDeltaAt   = 23
	maxTimeAt     = 35
	producerAt    = 43
	countAt       = 57
	headerEnd     = 61

	transactionalBatch = 1 << 4
	controlBatch       = 1 << 5
)

// firstRecord returns the first offset from a given one that a consumer would receive, the time of its batch, and the
// response from that batch on. If the batches have none, it returns the offset after them, and nil.
func firstRecord(sent *kmsg.FetchResponseTopicPartition, from int64) (offset int64, dated time.Time, batch []byte) {
	data, aborted := sent.RecordBatches, slices.Clone(sent.AbortedTransactions)
	number := func(at int) int64 { return int64(binary.BigEndian.Uint64(data[at:])) }
	date := func(at int) (t time.Time) {
		if ms := number(at); ms > 0 && ms < 1<<42 {
			t = time.UnixMilli(ms)
		}
		return t
	}
	for len(data) >= messageTimeAt+8 {
		switch data[formatAt] {
		case 0:
			return from, dated, data
		case 1:
			return from, date(messageTimeAt), data
		}
		size := batchSize(data)
		if len(data) < headerEnd || size < headerEnd {
			break
		}
		first, attributes, producer := number(0), binary.BigEndian.Uint16(data[attributesAt:]), number(producerAt)
		end := first + int64(int32(binary.BigEndian.Uint32(data[lastDeltaAt:]))) + 1
		ofAborted := func(a kmsg.FetchResponseTopicPartitionAbortedTransaction) bool {
			return a.ProducerID == producer && a.FirstOffset <= first
		}
		switch {
		case attributes&controlBatch != 0:
			aborted = slices.DeleteFunc(aborted, ofAborted)
		case end <= from, binary.BigEndian.Uint32(data[countAt:]) == 0:
		case attributes&transactionalBatch == 0 || !slices.ContainsFunc(aborted, ofAborted):
			return max(from, first), date(maxTimeAt), data
		}
		from, data = max(from, end), data[min(size, int64(len(data))):]
	}
	return from, dated, nil
}

// readNewest reads the greatest timestamps of a leader's partitions. The answer contains no records.
func readNewest(ctx context.Context, c *kclient.Client, leader int32, wanted history.PartitionList, post func(func(*world))) {
	for _, some := range wanted.Pieces(admin.OffsetsAtOnce) {
		results, err := listoffsets.Query{Partitions: some.Each, Time: listoffsets.Newest}.Read(ctx, c.To(c.Addr(leader)))
		if err != nil {
			return
		}
		post(func(w *world) {
			for r := range results.All {
				if r.ErrorCode == 0 && r.Timestamp > 0 {
					w.backlog.ApplyNewest(r.TopicPartition, r.Offset, r.Time())
				}
			}
		})
	}
}
