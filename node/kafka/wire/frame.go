package wire

import (
	"encoding/binary"
	"fmt"
	"io"
)

// firstRead limits the memory that is allocated before any payload has arrived. Most frames fit.
const firstRead = 4 << 20

// readFrame reads one frame into buf, or into a larger buffer if necessary, and returns its payload. io.EOF means that
// the peer closed the connection between two frames.
func readFrame(r io.Reader, buf []byte, most int) ([]byte, error) {
	size, err := readSize(r, most)
	if err != nil {
		return nil, err
	}
	return readPayload(r, buf, size)
}

func readSize(r io.Reader, most int) (int, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, err
	}
	size := int(int32(binary.BigEndian.Uint32(head[:])))
	if size < 0 || size > most {
		return 0, malformed("frame of %d bytes; the limit is %d", size, most)
	}
	return size, nil
}

// readPayload reads size bytes into buf. If buf is too small, it grows fourfold as bytes arrive.
func readPayload(r io.Reader, buf []byte, size int) ([]byte, error) {
	have := 0
	for {
		next := min(size, max(4*have, firstRead, cap(buf)))
		if next > cap(buf) {
			grown := make([]byte, next)
			copy(grown, buf[:have])
			buf = grown
		}
		buf = buf[:next]
		if _, err := io.ReadFull(r, buf[have:]); err != nil {
			return nil, unexpectedEOF(err)
		}
		if have = next; have == size {
			return buf, nil
		}
	}
}

func unexpectedEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// beginFrame reserves space for the size, and endFrame sets it.
func beginFrame(dst []byte) []byte { return append(dst[:0], 0, 0, 0, 0) }

func endFrame(frame []byte) []byte {
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

// malformedError reports an invalid frame, as opposed to a connection error.
type malformedError struct{ error }

func malformed(format string, args ...any) error {
	return malformedError{fmt.Errorf(format, args...)}
}
