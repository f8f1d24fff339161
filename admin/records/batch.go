package records

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// batchReader decodes the batches of a fetch response. Sizes in a batch never decide how much memory is used: records
// are decompressed and delivered one by one, and each is limited to a size.
type batchReader struct {
	topic string
	most  int                  // maximum bytes to keep of a key, a value, or all headers
	lost  func(problem string) // receives a sentence about records that cannot be read

	headerLimit int // replaces most for headers if it is larger

	committed   bool    // skip records of aborted transactions
	onlyAborted bool    // skip all others
	pending     bool    // an earlier transaction is still open
	aborted     aborted // the aborted transactions of the response

	fetchedAt time.Time

	wanted int64     // offset of the record whose value is written to whole
	whole  io.Writer // nil for none

	unpacker
	in      window
	lends   bool   // see [Tail.Lend]
	current Record // all records are read into it, because copying and allocating them would take much of a tail's time
}

// Batches and the messages of older brokers begin with the same fields: offset (int64), length of the rest (int32), an
// int32, and the number of the format.
const (
	lengthAt  = 8
	lengthEnd = 12
	formatAt  = 16
	checkedAt = 21 // the checksum covers the batch from here on
)

// Attributes of a batch.
const (
	codecMask     = 7
	appendTime    = 1 << 3
	transactional = 1 << 4
	control       = 1 << 5
)

var errNoBatch = errors.New("the broker sent an invalid batch of records")

// each calls f for the records of one partition from an offset on, and returns the next offset to read. It reports and
// skips damaged batches. It fails if f fails, or if the next batch cannot be found.
func (b *batchReader) each(sent []byte, partition int32, from int64, f func(Record) error) (next int64, err error) {
	next = from
	for batch := firstBatch(sent); batch != nil; batch = firstBatch(sent) {
		end, err := b.one(batch, partition, next, func(r *Record) error { return f(*r) })
		if err != nil {
			return next, err
		}
		next, sent = max(next, end), sent[len(batch):]
	}
	if next == from && len(sent) > 0 {
		return next, errNoBatch
	}
	return next, nil
}

// firstBatch returns nil if the batch is invalid or incomplete. The next response then begins with it.
func firstBatch(sent []byte) []byte {
	if len(sent) <= formatAt {
		return nil
	}
	size := lengthEnd + int64(int32(binary.BigEndian.Uint32(sent[lengthAt:])))
	if size <= formatAt || size > int64(len(sent)) {
		return nil
	}
	return sent[:size]
}

