package recording

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"kdrill/internal/stored"
)

const titleWords = "kdrill recording "

// title is the first line of a file.
var title = titleOf(stored.Format)

func titleOf(format int) string { return titleWords + strconv.Itoa(format) + "\n" }

// kind says what a block contains. None is the first letter of the title, since files may be joined.
type kind byte

const (
	repeat  kind = 'T' // the title again, which has no checksum itself; since format 12
	columns kind = 'C' // names of columns, one in each line; they apply to the moments after it
	whole   kind = 'W' // a moment as a difference to an empty one
	change  kind = 'D' // a moment as a difference to the one before it
	events  kind = 'E' // events as lines of JSON
	story   kind = 'F' // the records of some faults, as JSON
	begin   kind = 'B' // empty; promises an end, so that a file that was cut between two blocks is recognised
	end     kind = 'Z' // empty
)

// header is the start of a block.
//
//	0  kind
//	1  size of the contents, 4 bytes
//	5  time in milliseconds since 1970, 8 bytes
//	13 CRC-32C of the 13 bytes above and of the contents
type header struct {
	kind kind
	size int
	at   time.Time
	sum  uint32
}

const (
	headerSize = 17
	mostBlock  = 64 << 20 // bytes of the contents, also when they are unpacked

	// mostMemory limits the events of a file, and each of its moments. A few hundred bytes may unpack to a full block.
	mostMemory = 256_000_000
	lineMemory = 256  // of an event or a column, besides its text
	mostChain  = 1000 // differences after a complete moment
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// appendBlock appends a header and the compressed contents.
func appendBlock(to []byte, k kind, at time.Time, contents []byte) []byte {
	start := len(to)
	to = append(to, make([]byte, headerSize)...)
	to = packer().EncodeAll(contents, to)
	h := to[start : start+headerSize]
	h[0] = byte(k)
	binary.BigEndian.PutUint32(h[1:], uint32(len(to)-start-headerSize))
	binary.BigEndian.PutUint64(h[5:], uint64(at.UnixMilli()))
	sum := crc32.Update(crc32.Checksum(h[:13], castagnoli), castagnoli, to[start+headerSize:])
	binary.BigEndian.PutUint32(h[13:], sum)
	return to
}

// checkedTitle returns the beginning of a file. Without the repetition, a lost digit would turn it into one of an older format.
func checkedTitle() []byte {
	return appendBlock([]byte(title), repeat, time.UnixMilli(0), []byte(title))
}

// errDamaged is part of all errors about wrong contents.
var errDamaged = errors.New("the file is damaged")

var (
	errCut      = errors.New("the end of the file is missing")
	errTooLarge = fmt.Errorf("its contents need more than %d MB of memory", mostMemory/1_000_000)
)

func parseHeader(b []byte) (header, error) {
	h := header{kind(b[0]), int(binary.BigEndian.Uint32(b[1:])), time.UnixMilli(int64(binary.BigEndian.Uint64(b[5:]))), binary.BigEndian.Uint32(b[13:])}
	if h.kind < 'A' || h.kind > 'Z' || h.size > mostBlock {
		return h, errDamaged
	}
	return h, nil
}

// check returns an error if the header or the contents have changed since they were written.
func (h header) check(raw, contents []byte) error {
	if crc32.Update(crc32.Checksum(raw[:13], castagnoli), castagnoli, contents) != h.sum {
		return errDamaged
	}
	return nil
}

// parseTitle returns the format in the first line of a file.
func parseTitle(line string) (format int, err error) {
	number, isOurs := strings.CutPrefix(line, titleWords)
	format, err = strconv.Atoi(strings.TrimSuffix(number, "\n"))
	if !isOurs || err != nil || format < 1 {
		return 0, ErrNoRecording
	}
	return format, stored.Check(format)
}

// ErrNoRecording is returned for files that are no recordings.
var ErrNoRecording = errors.New("this is no recording of kdrill")

// packer and unpacker are created on first use, because they need memory.
var (
	packer = sync.OnceValue(func() *zstd.Encoder {
		e, err := zstd.NewWriter(io.Discard, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(1<<20), zstd.WithEncoderCRC(false))
		if err != nil {
			panic(err) // the options are constant
		}
		return e
	})
	unpacker = sync.OnceValue(func() *zstd.Decoder {
		d, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxMemory(mostBlock))
		if err != nil {
			panic(err)
		}
		return d
	})
)
