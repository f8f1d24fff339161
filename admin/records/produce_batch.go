package records

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// outgoing is a batch of records for one partition. Records are encoded when they are added, into a single buffer with
// the layout of format 2:
//
//	offset 8 | length 4 | leader epoch 4 | format 1 | checksum 4 | attributes 2 | last offset delta 4 | first time 8 | last time 8 |
//	producer id 8 | producer epoch 2 | first sequence 4 | number of records 4 | records
type outgoing struct {
	data    []byte
	records int32
	bytes   int64 // of keys and values
	first   int64 // the time of the first record, in milliseconds
	latest  int64
	began   time.Time // when the first record was added
	ended   time.Time // when the last one was
	held    int64     // bytes that count for mostBuffered
	sealed  bool      // compressed, with the final header
	origins Place     // of a copy: the first offset that the batch has from each partition of the source

	stop     func()  // cancels its request
	answer   *result // the leader's answer, nil while it is pending
	doubtful bool    // it may be in the log, but no leader has confirmed that
}

// The positions of fields in a batch.
const (
	attributesAt  = 21
	lastDeltaAt   = 23
	firstTimeAt   = 27
	lastTimeAt    = 35
	producerAt    = 43
	epochAt       = 51
	sequenceAt    = 53
	countAt       = 57
	recordsAt     = 61
	mostOfLengths = 64 // maximum bytes for the lengths and deltas of a record, without headers
)

// newOutgoing returns an empty batch. It reuses the buffer if that is not nil.
func newOutgoing(buffer []byte, now time.Time) *outgoing {
	if cap(buffer) < recordsAt {
		buffer = make([]byte, recordsAt, 4<<10)
	}
	return &outgoing{data: buffer[:recordsAt], began: now}
}

// due returns when the batch must be sent even if it is not full. A batch that fills quickly waits longer, because large
// requests are cheaper.
func (b *outgoing) due() time.Time {
	if b.records < 100 {
		return b.began.Add(linger)
	}
	return b.began.Add(10 * linger)
}

// sizeOf returns the maximum size of a record in a batch, in bytes.
func sizeOf(r *Record) int {
	n := mostOfLengths + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += 2*binary.MaxVarintLen32 + len(h.Key) + len(h.Value)
	}
	return n
}

// add encodes a record with a time in milliseconds, and returns the number of added bytes. The difference of two times
// may overflow, and readers reverse the overflow.
func (b *outgoing) add(r *Record, ms int64, now time.Time) int64 {
	b.ended = now
	if b.records == 0 {
		b.first, b.latest = ms, ms
	}
	b.latest = max(b.latest, ms)
	delta, offset := ms-b.first, int64(b.records)
	size := 1 + lengthOf(delta) + lengthOf(offset) + lengthOfBytes(r.Key) + lengthOfBytes(r.Value) + lengthOf(int64(len(r.Headers)))
	for _, h := range r.Headers {
		size += lengthOf(int64(len(h.Key))) + len(h.Key) + lengthOfBytes(h.Value)
	}
	data := binary.AppendVarint(b.data, int64(size))
	data = append(data, 0) // attributes, which are unused
	data = binary.AppendVarint(data, delta)
	data = binary.AppendVarint(data, offset)
	data = appendBytes(data, r.Key)
	data = appendBytes(data, r.Value)
	data = binary.AppendVarint(data, int64(len(r.Headers)))
	for _, h := range r.Headers {
		data = binary.AppendVarint(data, int64(len(h.Key)))
		data = append(data, h.Key...)
		data = appendBytes(data, h.Value)
	}
	grown := int64(len(data) - len(b.data))
	b.data = data
	b.records++
	b.held += grown
	b.bytes += int64(len(r.Key) + len(r.Value))
	return grown
}

func appendBytes(data, value []byte) []byte {
	if value == nil {
		return binary.AppendVarint(data, -1)
	}
	return append(binary.AppendVarint(data, int64(len(value))), value...)
}

func lengthOfBytes(value []byte) int {
	if value == nil {
		return 1
	}
	return lengthOf(int64(len(value))) + len(value)
}

// lengthOf returns the size of a number as a varint.
func lengthOf(n int64) int {
	u := uint64(n)<<1 ^ uint64(n>>63)
	length := 1
	for ; u >= 0x80; u >>= 7 {
		length++
	}
	return length
}

// split divides a batch that is too large for its topic. It returns nil for a single record.
func (b *outgoing) split() (parts []*outgoing) {
	all := batchReader{most: math.MaxInt32, lost: func(string) {}}
	defer all.close()
	_, err := all.each(b.data, 0, 0, func(r Record) error {
		if r.Cut != (Cut{}) {
			return errLength
		}
		n := len(parts)
		if n == 0 || parts[n-1].records >= (b.records+1)/2 || parts[n-1].bytes > b.bytes/2 {
			parts = append(parts, newOutgoing(nil, b.began))
			parts[n].origins = b.origins
			n++
		}
		parts[n-1].add(&r, r.Time.UnixMilli(), b.ended)
		return nil
	})
	if err != nil || len(parts) < 2 {
		return nil
	}
	return parts
}

// seal compresses the records and writes the header, except for the fields of [outgoing.stamp].
func (b *outgoing) seal(compressor kgo.Compressor) {
	if b.sealed {
		return
	}
	b.sealed = true
	codec := kgo.CodecNone
	if compressor != nil {
		var packed []byte
		if packed, codec = compressor.Compress(new(bytes.Buffer), b.data[recordsAt:]); codec != kgo.CodecNone && len(packed) < len(b.data)-recordsAt {
			b.data = append(b.data[:recordsAt], packed...)
		} else {
			codec = kgo.CodecNone
		}
	}
	clear(b.data[:recordsAt])
	binary.BigEndian.PutUint32(b.data[lengthAt:], uint32(len(b.data)-lengthEnd))
	binary.BigEndian.PutUint32(b.data[lengthEnd:], ^uint32(0)) // unknown: the leader writes its epoch
	b.data[formatAt] = 2
	b.data[attributesAt+1] = byte(codec)
	binary.BigEndian.PutUint32(b.data[lastDeltaAt:], uint32(b.records-1))
	binary.BigEndian.PutUint64(b.data[firstTimeAt:], uint64(b.first))
	binary.BigEndian.PutUint64(b.data[lastTimeAt:], uint64(b.latest))
	binary.BigEndian.PutUint32(b.data[countAt:], uint32(b.records))
}

// stamp writes the producer, the sequence number and the checksum.
func (b *outgoing) stamp(id identity, sequence int32) {
	if id.id < 0 {
		sequence = -1
	}
	binary.BigEndian.PutUint64(b.data[producerAt:], uint64(id.id))
	binary.BigEndian.PutUint16(b.data[epochAt:], uint16(id.epoch))
	binary.BigEndian.PutUint32(b.data[sequenceAt:], uint32(sequence))
	binary.BigEndian.PutUint32(b.data[checkedAt-4:], crc32.Checksum(b.data[checkedAt:], castagnoli))
}
