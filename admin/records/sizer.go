package records

import (
	"encoding/binary"
	"io"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// mostMeasured limits the bytes that one [Sizer] unpacks, because a small batch may expand to gigabytes.
const mostMeasured = 128 << 20

// Sizer measures the records of one response without keeping them. The zero value is ready for use.
type Sizer struct {
	unpacker
	in       window
	measured int64
}

// Close releases the decompressors.
func (s *Sizer) Close() { s.close() }

// Size returns the uncompressed bytes of the key, value and headers of a batch's first record from an offset on.
// It returns 0 if they are unknown.
func (s *Sizer) Size(sent []byte, from int64) int64 {
	var batch kmsg.RecordBatch
	if batch.ReadFrom(sent) != nil || s.measured >= mostMeasured {
		return 0
	}
	unpacked, err := s.open(kgo.CompressionCodecType(batch.Attributes&codecMask), batch.Records)
	if err != nil {
		return 0
	}
	allowed := &io.LimitedReader{R: unpacked, N: mostMeasured - s.measured}
	defer func() { s.measured = mostMeasured - allowed.N }()
	s.in.data, s.in.more = nil, allowed
	for range batch.NumRecords {
		delta, size, err := measureRecord(&s.in)
		if err != nil {
			return 0
		}
		if batch.FirstOffset+delta >= from {
			return size
		}
	}
	return 0
}

func measureRecord(in *window) (offsetDelta, size int64, err error) {
	f := fields{in: in, left: binary.MaxVarintLen64}
	f.left = f.varint()
	f.skip(1)  // attributes
	f.varint() // timestamp
	offsetDelta = f.varint()
	skipKeyAndValue := func() {
		for range 2 {
			length := max(0, f.varint())
			f.skip(length)
			size += length
		}
	}
	skipKeyAndValue()
	for headers := f.varint(); headers > 0 && f.err == nil; headers-- {
		skipKeyAndValue()
	}
	f.skip(f.left)
	return offsetDelta, size, f.err
}
