// Package packed unpacks values that an application has compressed with gzip or zstd. It is safe for concurrent use.
package packed

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

const (
	// Limit is the largest unpacked size in bytes.
	Limit = 1_000_000
	// windowLimit is the window that RFC 8878 recommends decoders to support.
	windowLimit = 8 << 20
)

// Open returns the content of data, and "gzip" or "zstd". For all other data, it returns zero values.
func Open(data []byte) (content []byte, format string, err error) {
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b\x08")):
		format = "gzip"
		content, err = openGzip(data)
	case bytes.HasPrefix(data, []byte("\x28\xb5\x2f\xfd")):
		format = "zstd"
		content, err = openZstd(data)
	}
	if err != nil {
		return nil, format, fmt.Errorf("cannot unpack its %s: %w", format, err)
	}
	return content, format, nil
}

func openGzip(data []byte) ([]byte, error) {
	in, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return readLimited(in)
}

func openZstd(data []byte) ([]byte, error) {
	in, err := zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(windowLimit))
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return readLimited(in)
}

func readLimited(in io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(in, Limit+1))
	if len(content) > Limit {
		return nil, errors.New("the content is larger than 1 MB")
	}
	return content, err
}
