package log

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"
)

// RecordErrors is the error for a producer's batch that the log refuses. It lists the invalid records (KIP-467).
type RecordErrors struct {
	Err     error // ErrInvalidRecord or ErrInvalidTimestamp
	Records []RecordError
}

// RecordError is the error of one record, identified by its index in the batch.
type RecordError struct {
	Index int32
	Why   string
}

func (e *RecordErrors) Error() string {
	const shown = 3
	text := fmt.Sprintf("%v: %d records are refused", e.Err, len(e.Records))
	for i, r := range e.Records[:min(shown, len(e.Records))] {
		text += fmt.Sprintf("%s record %d: %s", []string{":", ";", ";"}[i], r.Index, r.Why)
	}
	return text
}

func (e *RecordErrors) Unwrap() error { return e.Err }

// convert converts a producer's data to batches: older messages become one batch, and compression.type is applied.
func convert(f Framed, cfg *Config, origin Origin) (Framed, error) {
	if origin == FromClient && isOld(f.Raw) {
		b, err := upgrade(f.Raw, cfg.TimestampType)
		if err != nil {
			return f, err
		}
		f = Frame(b)
	}
	codec := int16(slices.Index(codecs, cfg.Compression))
	if codec < 0 || origin != FromClient {
		return f, nil
	}
	same := true
	var out []byte
	for _, b := range f.Batches {
		if err := b.checkSum(); err != nil {
			return f, err
		}
		packed, err := b.recompress(codec, cfg.CompressionLevels)
		if err != nil {
			return f, err
		}
		same = same && b.Attributes()&compressionMask == codec
		out = append(out, packed...)
	}
	if same || f.Err != nil {
		return f, f.Err
	}
	return Frame(out), nil
}

// check checks a producer's batches as far as possible without the log.
func (f Framed) check(cfg *Config, origin Origin) error {
	for _, b := range f.Batches {
		switch {
		case len(b) > cfg.MaxMessageBytes:
			return fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(b), cfg.MaxMessageBytes)
		case len(b) > cfg.SegmentBytes:
			return fmt.Errorf("%w: %d bytes, segment.bytes is %d", ErrListTooLarge, len(b), cfg.SegmentBytes)
		}
		var err error
		if origin == FromClient {
			err = b.fromClient(cfg)
		} else {
			err = b.check()
		}
		if err != nil {
			return err
		}
	}
	if f.Err == nil && len(f.Batches) == 0 {
		return fmt.Errorf("%w: no batch", ErrInvalidRecord)
	}
	return f.Err
}

// fromClient checks the rules for producers. Only a wrong CRC is worth a retry.
func (b Batch) fromClient(cfg *Config) error {
	if err := b.checkSum(); err != nil {
		return err
	}
	switch {
	case b.BaseOffset() != 0:
		return fmt.Errorf("%w: a producer's batch begins at offset 0, not %d", ErrInvalidRecord, b.BaseOffset())
	case b.Count() <= 0:
		return fmt.Errorf("%w: batch without records", ErrInvalidRecord)
	case b.Count() != b.lastOffsetDelta()+1:
		return fmt.Errorf("%w: %d records, last offset delta %d", ErrInvalidRecord, b.Count(), b.lastOffsetDelta())
	case b.Control():
		return fmt.Errorf("%w: clients may not write control batches", ErrInvalidRecord)
	case b.Attributes()&compressionMask > zstdCodec:
		return fmt.Errorf("%w: codec %d", ErrCompression, b.Attributes()&compressionMask)
	case b.Attributes()&appendTimeBit != 0 && !mayClaimAppendTime(cfg.TimestampType, b.MaxTimestamp()):
		return errAppendTime
	case b.ProducerID() != noProducer && b.BaseSequence() < 0:
		return fmt.Errorf("%w: producer %d sent sequence %d", ErrInvalidRecord, b.ProducerID(), b.BaseSequence())
	}
	if b.Attributes()&appendTimeBit != 0 {
		b.setCreateTime()
	}
	return b.checkRecords(cfg, time.Now().UnixMilli())
}

var errAppendTime = fmt.Errorf("%w: clients may not set the log append time", ErrInvalidTimestamp)

// mayClaimAppendTime reports whether records from a client may have the timestamp type log append time. As in Apache's
// brokers, a topic with create time accepts them and changes the type to create time.
func mayClaimAppendTime(topic TimestampType, timestamp int64) bool {
	return topic == CreateTime && timestamp >= 0
}

