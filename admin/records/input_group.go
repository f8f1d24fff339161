package records

import (
	"io"
	"runtime"
	"sync/atomic"

	"kdrill/internal/background"
)

// inputGroup parses and encodes the records that have arrived together on several cores, and passes them on in their order.
// It does so before each read of the input, so a typed line never waits for the next one.
type inputGroup struct {
	input   io.Reader
	prepare func(*Record) error
	begin   func([]Record) error // nil after its call
	deliver func(line int, r *Record) error

	items []inputItem
	data  []byte // of the items
	err   error  // of the first one that has failed
}

type inputItem struct {
	line   int
	record Record
	err    error
}

const (
	maxGroupItems = 4096
	itemsAtOnce   = 16 // that a worker takes
)

// Read implements [io.Reader].
func (g *inputGroup) Read(p []byte) (int, error) {
	if err := g.flush(); err != nil {
		return 0, err
	}
	return g.input.Read(p)
}

// add takes a record that is only valid during the call.
func (g *inputGroup) add(line int, r *Record) error {
	isLast := len(g.items) >= maxGroupItems || r.Held() > largeBytes
	if g.items = append(g.items, inputItem{line: line, record: *r}); isLast {
		return g.flush()
	}
	kept := &g.items[len(g.items)-1].record
	kept.Key, kept.Value = g.keep(r.Key), g.keep(r.Value)
	return g.err
}

func (g *inputGroup) keep(data []byte) []byte {
	if len(data) == 0 {
		return data
	}
	g.data = append(g.data, data...)
	return g.data[len(g.data)-len(data) : len(g.data) : len(g.data)]
}

func (g *inputGroup) flush() error {
	if g.err != nil {
		return g.err
	}
	g.prepareAll()
	if g.err = g.announce(); g.err != nil {
		return g.err
	}

	for i := range g.items {
		item := &g.items[i]
		if item.err == nil {
			item.err = g.deliver(item.line, &item.record)
		}
		if item.err != nil {
			g.err = atLine{item.line, item.err}
			break
		}
	}
	clear(g.items)
	g.items, g.data = g.items[:0], g.data[:0]
	return g.err
}

// announce passes the first records to begin, up to the first one that has failed.
func (g *inputGroup) announce() error {
	if g.begin == nil || len(g.items) == 0 {
		return nil
	}
	first := make([]Record, 0, len(g.items))
	for i := 0; i < len(g.items) && g.items[i].err == nil; i++ {
		first = append(first, g.items[i].record)
	}
	begin := g.begin
	g.begin = nil
	return begin(first)
}

// prepareAll prepares at least the items up to the first one that fails. Each further failure might wait for a registry.
func (g *inputGroup) prepareAll() {
	var taken atomic.Int64
	work := func() {
		for end := 0; end < len(g.items); {
			end = int(taken.Add(itemsAtOnce))
			for i := end - itemsAtOnce; i < min(end, len(g.items)); i++ {
				item := &g.items[i]
				if item.err = g.prepare(&item.record); item.err != nil {
					taken.Store(int64(len(g.items)))
					return
				}
			}
		}
	}

	var workers background.Group
	for range min(runtime.GOMAXPROCS(0), maxWorkers, len(g.items)/itemsAtOnce) - 1 {
		workers.Go(work)
	}
	work()
	workers.Wait()
}
