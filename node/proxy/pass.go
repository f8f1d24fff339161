package proxy

import (
	"encoding/binary"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
)

// Most data is in large produce requests and fetch responses. They are forwarded while they arrive. Only their fields and the headers of
// their batches are read, and the records pass through the kernel.

// passes reports whether a frame can pass while it arrives. A fault may need all of it, but does not affect frames that are too large for that.
func (e *exchange) passes(size int) bool {
	return size > maxRequest || sizeBytes+size > readAhead && !e.proxy.faults.some.Load() && e.proxy.tap == nil && e.gate < standIn
}

// passProduce forwards the next request if it is a large one with records. It reports whether it did.
func (e *exchange) passProduce(size int) (done bool, err error) {
	if !e.passes(size) {
		return false, nil
	}
	if start, err := e.sends.peek(sizeBytes + 2); err != nil || binary.BigEndian.Uint16(start[sizeBytes:]) != keyProduce {
		return false, err // other protocols may not send more
	}
	if e.delaying() {
		<-e.delivered
	}
	const mostHeader = 1 << 10 // more would have to be read twice
	start, err := e.sends.peek(mostHeader)
	if err != nil {
		return false, err
	}
	h, rest, err := wire.ParseHeader(start[sizeBytes:])
	if err != nil || h.Key != keyProduce || h.Version < 3 || !e.proxy.knows(h) || e.app != nil && size <= maxRequest && e.app.mayRepeat() {
		return false, nil // the usual way can report what is wrong
	}
	a := &asked{Header: h, at: time.Now()}
	e.recognize(a, nil)
	w := &walk{stream: e.sends, left: sizeBytes + size, version: h.Version, flexible: h.Version >= 9}
	w.skip(len(start) - len(rest))
	if w.flexible {
		w.tags()
	}
	transaction, acks := w.text(), w.int16()
	a.noResponse, a.isWeak, a.visible = acks == 0, acks == 1, acks == allReplicas && transaction == ""
	w.skip(4) // timeout
	if !a.noResponse {
		e.push(a)
	}
	var to []waits.Partition
	w.partitions(13, func(topic string, id [16]byte) {
		at := waits.Partition{Topic: e.proxy.topic(topic, id), Number: int32(w.int32())}
		if w.err != nil {
			return
		}
		to = append(to, at)
		e.app.writes(e, a, at) // before the records: a broker that hangs may not take them
		b := w.batches()
		e.app.holds(a, at, b.created)
		a.records += b.records
	})
	e.mu.Lock()
	a.writes = to
	e.mu.Unlock()
	if err := w.finish(); err != nil {
		return true, err
	}
	e.app.sends(a)
	return true, nil
}

// passFetch forwards the response to a request if it is a large one with records. It reports whether it did.
func (e *exchange) passFetch(a *asked, size int) (done bool, err error) {
	if a.Key != keyFetch || a.Version < 4 || a.own || a.fault != nil || a.refusal != nil || !e.proxy.knows(a.Header) || !e.passes(size) {
		return false, nil
	}
	e.out.Lock()
	defer e.out.Unlock()
	w := &walk{stream: e.gets, left: sizeBytes + size, version: a.Version, flexible: a.Version >= 12}
	w.skip(sizeBytes + 4) // correlation id
	if w.flexible {
		w.tags()
	}
	w.skip(4) // throttle time
	code := 0
	if a.Version >= 7 {
		code = w.int16()
		w.skip(4) // session
	}
	var parts []delivered
	w.partitions(13, func(topic string, id [16]byte) {
		d := delivered{Partition: waits.Partition{Topic: e.proxy.topic(topic, id), Number: int32(w.int32())}, code: int16(w.int16())}
		w.skip(8 + 8) // high watermark and last stable offset
		if a.Version >= 5 {
			w.skip(8) // start of the log
		}
		for range w.length() { // aborted transactions
			if w.skip(8 + 8); w.flexible {
				w.tags()
			}
			if w.err != nil {
				return
			}
		}
		if a.Version >= 11 {
			w.skip(4) // preferred replica
		}
		d.batches = w.batches()
		parts = append(parts, d)
	})
	if a.Version >= 16 && w.err == nil {
		w.leaders(e.entrance)
	}
	if err := w.finish(); err != nil {
		return true, err
	}
	e.answered()
	e.app.delivers(e, a, int16(code), parts)
	if err := e.gets.flush(); err != nil {
		return true, err
	}
	return true, e.flush()
}

// leaders replaces the addresses of new leaders at the end of a fetch response (KIP-951). The size of the response is already sent, so that addresses
// with another length are hidden: the client then asks for metadata, as it does with brokers that do not send them.
func (w *walk) leaders(in *entrance) {
	if w.left < 2 || w.left > readAhead {
		return
	}
	tags, err := w.peek(w.left)
	if err != nil || tags[0] == 0 {
		return
	}
	request := &kmsg.FetchRequest{Version: w.version}
	const start = 4 + 2 + 4 + 1 // throttle time, error, session, no topics
	r := request.ResponseKind().(*kmsg.FetchResponse)
	r.SetVersion(w.version)
	if r.ReadFrom(append(append(make([]byte, start-1, start+len(tags)), 1), tags...)) != nil || !in.rewrite(r) {
		return
	}
	if changed := r.AppendTo(nil)[start:]; len(changed) == len(tags) {
		copy(tags, changed)
		return
	}
	const unknownTag = 127
	tags[1] = unknownTag
}