// one reads a batch of any format, and returns the offset after it. A record is only valid during the call.
func (b *batchReader) one(batch []byte, partition int32, from int64, f func(*Record) error) (end int64, err error) {
	defer func() { b.current, b.in.data, b.in.more = Record{}, nil, nil }() // they may be large
	if batch[formatAt] < 2 {
		return b.messages(batch, partition, from, f)
	}
	return b.batch(batch, partition, from, f)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// batch reads one batch and returns the offset after it.
func (b *batchReader) batch(sent []byte, partition int32, from int64, f func(*Record) error) (end int64, err error) {
	var batch kmsg.RecordBatch
	if err := batch.ReadFrom(sent); err != nil {
		return 0, errNoBatch
	}
	end = batch.FirstOffset + int64(max(batch.LastOffsetDelta, 0)) + 1
	gone := b.aborted.has(&batch)
	isUnwanted := (gone && b.committed) || (!gone && b.onlyAborted)
	if end <= from || isUnwanted || batch.Attributes&control != 0 {
		return end, nil
	}
	transaction := ""
	switch {
	case gone:
		transaction = Aborted
	case b.pending && batch.Attributes&transactional != 0:
		transaction = Pending
	}
	err = errors.New("its checksum is wrong")
	if crc32.Checksum(sent[checkedAt:], castagnoli) == uint32(batch.CRC) {
		from, err = b.records(&batch, partition, from, func(record *Record) error {
			record.Transaction = transaction
			return f(record)
		})
	}
	if stopped, ok := errors.AsType[stop](err); ok {
		return 0, stopped.error
	}
	if err != nil {
		b.lost(fmt.Sprintf("%s/%d cannot be read from offset %d to %d: %v", b.topic, partition, max(from, batch.FirstOffset), end-1, err))
	}
	return end, nil
}

// stop is an error of the function that receives the records.
type stop struct{ error }

// records delivers the records of a batch and returns the offset after the last one.
func (b *batchReader) records(batch *kmsg.RecordBatch, partition int32, from int64, f func(*Record) error) (int64, error) {
	unpacked, err := b.open(kgo.CompressionCodecType(batch.Attributes&codecMask), batch.Records)
	if err != nil {
		return from, err
	}
	if b.in.data, b.in.more = nil, unpacked; batch.Attributes&codecMask == 0 {
		b.in.data, b.in.more = batch.Records, nil
	}
	for range batch.NumRecords {
		record, err := b.record(batch, from)
		if err != nil {
			return from, err
		}
		if record.Offset < from {
			continue
		}
		record.Topic, record.Partition = b.topic, partition
		next := record.Offset + 1
		if err := f(record); err != nil {
			return from, stop{err}
		}
		from = next
	}
	return from, nil
}

// record reads the next record. If it is before the offset from, only the offset is valid.
func (b *batchReader) record(batch *kmsg.RecordBatch, from int64) (*Record, error) {
	c := fields{in: &b.in, lends: b.lends, left: binary.MaxVarintLen64}
	c.left = c.varint()
	c.skip(1) // attributes, which are unused
	created := batch.FirstTimestamp + c.varint()
	r := &b.current
	offset := batch.FirstOffset + c.varint()
	if offset < from {
		r.Offset = offset
		c.skip(c.left)
		return r, c.err
	}

	*r = Record{} // a literal with fields would be built elsewhere, and copied
	r.Offset, r.LeaderEpoch, r.fetchedAt = offset, batch.PartitionLeaderEpoch, b.fetchedAt
	r.ProducerID, r.ProducerEpoch, r.Transactional = batch.ProducerID, batch.ProducerEpoch, batch.Attributes&transactional != 0
	if batch.Attributes&appendTime != 0 {
		r.date(batch.MaxTimestamp, logAppendTime)
	} else {
		r.date(created, "CreateTime")
	}
	r.Key, r.Cut.Key = c.bytes(b.most)
	if b.whole != nil && r.Offset == b.wanted {
		r.Cut.Value = c.copy(b.whole)
	} else {
		r.Value, r.Cut.Value = c.bytes(b.most)
	}
	r.Headers, r.Cut.Headers = c.headers(max(b.most, b.headerLimit))
	c.skip(c.left)
	return r, c.err
}

const logAppendTime = "LogAppendTime"

// noTime is the timestamp of records without one.
const noTime = -1

// date sets the time of a record from milliseconds since 1970. Every number is valid, and a copy preserves it.
func (r *Record) date(ms int64, kind string) {
	if r.Time = time.UnixMilli(ms); ms != noTime {
		r.TimeType = kind
	}
}

// messages reads a message of the formats before Kafka 0.11, with the messages inside it.
func (b *batchReader) messages(sent []byte, partition int32, from int64, f func(*Record) error) (end int64, err error) {
	end = int64(binary.BigEndian.Uint64(sent)) + 1
	read, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Topic: b.topic, Partition: partition, Offset: from},
		&kmsg.FetchResponseTopicPartition{Partition: partition, RecordBatches: sent}, b, nil)
	for _, k := range read.Records {
		record := fromKafka(k)
		record.cut(b.most)
		if err := f(&record); err != nil {
			return 0, err
		}
	}
	if read.Err != nil {
		b.lost(fmt.Sprintf("%s/%d cannot be read up to offset %d: %v", b.topic, partition, end-1, read.Err))
	}
	return end, nil
}

// mostMessages limits the decompressed size of a message, in bytes.
const mostMessages = 16 << 20

// Decompress implements [kgo.Decompressor] for messages.
func (b *batchReader) Decompress(packed []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	r, err := b.open(codec, packed)
	if err != nil {
		return nil, err
	}
	unpacked, err := io.ReadAll(io.LimitReader(r, mostMessages+1))
	if err == nil && len(unpacked) > mostMessages {
		err = fmt.Errorf("it unpacks to more than %d bytes", mostMessages)
	}
	return unpacked, err
}