// mostRefused limits the invalid records listed in an answer, because there may be millions.
const mostRefused = 1000

// checkRecords checks each record, decompressed if necessary. Their number and offsets must match the header, and they
// must fill the batch. A compacted topic refuses records without a key. Timestamps must be near the clock, and the
// largest one must match the header.
func (b Batch) checkRecords(cfg *Config, now int64) error {
	scratch := scratches.Get().(*[]byte)
	defer scratches.Put(scratch)
	body := []byte(b[headerSize:])
	if codec := b.Attributes() & compressionMask; codec != 0 {
		defer b.unpack()()
		var err error
		if body, err = decompress((*scratch)[:0], codec, body); err != nil {
			return fmt.Errorf("%w: records cannot be decompressed: %v", ErrInvalidRecord, err)
		}
		if cap(body) <= maxScratch {
			*scratch = body[:0]
		}
	}
	var refused []RecordError
	kind, newest := ErrInvalidRecord, int64(-1)
	for i := range b.Count() {
		r, rest, ok := cutOutline(body)
		switch {
		case !ok:
			return fmt.Errorf("%w: record %d is cut off or malformed", ErrInvalidRecord, i)
		case r.place != int64(i):
			return fmt.Errorf("%w: record %d has the offset delta %d", ErrInvalidRecord, i, r.place)
		}
		body = rest
		timestamp := b.BaseTimestamp() + r.timestampDelta
		newest = max(newest, timestamp)
		if len(refused) == mostRefused {
			continue
		}
		switch {
		case cfg.compacts() && !r.keyed:
			refused = append(refused, RecordError{i, "a compacted topic requires records with a key"})
		case cfg.TimestampType == CreateTime && timestamp >= 0 && (now-timestamp > cfg.TimestampBefore || timestamp-now > cfg.TimestampAfter):
			refused = append(refused, RecordError{i, fmt.Sprintf("timestamp %d is more than %d ms before or %d ms after the broker's clock", timestamp, cfg.TimestampBefore, cfg.TimestampAfter)})
			kind = ErrInvalidTimestamp
		}
	}
	switch {
	case len(body) > 0:
		return fmt.Errorf("%w: %d bytes follow the last record", ErrInvalidRecord, len(body))
	case len(refused) > 0:
		return &RecordErrors{kind, refused}
	case newest != b.MaxTimestamp() && cfg.TimestampType == CreateTime:
		b.setMaxTimestamp(newest)
	}
	return nil
}

// scratches are reusable buffers for decompressing batches to check them. Larger ones are left to the garbage
// collector.
var scratches = sync.Pool{New: func() any { return new([]byte) }}

const maxScratch = 4 << 20

// outline has the parts of a record that are checked for producers.
type outline struct {
	timestampDelta, place int64
	keyed                 bool
}

// mostHeaders limits the headers of a record. An empty header takes two bytes in the record, but forty in memory.
const mostHeaders = 1 << 20

// cutOutline checks the first record of a body: length, attributes, timestamp, offset, key, value and headers must fill
// it exactly.
func cutOutline(body []byte) (o outline, rest []byte, ok bool) {
	length, n := binary.Varint(body)
	if n <= 0 || length < 1 || length > int64(len(body)-n) {
		return o, nil, false
	}
	r := fields{left: body[n+1 : n+int(length)]} // without attributes
	rest = body[n+int(length):]
	o.timestampDelta, o.place = r.number(), r.number()
	o.keyed = r.skip()
	r.skip() // value
	headers := r.number()
	r.bad = r.bad || headers > mostHeaders
	for ; headers > 0 && !r.bad; headers-- {
		r.bad = !r.skip() || r.bad // a header's key must not be null
		r.skip()
	}
	return o, rest, !r.bad && headers == 0 && len(r.left) == 0
}

// fields is the unread part of a record; bad means that it ended too early.
type fields struct {
	left []byte
	bad  bool
}

func (f *fields) number() int64 {
	v, n := binary.Varint(f.left)
	if n <= 0 {
		f.bad, f.left = true, nil
		return 0
	}
	f.left = f.left[n:]
	return v
}

// skip skips a length and its bytes; present is false for null.
func (f *fields) skip() (present bool) {
	length := f.number()
	switch {
	case length < 0:
		return false
	case length > int64(len(f.left)):
		f.bad, f.left = true, nil
	default:
		f.left = f.left[length:]
	}
	return true
}
