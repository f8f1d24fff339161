package wire

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Memory limits the memory for requests on all connections of a broker together. A large request reserves its share
// before it is read, and releases it after its response. If no memory is free, its client waits, as with Kafka's
// queued.max.request.bytes. Small requests do not wait, so a broker full of large requests still answers heartbeats.
//
// A nil Memory has no limit.
type Memory struct {
	limit     int64
	semaphore *semaphore.Weighted
	kept      atomic.Int64 // buffers kept by connections between requests
}

// NewMemory creates a Memory with a limit for large requests. A quarter of that is the limit for the buffers that
// connections keep.
func NewMemory(most int64) *Memory {
	return &Memory{limit: most, semaphore: semaphore.NewWeighted(most)}
}

const (
	// smallRequest is the size up to which requests do not wait for memory, and buffers do not count.
	smallRequest = 16 << 10
	// maxWithoutRecords limits requests without records. The largest ones send brokers the state of all partitions.
	// This limit is enough for 300,000.
	maxWithoutRecords = 16 << 20
	// largeFrameTimeout limits the time for a large request to arrive, because others wait for its memory. Producers
	// time out after the same period (request.timeout.ms).
	largeFrameTimeout = 30 * time.Second
)

// reservation is the memory that one request has reserved.
type reservation struct {
	from *semaphore.Weighted // nil: nothing reserved
	size int64
}

// reserve waits until n bytes are free. A request larger than the limit reserves everything.
func (m *Memory) reserve(ctx context.Context, n int) (reservation, error) {
	if m == nil {
		return reservation{}, nil
	}
	r := reservation{m.semaphore, min(int64(n), m.limit)}
	if err := r.from.Acquire(ctx, r.size); err != nil {
		return reservation{}, err
	}
	return r, nil
}

// release releases the memory.
func (r *reservation) release() {
	if r.from != nil {
		r.from.Release(r.size)
	}
	r.from = nil
}

// keep adds more, which may be negative, to the bytes kept by connections. It returns false if that would exceed the
// limit.
func (m *Memory) keep(more int64) bool {
	if m == nil || m.kept.Add(more) <= m.limit/4 || more <= 0 {
		return true
	}
	m.kept.Add(-more)
	return false
}

// keepBuffer is the largest buffer that a connection keeps between requests.
const keepBuffer = 4 << 20

// buffer is reusable memory of a connection.
type buffer struct {
	free    []byte // nil while in use
	counted int64
}

// use returns the buffer, which must not be used again before keep.
func (b *buffer) use() []byte {
	free := b.free
	b.free = nil
	return free
}

// keep stores memory for the next use, unless it is too large or the connections already keep too much. Nil releases
// the buffer.
func (b *buffer) keep(m *Memory, memory []byte) {
	size := int64(cap(memory))
	if size <= smallRequest {
		size = 0
	}
	if size > keepBuffer || !m.keep(size-b.counted) {
		memory, size = nil, 0
		m.keep(-b.counted)
	}
	b.free, b.counted = memory, size
}

// readRequest reads the next frame, after reserving memory for it.
func (c *served) readRequest(ctx context.Context) ([]byte, error) {
	size, err := readSize(c.in, c.limit())
	if err == nil && size > smallRequest {
		err = c.reserveMemory(ctx, size)
	}
	if err != nil {
		return nil, err
	}
	return readPayload(c.in, c.read.use(), size)
}

// reserveMemory reserves the memory for a large frame and its decoded form. The frame must then arrive within
// largeFrameTimeout.
func (c *served) reserveMemory(ctx context.Context, size int) error {
	head, err := c.in.Peek(2)
	if err != nil {
		return unexpectedEOF(err)
	}
	key := int16(binary.BigEndian.Uint16(head))
	if key != keyProduce && size > maxWithoutRecords {
		return malformed("%s of %d bytes; the limit is %d", kmsg.NameForKey(key), size, maxWithoutRecords)
	}
	if c.reservation, err = c.Memory.reserve(ctx, size+maxMemory(key, size)); err != nil {
		return err
	}
	return c.conn.SetReadDeadline(time.Now().Add(largeFrameTimeout))
}
