package records

import (
	"context"
	"runtime"
	"sync/atomic"

	"kdrill/internal/background"
	"kdrill/internal/packed"
)

const (
	chunkBytes   = 128 << 10 // enough work to be worth a goroutine
	chunkRecords = 512
	largeBytes   = 256 << 10 // such a record may need many times its size while it is parsed, so only one is processed at a time
	decodedBytes = 1 << 20   // a worker leaves the rest of a chunk that has grown to this size
	maxWorkers   = 8         // a leader returns no more chunks of a partition at once
)

// pipeline decodes and filters records on several cores, while its owner reads the next ones. The owner receives them in their order, and
// does everything that has a state: counting, reporting and delivering.
//
// It holds a chunk for each worker, and nothing between two calls of [pipeline.run].
type pipeline struct {
	spec     *Spec
	selector *selector
	workers  int // 0 if the owner does all the work

	seeksOnlyText bool // no filter is an expression, or needs the engine for regular expressions

	open    *chunk   // receives the next records
	started []*chunk // the oldest first
	free    []*chunk
	stopped atomic.Bool

	take   func(r *Record, isMatch bool) error
	err    error // of take, or of the context
	failed int64 // the offset of that error
}

// chunk is a sequence of records for one worker.
type chunk struct {
	records  []Record
	bytes    int
	decoded  int       // the number of records that are decoded
	verdicts []Verdict // of the first records
	first    int       // the index of the first record among all of the tail
	filters  Filters
	working  background.Group
}

func newPipeline(spec *Spec, s *selector) *pipeline {
	p := &pipeline{spec: spec, selector: s, seeksOnlyText: !spec.HasFilters() || spec.Filters.SeeksOnlyText()}
	if cores := runtime.GOMAXPROCS(0); cores > 1 {
		p.workers = min(cores, maxWorkers)
	}
	return p
}

// recordSource passes the records of one partition to add, and returns the next offset to read. add may change a record, but not keep it.
type recordSource func(add func(*Record) error) (next int64, err error)

// run calls take for each record of a source. The record is only valid during the call. If take fails, next is the offset of its record.
func (p *pipeline) run(ctx context.Context, source recordSource, take func(r *Record, isMatch bool) error) (next int64, err error) {
	p.take, p.err = take, nil
	p.stopped.Store(false)
	next, err = source(func(r *Record) error {
		p.add(ctx, r)
		return p.err
	})
	p.flush(ctx)
	if p.err != nil {
		return p.failed, p.err
	}
	return next, err
}

// isForOwner reports whether the owner processes a record itself: if that is quicker than passing it on, or may need much memory.
func (p *pipeline) isForOwner(r *Record) bool {
	hasSchemaID := len(r.Value) > 0 && r.Value[0] == 0
	if p.workers == 0 || p.seeksOnlyText && !hasSchemaID {
		return true
	}
	return r.Held()+len(r.Headers)*headerBytes > largeBytes || packed.MayBePacked(r.Value)
}

func (p *pipeline) add(ctx context.Context, r *Record) {
	if p.isForOwner(r) {
		if p.flush(ctx); p.mayContinue(ctx, r) {
			p.spec.decode(ctx, r)
			p.deliver(r, p.selector.selects(r))
		}
		return
	}
	if p.open == nil {
		p.open = p.emptyChunk()
		p.open.first = p.selector.tested
	}
	p.selector.tested++
	c := p.open
	c.records = append(c.records, *r)
	c.bytes += r.Held() + len(r.Headers)*headerBytes
	if c.bytes < chunkBytes && len(c.records) < chunkRecords {
		return
	}
	p.open = nil
	p.started = append(p.started, c)
	c.working.Go(func() { p.work(ctx, c) })
	if len(p.started) > p.workers {
		p.finish(ctx, p.started[0])
		p.started = p.started[1:]
	}
}

func (p *pipeline) emptyChunk() *chunk {
	last := len(p.free) - 1
	switch {
	case last < 0 && p.spec.HasFilters():
		return &chunk{filters: p.spec.Filters.Clone()}
	case last < 0:
		return new(chunk)
	}
	c := p.free[last]
	p.free = p.free[:last]
	return c
}

// work decodes and tests the records of a chunk, until one turns out to be large or slow.
func (p *pipeline) work(ctx context.Context, c *chunk) {
	held := 0
	for i := 0; i < len(c.records) && !p.stopped.Load() && ctx.Err() == nil; i++ {
		r := &c.records[i]
		p.spec.decode(ctx, r)
		c.decoded++
		size := len(r.KeyAs.JSON) + len(r.ValueAs.JSON)
		if held += size; size > largeBytes || held > decodedBytes {
			return
		}
		if c.verdicts = append(c.verdicts, examine(c.filters, r, c.first+i)); c.verdicts[i].IsOverLimit {
			return // only the owner can give up
		}
	}
}

// flush delivers all records. The owner works on the last ones itself, so that a few records need no goroutine.
func (p *pipeline) flush(ctx context.Context) {
	if p.open != nil {
		if len(p.started) > 0 {
			p.work(ctx, p.open)
		}
		p.started = append(p.started, p.open)
	}
	for _, c := range p.started {
		p.finish(ctx, c)
	}
	p.open, p.started = nil, nil
}

// finish delivers the records of a chunk, and does the work that its worker has left.
func (p *pipeline) finish(ctx context.Context, c *chunk) {
	c.working.Wait()
	for i := 0; i < len(c.records) && p.mayContinue(ctx, &c.records[i]); i++ {
		r := &c.records[i]
		if i >= c.decoded {
			p.spec.decode(ctx, r)
		}
		if i < len(c.verdicts) {
			p.deliver(r, p.selector.accept(r, c.verdicts[i]))
			continue
		}
		p.deliver(r, p.selector.accept(r, examine(c.filters, r, c.first+i)))
		*r = Record{} // it may be large
	}
	clear(c.records)
	c.records, c.verdicts, c.bytes, c.decoded = c.records[:0], c.verdicts[:0], 0, 0
	p.free = append(p.free, c)
}

// mayContinue reports whether the next record is processed. A filter may take up to a second for each.
func (p *pipeline) mayContinue(ctx context.Context, next *Record) bool {
	if p.err == nil && ctx.Err() != nil {
		p.err, p.failed = ctx.Err(), next.Offset
	}
	return p.err == nil
}

func (p *pipeline) deliver(r *Record, isMatch bool) {
	if isMatch {
		r.cut(p.spec.Most)
	}
	if p.err = p.selector.check(); p.err == nil {
		p.err = p.take(r, isMatch)
	}
	if p.err != nil {
		p.failed = r.Offset
		p.stopped.Store(true)
	}
}
