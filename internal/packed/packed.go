// Package packed unpacks values that an application has compressed. It is safe for concurrent use.
package packed

import (
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

const (
	// Limit is the largest unpacked size of [Open], in bytes.
	Limit = 1_000_000
	// windowLimit is the window that RFC 8878 recommends decoders to support.
	windowLimit = 8 << 20
)

// format is a kind of compression.
type format struct {
	name string
	open func(io.Reader) (io.Reader, error) // nil if kdrill only recognises the format
}

// formatOf recognises a format by the mark at the beginning of data. It returns the zero value for other data.
func formatOf(data []byte) format {
	begins := func(mark string) bool { return len(data) >= len(mark) && string(data[:len(mark)]) == mark }
	switch {
	case begins("\x1f\x8b\x08"):
		return format{"gzip", func(in io.Reader) (io.Reader, error) { return gzip.NewReader(in) }}
	case begins("\x28\xb5\x2f\xfd"):
		return format{"zstd", openZstd}
	case begins("\x04\x22\x4d\x18"):
		return format{"lz4", func(in io.Reader) (io.Reader, error) { return lz4.NewReader(in), nil }}
	case begins("\xff\x06\x00\x00sNaPpY"):
		return format{"snappy", func(in io.Reader) (io.Reader, error) { return snappy.NewReader(in), nil }}
	case begins("BZh") && len(data) > 4 && bytes.HasPrefix(data[4:], []byte("1AY&SY")):
		return format{"bzip2", func(in io.Reader) (io.Reader, error) { return bzip2.NewReader(in), nil }}
	case begins("\x82SNAPPY\x00"):
		return format{name: "snappy-java"}
	case begins("LZ4Block"):
		return format{name: "lz4-java"}
	case begins("\xfd7zXZ\x00"):
		return format{name: "xz"}
	case begins("PK\x03\x04"):
		return format{name: "zip"}
	}
	return format{}
}

// NameOf returns the compression with whose mark data begins, such as gzip, or "".
func NameOf(data []byte) string { return formatOf(data).name }

// HasMark reports whether data begins with the mark of a compression.
func HasMark(data []byte) bool { return formatOf(data).name != "" }

// MayBePacked reports whether [Open] would try to unpack data.
func MayBePacked(data []byte) bool { return HasMark(data) || hasZlibHeader(data) }

// Open is [OpenUpTo] with [Limit].
func Open(data []byte) (content []byte, format string, err error) { return OpenUpTo(data, Limit) }

// OpenUpTo returns the content of compressed data, and the name of its format. For all other data, it returns zero values. If the
// content has more than limit bytes, it returns the beginning and an error.
func OpenUpTo(data []byte, limit int) (content []byte, name string, err error) {
	f := formatOf(data)
	mayBeZlib := f.name == "" && hasZlibHeader(data)
	if mayBeZlib {
		f = format{"zlib", func(in io.Reader) (io.Reader, error) { return zlib.NewReader(in) }}
	}
	if f.name == "" {
		return nil, "", nil
	}
	content, err = f.read(data, limit)
	switch {
	case err == nil:
		return content, f.name, nil
	case mayBeZlib && content == nil: // its two bytes also begin other data, such as the text x^2
		return nil, "", nil
	}
	return content, f.name, fmt.Errorf("cannot unpack its %s: %w", f.name, err)
}

// hasZlibHeader recognises the four levels of RFC 1950 with the usual window.
func hasZlibHeader(data []byte) bool {
	return len(data) > 2 && data[0] == 0x78 && bytes.IndexByte([]byte("\x01\x5e\x9c\xda"), data[1]) >= 0
}

func openZstd(in io.Reader) (io.Reader, error) {
	// With a concurrency of 1, the decoder starts no goroutine, and need not be closed.
	return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(windowLimit))
}

func (f format) read(data []byte, limit int) ([]byte, error) {
	if f.open == nil {
		return nil, errors.New("the format is not supported")
	}
	in, err := f.open(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(io.LimitReader(in, int64(limit)+1))
	switch {
	case len(content) > limit:
		return content[:limit], fmt.Errorf("the content is larger than %d MB", limit/1_000_000)
	case err != nil:
		return nil, err
	}
	return content, nil
}
