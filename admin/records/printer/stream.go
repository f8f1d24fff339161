// Package printer converts records to the output of kdrill tail: text, values, a format with kcat's tokens, JSON and CSV.
//
// A [Stream] collects records in chunks. A [Printer] converts each chunk on another goroutine, and the stream writes the results in
// their order. So reading, converting and writing overlap, and the memory is that of a few chunks.
//
// A stream and its printer belong to one goroutine.
package printer

import (
	"io"
	"runtime"
	"sync/atomic"

	"kdrill/admin/records"
	"kdrill/internal/background"
)

// Printer converts records to bytes.
type Printer interface {
	// Next is called for each chunk, in their order. It returns the function that appends the chunk's output, which may run at the
	// same time as those of other chunks.
	Next(list []records.Record) func(out []byte) []byte
}

const (
	chunkBytes   = 128 << 10 // enough work to be worth a goroutine
	chunkRecords = 512
	maxWorkers   = 8

	// largeBytes is the size from which a chunk is the only one in memory, because its output may be several times larger.
	largeBytes = 1 << 20

	sampleRecords = 1000 // in the first chunk of a stream that waits for a sample, unless they reach largeBytes
)

// Stream prints records.
type Stream struct {
	// AwaitsSample makes the first chunk large, even after [Stream.Flush]. A printer with columns derives them from it.
	AwaitsSample bool

	printer  Printer
	open     *chunk // receives the next records; nil if there are none
	hasBegun bool   // the printer has got a chunk

	free, queue  chan *chunk // each has room for all chunks
	writing      background.Tasks
	failure      atomic.Pointer[error]
	written      atomic.Int64 // records
	writtenBytes atomic.Int64
}

type chunk struct {
	records    []records.Record
	bytes      int
	out        []byte
	converting background.Group
}

// NewStream returns a stream that must be closed. It calls failed after the first error of w, on another goroutine.
func NewStream(w io.Writer, p Printer, failed func()) *Stream {
	chunks := min(runtime.GOMAXPROCS(0), maxWorkers) + 2 // one is filled and one is written meanwhile
	s := &Stream{printer: p, free: make(chan *chunk, chunks), queue: make(chan *chunk, chunks)}
	for range chunks {
		s.free <- new(chunk)
	}
	s.writing.Go(func() { s.write(w, failed) })
	return s
}

// Add prints a record, at the latest after the next [Stream.Flush]. It waits while the writer is slow, and returns its error.
func (s *Stream) Add(r *records.Record) error {
	if s.open == nil {
		s.open = <-s.free
	}
	c := s.open
	c.records = append(c.records, *r)
	c.bytes += r.Held()

	isFull := c.bytes >= chunkBytes || len(c.records) >= chunkRecords
	if s.isSampling() {
		isFull = len(c.records) >= sampleRecords
	}
	if isLarge := c.bytes >= largeBytes; isLarge {
		s.start()
		s.drain()
	} else if isFull {
		s.start()
	}
	return s.err()
}

// Flush begins to print the added records, without waiting for further ones.
func (s *Stream) Flush() {
	if s.open != nil && !s.isSampling() {
		s.start()
	}
}

// Drain waits until all added records are written, or the writer has failed.
func (s *Stream) Drain() {
	if s.open != nil {
		s.start()
	}
	s.drain()
}

// Close waits until all records are written, and returns the first error of the writer.
func (s *Stream) Close() error {
	if s.open == nil && !s.hasBegun { // the printer may have a heading
		s.open = <-s.free
	}
	if s.open != nil {
		s.start()
	}
	s.Abandon()
	return s.err()
}

// Abandon is [Stream.Close] without a heading, and without the records since the last chunk.
func (s *Stream) Abandon() {
	close(s.queue)
	s.writing.Wait()
}

// Written returns the number of records that are written whole. Any goroutine may call it.
func (s *Stream) Written() int { return int(s.written.Load()) }

// WrittenBytes returns the size of at least the records that an earlier call of [Stream.Written] has counted.
func (s *Stream) WrittenBytes() int64 { return s.writtenBytes.Load() }

func (s *Stream) isSampling() bool { return s.AwaitsSample && !s.hasBegun }

func (s *Stream) err() error {
	if err := s.failure.Load(); err != nil {
		return *err
	}
	return nil
}

func (s *Stream) start() {
	c := s.open
	s.open = nil
	s.hasBegun = true

	convert := s.printer.Next(c.records)
	c.converting.Go(func() { c.out = convert(c.out[:0]) })
	s.queue <- c
}

// drain waits until all chunks are written.
func (s *Stream) drain() {
	all := make([]*chunk, cap(s.free))
	for i := range all {
		all[i] = <-s.free
	}
	for _, c := range all {
		s.free <- c
	}
}

func (s *Stream) write(w io.Writer, failed func()) {
	for c := range s.queue {
		c.converting.Wait()
		if len(c.out) > 0 && s.err() == nil {
			if _, err := w.Write(c.out); err != nil {
				s.failure.Store(&err)
				failed()
			}
		}
		if s.err() == nil {
			s.writtenBytes.Add(int64(len(c.out)))
			s.written.Add(int64(len(c.records)))
		}

		clear(c.records)
		c.records = c.records[:0]
		c.bytes = 0
		if cap(c.out) > largeBytes {
			c.out = nil
		}
		s.free <- c
	}
}

// eachRecord is [Printer.Next] for a printer that converts each record on its own.
func eachRecord(list []records.Record, appendRecord func(out []byte, r *records.Record) []byte) func([]byte) []byte {
	return func(out []byte) []byte {
		for i := range list {
			out = appendRecord(out, &list[i])
		}
		return out
	}
}
