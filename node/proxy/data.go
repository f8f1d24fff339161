package proxy

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
)

// This file has the faults for data in transit. The records in the cluster never change.

// limitRate waits as long as a slow connection would need for a produce request or a fetch response.
func (e *exchange) limitRate(a *asked, size int) {
	f := e.fault(onData, a)
	if f == nil || e.app == nil {
		return
	}
	over := time.NewTimer(e.proxy.faults.reserve(f, e.app, size))
	defer over.Stop()
	select {
	case <-over.C:
	case <-f.ctx.Done():
	case <-e.left:
	}
}

// damage applies a fault to the records in a response, and reports whether they have changed.
func (e *exchange) damage(a *asked, response kmsg.Response) (changed bool) {
	f := e.fault(onRecords, a)
	if f == nil {
		return false
	}
	apply := func(topic string, id [16]byte, records *[]byte) {
		if f.Topic != "" && f.Topic != e.proxy.topic(topic, id) {
			return
		}
		if f.Corrupt {
			changed = corrupt(*records) || changed
		} else if renamed := hideSchemas(*records); renamed != nil {
			*records, changed = renamed, true
		}
	}
	switch r := response.(type) {
	case *kmsg.FetchResponse:
		for _, t := range r.Topics {
			for i := range t.Partitions {
				apply(t.Topic, t.TopicID, &t.Partitions[i].RecordBatches)
			}
		}
	case *kmsg.ShareFetchResponse:
		for _, t := range r.Topics {
			for i := range t.Partitions {
				apply("", t.TopicID, &t.Partitions[i].Records)
			}
		}
	}
	if !changed {
		e.proxy.faults.miss(f)
	}
	return changed
}

// corrupt changes a byte in the middle of the first batch, so that the checksum is wrong. It reports whether there is a batch.
func corrupt(records []byte) bool {
	for b, err := range log.Batches(records) {
		if err != nil {
			return false
		}
		if body := b.Packed(); len(body) > 0 && !b.Control() {
			body[len(body)/2] ^= 0xff
			return true
		}
	}
	return false
}

// hideSchemas replaces the schema ids in the values of records by one that no registry has. It returns nil if no value has one.
func hideSchemas(records []byte) (changed []byte) {
	rest := records
	for b, err := range log.Batches(records) {
		if err != nil {
			break
		}
		rest = rest[len(b):]
		next, err := b.Overwrite(hideSchema)
		if err != nil || next == nil {
			next = b
		} else if changed == nil {
			changed = append(make([]byte, 0, len(records)), records[:len(records)-len(rest)-len(b)]...)
		}
		if changed != nil {
			changed = append(changed, next...)
		}
	}
	if changed != nil {
		changed = append(changed, rest...) // an incomplete batch at the end
	}
	return changed
}

// hideSchema replaces the schema id in a value. Serializers write it before the data: a zero byte, and then the id as
// four bytes. Ids begin with 1.
func hideSchema(value []byte) bool {
	if len(value) < 5 || value[0] != 0 {
		return false
	}
	id := value[1:5]
	if n := int32(binary.BigEndian.Uint32(id)); n <= 0 {
		return false
	}
	binary.BigEndian.PutUint32(id, math.MaxInt32)
	return true
}
