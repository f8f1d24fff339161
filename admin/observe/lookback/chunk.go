package lookback

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/records"
)

// chunk has the entries in a range of offsets. After a gap, it has only the later ones: compaction must not look like a pause.
type chunk struct {
	first, next, end int64
	wanted           map[string]*Log

	entries     map[string][]Entry     // by group
	aborted     map[string][]time.Time // see [Log.Aborted]
	from, until time.Time              // of its first and last batch
	hasGap      bool
	bytes       int
	unpacked    int
}

// mostUnpacked limits the bytes of a chunk's records, because a small batch may expand to gigabytes.
const mostUnpacked = 8 * mostLogBytes

// fetchChunk reads from an offset to the part that a walk already has.
func (r *reader) fetchChunk(ctx context.Context, broker int32, w *walk, first int64) (*chunk, error) {
	c := &chunk{first: first, next: first, end: w.first, wanted: w.logs, entries: map[string][]Entry{}}
	c.aborted = map[string][]time.Time{}
	endsEarly := false
	for c.next < c.end {
		if w.budget <= 0 {
			return nil, errBudget
		}
		sent, err := r.fetch(ctx, broker, w, c.next, w.expectedBytes(c.end-c.next))
		if errors.Is(err, kerr.OffsetOutOfRange) && c.next == first { // the log begins with the next offset
			c.next++
			c.hasGap = true
			continue
		}
		if err == nil {
			err = c.add(sent)
		}
		if err != nil {
			return nil, err
		}
		w.bytesPerOffset = c.bytes/int(min(c.next, c.end)-first) + 1
		endsEarly = sent.LastStableOffset == c.end && sent.HighWatermark > c.end
	}
	if endsEarly && time.Since(c.until) > finestStep {
		return nil, errTransaction
	}
	return c, nil
}

// fetch returns the batches from an offset on, and charges them to the walk.
func (r *reader) fetch(ctx context.Context, broker int32, w *walk, from int64, bytes int) (*kmsg.FetchResponseTopicPartition, error) {
	sent, isKnown := r.head.batches[admin.Position{TopicPartition: w.TopicPartition, Offset: from}]
	if !isKnown {
		sent.value, sent.err = r.requestBatches(ctx, broker, w, from, bytes)
	}
	if sent.err != nil {
		return nil, sent.err
	}
	w.budget -= len(sent.value.RecordBatches)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Bytes += len(sent.value.RecordBatches)
	return sent.value, kclient.Permission(kclient.ProtocolError(sent.value.ErrorCode, nil), int16(kmsg.Fetch), w.Topic)
}

func (r *reader) requestBatches(
	ctx context.Context, broker int32, w *walk, from int64, bytes int,
) (*kmsg.FetchResponseTopicPartition, error) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition = w.Partition
	p.FetchOffset = from
	p.PartitionMaxBytes = int32(bytes)
	t := kmsg.FetchRequestTopic{Topic: w.Topic, Partitions: []kmsg.FetchRequestTopicPartition{p}}
	id, _ := base64.RawURLEncoding.DecodeString(w.topicID) // brokers without ids use the name
	copy(t.TopicID[:], id)
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes = int32(bytes)
	req.IsolationLevel = 1
	req.Topics = []kmsg.FetchRequestTopic{t}
	resp, err := r.senderTo(broker)(ctx, req)
	if err != nil {
		return nil, err
	}
	topics := resp.(*kmsg.FetchResponse).Topics
	if len(topics) == 0 || len(topics[0].Partitions) == 0 { // as over a quota
		return nil, errNothingSent
	}
	return &topics[0].Partitions[0], nil
}

var errNothingSent = errors.New("the coordinator sent no records of " + OffsetsTopic)

// add processes a response. It advances, or fails.
func (c *chunk) add(sent *kmsg.FetchResponseTopicPartition) error {
	asked := c.next
	intact := c.scan(sent.RecordBatches)
	switch {
	case len(sent.RecordBatches) == 0:
		return errNothingSent
	case c.next <= asked:
		return errFormat
	case time.Until(c.until) > mostAhead:
		return ErrClock
	}
	isCommitted := map[int64]bool{}
	err := c.eachRecord(sent, asked, intact, func(record *records.Record) error {
		if len(sent.AbortedTransactions) > 0 {
			isCommitted[record.Offset] = true
		}
		return c.addRecord(record)
	})
	if err == nil && len(sent.AbortedTransactions) > 0 {
		c.addAborted(*sent, asked, intact, isCommitted)
	}
	return err
}

// addAborted notes the commits that only a reader of aborted transactions gets. They add to the evidence, so an error only ends the list.
func (c *chunk) addAborted(sent kmsg.FetchResponseTopicPartition, asked, intact int64, isCommitted map[int64]bool) {
	committedBytes := c.unpacked
	sent.AbortedTransactions = nil
	_ = c.eachRecord(&sent, asked, intact, func(record *records.Record) error {
		if group := groupOf(record.Key); c.wanted[group] != nil && !isCommitted[record.Offset] {
			c.aborted[group] = append(c.aborted[group], record.Time)
		}
		return nil
	})
	c.unpacked = committedBytes
}

// eachRecord calls f for the records of a response that belong to the chunk.
func (c *chunk) eachRecord(sent *kmsg.FetchResponseTopicPartition, asked, intact int64, f func(*records.Record) error) error {
	_, err := records.EachCommitted(OffsetsTopic, sent, asked, mostLogBytes, func(record records.Record) error {
		const overhead = 20
		c.unpacked += len(record.Key) + len(record.Value) + overhead
		switch {
		case c.unpacked > mostUnpacked:
			return errBudget
		case record.Offset < intact || record.Offset >= c.end:
			return nil
		}
		return f(&record)
	})
	return err
}

// scan reads the headers of the batches, and returns the offset after the last gap.
func (c *chunk) scan(data []byte) (intact int64) {
	const format, lengthEnd = 2, 12
	var batch kmsg.RecordBatch
	for c.next < c.end && batch.ReadFrom(data) == nil && batch.Magic == format {
		end := batch.FirstOffset + int64(batch.LastOffsetDelta) + 1
		c.until = time.UnixMilli(batch.MaxTimestamp)
		if batch.FirstOffset > c.next || batch.NumRecords <= batch.LastOffsetDelta {
			intact = batch.FirstOffset
			c.hasGap = true
			c.from = c.until
			clear(c.entries)
		}
		c.from = cmp.Or(c.from, c.until)
		c.next = max(c.next, end)
		c.bytes += lengthEnd + int(batch.Length)
		data = data[lengthEnd+int(batch.Length):]
	}
	return intact
}

func (c *chunk) addRecord(record *records.Record) error {
	group := groupOf(record.Key)
	if c.wanted[group] == nil {
		return nil
	}
	e, err := decode(record.Key, record.Value)
	if e.Kind != 0 {
		e.At = record.Time
		c.entries[group] = append(c.entries[group], e)
	}
	return err
}
