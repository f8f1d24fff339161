package check

import (
	"iter"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/log"
	"kdrill/node/proxy"
)

// writtenBatch is the part of a produce request for one partition.
type writtenBatch struct {
	waits.Partition
	data log.Batch
}

// batchesOf returns the batches of a produce request, and none for another request.
func batchesOf(r *proxy.Request) (batches []writtenBatch) {
	write, ok := r.Body.(*kmsg.ProduceRequest)
	if !ok {
		return nil
	}
	for _, t := range write.Topics {
		for _, q := range t.Partitions {
			batches = append(batches, writtenBatch{waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}, q.Records})
		}
	}
	return batches
}

func (b writtenBatch) isIdempotent() bool {
	const headerBytes = 61
	return len(b.data) >= headerBytes && b.data.Magic() == 2 && b.data.ProducerID() >= 0
}

var decompressor = kgo.DefaultDecompressor()

func (b writtenBatch) records() []*kgo.Record { return decodeRecords(b.data) }

// decodeRecords returns no records if the data cannot be read.
func decodeRecords(data []byte) []*kgo.Record {
	asFetched := &kmsg.FetchResponseTopicPartition{RecordBatches: data}
	part, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, asFetched, decompressor, nil)
	return part.Records
}

// fetchedOffsets returns the offsets in the data of a fetch response. Old clients such as kafka-node get the message format of Kafka 0.10,
// which has no batch headers.
func fetchedOffsets(data []byte) (from, end int64) {
	if from, end = proxy.Offsets(data); from < end {
		return from, end
	}
	records := decodeRecords(data)
	if len(records) == 0 {
		return 0, 0
	}
	return records[0].Offset, records[len(records)-1].Offset + 1
}

// keyOfLane has the records whose order is judged: they have the same key in the input, and in one partition of the output.
type keyOfLane struct {
	waits.Partition
	key  string
	lane int
}

// shareKey reports whether two produce requests have records whose order is judged.
func (t *tap) shareKey(first, second *proxy.Request) bool {
	earlier := t.keysOf(first)
	for key := range t.keysOf(second) {
		if earlier[key] {
			return true
		}
	}
	return false
}

func (t *tap) keysOf(r *proxy.Request) map[keyOfLane]bool {
	sent := read(t.state, func() []*SentRecord { return t.state.history.Records })
	keys := map[keyOfLane]bool{}
	for _, b := range batchesOf(r) {
		for _, record := range b.records() {
			for serial := range t.serialsIn(b.Topic, record) {
				if serial < len(sent) {
					keys[keyOfLane{b.Partition, string(record.Key), sent[serial].Lane}] = true
				}
			}
		}
	}
	return keys
}

// serialsIn returns the serial numbers in a written record. It may ask the registry, so the state must not be locked.
func (t *tap) serialsIn(topic string, record *kgo.Record) iter.Seq[int] {
	record.Topic = topic
	text, _ := t.codec.text(t.ctx, record) // fails only at the end of the session
	return t.state.history.Marker.find(text)
}

// unansweredWrite is a write that the broker has stored, and whose response was lost. Its retry makes the duplicates.
type unansweredWrite struct {
	request *proxy.Request
	at      time.Time
	values  map[topicValue]bool
}

type topicValue struct{ topic, value string }

func newUnansweredWrite(r *proxy.Request) *unansweredWrite {
	w := &unansweredWrite{request: r, at: time.Now(), values: map[topicValue]bool{}}
	for _, b := range batchesOf(r) {
		for _, record := range b.records() {
			w.values[topicValue{b.Topic, string(record.Value)}] = true
		}
	}
	return w
}

func (w *unansweredWrite) isRepeatedBy(r *proxy.Request) bool {
	if w == nil || w.request == r {
		return false
	}
	return slices.ContainsFunc(batchesOf(r), func(b writtenBatch) bool {
		return slices.ContainsFunc(b.records(), func(r *kgo.Record) bool { return w.values[topicValue{b.Topic, string(r.Value)}] })
	})
}

func (w *unansweredWrite) isYoungerThan(age time.Duration) bool {
	return w != nil && time.Since(w.at) < age
}
