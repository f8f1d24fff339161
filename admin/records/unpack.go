package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	mostUnpacked = 1 << 30   // bytes of a batch; clients do not read larger ones either
	mostWindow   = 128 << 20 // window size of zstd's highest level
	mostBlock    = 64 << 20  // bytes of a snappy block, which is decompressed at once
)

// unpacker decompresses batches as a stream, so that a few bytes that expand to gigabytes need no more memory than
// others.
type unpacker struct {
	gzip gzip.Reader
	lz4  lz4Reader
	zstd *zstd.Decoder
}

// lz4Reader is an [lz4.Reader], whose generic tables each importing package would compile again.
type lz4Reader interface {
	io.Reader
	Reset(io.Reader)
}

func (u *unpacker) close() {
	if u.zstd != nil {
		u.zstd.Close()
	}
}

// open returns a reader for compressed data. codec is the number in a batch's attributes.
func (u *unpacker) open(codec kgo.CompressionCodecType, packed []byte) (r io.Reader, err error) {
	in := bytes.NewReader(packed)
	switch codec {
	case kgo.CodecNone:
		return in, nil
	case kgo.CodecGzip:
		r, err = &u.gzip, u.gzip.Reset(in)
	case kgo.CodecSnappy:
		r = &snappyReader{packed: bytes.TrimPrefix(packed, xerial), framed: bytes.HasPrefix(packed, xerial)}
	case kgo.CodecLz4:
		if u.lz4 == nil {
			u.lz4 = lz4.NewReader(nil)
		}
		u.lz4.Reset(in)
		r = u.lz4
	case kgo.CodecZstd:
		if u.zstd == nil {
			u.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(mostWindow))
		}
		if err == nil {
			r, err = u.zstd, u.zstd.Reset(in)
		}
	default:
		err = fmt.Errorf("compression %d is not known", codec)
	}
	return &limited{r, mostUnpacked}, err
}

// limited returns an error at its limit, unlike [io.LimitedReader].
type limited struct {
	io.Reader
	left int64
}

func (l *limited) Read(p []byte) (int, error) {
	n, err := l.Reader.Read(p)
	if l.left -= int64(n); l.left < 0 {
		return 0, fmt.Errorf("it unpacks to more than %d bytes", mostUnpacked)
	}
	return n, err
}

// Java producers frame snappy: this mark and two versions (int32), then length (int32) and block, repeatedly. Others
// write a single block.
var xerial = []byte{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1}

type snappyReader struct {
	packed []byte
	framed bool
	buffer []byte // reused for each block
	block  []byte // the unread part of the current block
}

func (s *snappyReader) Read(p []byte) (int, error) {
	for len(s.block) == 0 {
		if len(s.packed) == 0 {
			return 0, io.EOF
		}
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	n := copy(p, s.block)
	s.block = s.block[n:]
	return n, nil
}

func (s *snappyReader) next() error {
	size := uint64(len(s.packed))
	if s.framed {
		if size < 4 {
			return io.ErrUnexpectedEOF
		}
		size = uint64(binary.BigEndian.Uint32(s.packed))
		s.packed = s.packed[4:]
	}
	if size > uint64(len(s.packed)) {
		return io.ErrUnexpectedEOF
	}
	block := s.packed[:size]
	s.packed = s.packed[size:]
	n, err := snappy.DecodedLen(block)
	switch {
	case err != nil:
		return err
	case n > 32*len(block): // three bytes expand to 64 at most
		return errors.New("a block of snappy claims more than it can hold")
	case n > mostBlock:
		return fmt.Errorf("a block of snappy has %d bytes, more than %d", n, mostBlock)
	}
	if cap(s.buffer) < n {
		s.buffer = make([]byte, n)
	}
	s.block, err = snappy.Decode(s.buffer[:n], block)
	return err
}
