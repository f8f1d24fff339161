package log

import (
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Record is one record of a batch with its absolute offset and timestamp.
type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte // nil is null
	Value     []byte // nil is a tombstone
	Headers   []kmsg.Header
}

// Records iterates over a batch's records, and decompresses them if necessary. It ends with an error if they do not
// match the header.
//
// Iterations of two batches must not be nested.
func (b Batch) Records() iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		defer b.unpack()()
		body, err := b.body()
		if err != nil {
			yield(Record{}, err)
			return
		}
		b.parse(body)(yield)
	}
}

// parse iterates over the records in the decompressed body of the batch. They refer to it.
func (b Batch) parse(body []byte) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		for i := range b.Count() {
			length, n := binary.Varint(body)
			if n <= 0 || length < 0 || length > int64(len(body)-n) {
				yield(Record{}, fmt.Errorf("%w: record %d of the batch at %d is cut off", ErrCorrupt, i, b.BaseOffset()))
				return
			}
			var r kmsg.Record
			size := n + int(length)
			if err := r.ReadFrom(body[:size]); err != nil {
				yield(Record{}, fmt.Errorf("%w: record %d of the batch at %d: %w", ErrCorrupt, i, b.BaseOffset(), err))
				return
			}
			body = body[size:]
			record := Record{
				Offset: b.BaseOffset() + int64(r.OffsetDelta), Timestamp: b.BaseTimestamp() + r.TimestampDelta64,
				Key: r.Key, Value: r.Value, Headers: r.Headers,
			}
			if b.Attributes()&appendTimeBit != 0 {
				record.Timestamp = b.MaxTimestamp()
			}
			if !yield(record, nil) {
				return
			}
		}
	}
}

// Overwrite returns the batch with other values of the same size. change overwrites a value, and reports whether it did.
// The result is nil if no value has changed. The batch itself must not be used afterwards.
func (b Batch) Overwrite(change func(value []byte) bool) (Batch, error) {
	defer b.unpack()()
	body, err := b.body()
	if err != nil {
		return nil, err
	}
	changed := false
	for r, err := range b.parse(body) {
		if err != nil {
			return nil, err
		}
		changed = change(r.Value) || changed
	}
	if !changed {
		return nil, nil
	}
	if body, err = compress(b.Attributes()&compressionMask, body, CompressionLevels{}); err != nil {
		return nil, err
	}
	out := b.around(body)
	out.seal()
	return out, nil
}

// around returns a batch with the header of b and another body. The caller corrects the CRC.
func (b Batch) around(body []byte) Batch {
	out := append(append(make(Batch, 0, headerSize+len(body)), b[:headerSize]...), body...)
	binary.BigEndian.PutUint32(out[8:], uint32(len(out)-overhead))
	return out
}

// EncodeBatch encodes records as one uncompressed batch without a producer. It ignores their offsets and counts from 0;
// the appending leader sets the final ones.
func EncodeBatch(records ...Record) Batch {
	b := make(Batch, headerSize, headerSize+64*len(records))
	if len(records) == 0 {
		return nil
	}
	base, newest := records[0].Timestamp, records[0].Timestamp
	for i, r := range records {
		newest = max(newest, r.Timestamp)
		b = appendRecord(b, r, r.Timestamp-base, i)
	}
	binary.BigEndian.PutUint32(b[8:], uint32(len(b)-overhead))
	b.setLeaderEpoch(-1)
	b[16] = 2
	binary.BigEndian.PutUint32(b[23:], uint32(len(records)-1))
	binary.BigEndian.PutUint64(b[27:], uint64(base))
	binary.BigEndian.PutUint64(b[35:], uint64(newest))
	b.SetProducer(noProducer, -1, -1)
	binary.BigEndian.PutUint32(b[57:], uint32(len(records)))
	b.seal()
	return b
}

// SetProducer marks the batch as one of an idempotent producer.
func (b Batch) SetProducer(id int64, epoch int16, sequence int32) {
	binary.BigEndian.PutUint64(b[43:], uint64(id))
	binary.BigEndian.PutUint16(b[51:], uint16(epoch))
	binary.BigEndian.PutUint32(b[53:], uint32(sequence))
	b.seal()
}

func appendRecord(b []byte, r Record, timestamp int64, offset int) []byte {
	k := kmsg.Record{TimestampDelta64: timestamp, OffsetDelta: int32(offset), Key: r.Key, Value: r.Value, Headers: r.Headers}
	body := k.AppendTo(nil)[1:] // without the length, which takes one byte while it is 0
	b = binary.AppendVarint(b, int64(len(body)))
	return append(b, body...)
}

// with returns the batch with only some of its records, at their original offsets. A horizon of -1 means none.
func (b Batch) with(left []Record, horizon int64) (Batch, error) {
	if len(left) == 0 {
		return b.emptied(), nil
	}
	out := append(make(Batch, 0, len(b)), b[:headerSize]...)
	base, newest := b.BaseTimestamp(), int64(-1)
	if horizon >= 0 {
		base = horizon
	}
	var body []byte
	for _, r := range left {
		newest = max(newest, r.Timestamp)
		body = appendRecord(body, r, r.Timestamp-base, int(r.Offset-b.BaseOffset()))
	}
	attributes := b.Attributes() &^ deleteHorizon
	if horizon >= 0 {
		attributes |= deleteHorizon
	}
	body, err := compress(attributes&compressionMask, body, CompressionLevels{})
	if err != nil {
		return nil, err
	}
	out = append(out, body...)
	binary.BigEndian.PutUint32(out[8:], uint32(len(out)-overhead))
	binary.BigEndian.PutUint16(out[21:], uint16(attributes))
	binary.BigEndian.PutUint64(out[27:], uint64(base))
	binary.BigEndian.PutUint64(out[35:], uint64(newest))
	binary.BigEndian.PutUint32(out[57:], uint32(len(left)))
	out.seal()
	return out, nil
}

// emptied returns only the header of the batch, which keeps the producer's last sequence number. As in Apache's
// DefaultRecordBatch.writeEmptyHeader, it has no codec: librdkafka aborts on a compressed batch without records.
func (b Batch) emptied() Batch {
	out := b.around(nil)
	binary.BigEndian.PutUint16(out[21:], uint16(b.Attributes()&^(compressionMask|deleteHorizon)))
	binary.BigEndian.PutUint32(out[57:], 0)
	out.seal()
	return out
}
