package proxy

import (
	"encoding/binary"
	"errors"
	"net"
	"sync"
)

// stream forwards one direction of a connection. It reads ahead, so that small frames need few system calls. Data that is not read passes through the
// kernel only.
//
// The buffer has three parts: buf[sent:at] has passed but is not sent yet, buf[at:end] was read ahead, and the rest is free.
type stream struct {
	from, to      net.Conn
	buf           []byte // nil if it is empty
	sent, at, end int
	ended         bool    // from has ended, as opposed to an error of to
	shared        *[]byte // the buffer, if small is not enough
	small         [2 << 10]byte
}

const (
	// maxFrame is more than any broker accepts or sends. It limits what is read because of a size alone.
	maxFrame = 1 << 30
	// maxRequest is the default of socket.request.max.bytes, and the largest request that is kept in memory. Larger produce requests pass while they arrive.
	maxRequest = 100 << 20
	// readAhead is the size from which data passes through the kernel, and the largest frame that is always read as a whole.
	readAhead = 32 << 10
	// sharedBuffer is enough for several requests of most clients.
	sharedBuffer = 256 << 10
	// mostShared is the size above which a buffer is not kept for other frames.
	mostShared = 8 << 20
)

var sharedBuffers = sync.Pool{New: func() any { return new(make([]byte, sharedBuffer)) }}

var errFrame = errors.New("the size of a frame is not valid")

// peek returns the next n bytes, which stay in the stream. They are valid until the next call.
func (s *stream) peek(n int) ([]byte, error) {
	for s.end-s.at < n {
		if err := s.makeRoom(n); err != nil {
			return s.buf[s.at:s.end], err
		}
		read, err := s.from.Read(s.buf[s.end:])
		s.end += read
		if err != nil && s.end-s.at < n {
			s.ended = true
			return s.buf[s.at:s.end], err
		}
	}
	return s.buf[s.at : s.at+n], nil
}

// makeRoom sends what has passed, and makes room to read some of the next n bytes.
func (s *stream) makeRoom(n int) error {
	if err := s.flush(); err != nil {
		return err
	}
	if s.buf == nil {
		s.buf = s.small[:]
	}
	if s.at > 0 {
		s.end = copy(s.buf, s.buf[s.at:s.end])
		s.sent, s.at = 0, 0
	}
	if n <= len(s.buf) || s.shared != nil && s.end < len(s.buf) {
		return nil
	}
	larger := sharedBuffers.Get().(*[]byte)
	switch {
	case len(*larger) > s.end:
	case s.end >= mostShared: // further steps would leave more garbage than the frame has bytes
		*larger = make([]byte, n)
	default:
		*larger = make([]byte, min(2*s.end, n)) // as much as has arrived, because the size of a frame may be wrong
	}
	copy(*larger, s.buf[:s.end])
	s.release()
	s.buf, s.shared = *larger, larger
	return nil
}

// release returns a shared buffer.
func (s *stream) release() {
	if s.shared != nil && len(*s.shared) <= mostShared {
		sharedBuffers.Put(s.shared)
	}
	s.buf, s.shared = nil, nil
}

// pass forwards the next n bytes. The last ones wait in the buffer until the stream reads again, or until flush, so that the receiver cannot respond
// before that.
func (s *stream) pass(n int) error {
	for n > 0 {
		if s.at == s.end {
			if n > readAhead {
				if possible, err := s.splice(n - 1); err != nil {
					return err
				} else if possible {
					n = 1
				}
			}
			if _, err := s.peek(min(n, readAhead)); err != nil {
				return err
			}
		}
		part := min(n, s.end-s.at)
		s.at, n = s.at+part, n-part
	}
	return nil
}

// flush sends what has passed.
func (s *stream) flush() (err error) {
	if s.sent < s.at {
		_, err = s.to.Write(s.buf[s.sent:s.at])
	}
	if s.sent = s.at; s.at == s.end {
		s.release()
		s.sent, s.at, s.end = 0, 0, 0
	}
	return err
}

// drop removes the next n bytes, which were read ahead, instead of forwarding them.
func (s *stream) drop(n int) {
	s.at += n
	s.sent = s.at
}

// Read reads the next bytes, which are then not forwarded.
func (s *stream) Read(b []byte) (int, error) {
	if s.at == s.end {
		return s.from.Read(b)
	}
	n := copy(b, s.buf[s.at:s.end])
	s.drop(n)
	return n, nil
}

// size returns the size of the next frame. The frame begins with this number, which is not part of its size.
func (s *stream) size() (int, error) {
	head, err := s.peek(sizeBytes)
	if err != nil {
		return 0, err
	}
	size := int(int32(binary.BigEndian.Uint32(head)))
	if size < 0 || size > maxFrame {
		return 0, errFrame
	}
	return size, nil
}

const sizeBytes = 4

// frame sends what has passed, and returns the next frame. It is valid until it is sent or dropped.
func (s *stream) frame(size int) ([]byte, error) {
	if err := s.flush(); err != nil {
		return nil, err
	}
	all, err := s.peek(sizeBytes + size)
	if err != nil {
		return nil, err
	}
	return all[sizeBytes:], nil
}

// sendFrame sends the frame that was returned last.
func (s *stream) sendFrame(size int) error {
	s.at += sizeBytes + size
	return s.flush()
}

// dropFrame removes the frame that was returned last.
func (s *stream) dropFrame(size int) { s.drop(sizeBytes + size) }
