package check

import (
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/node/proxy"
)

// refusal is a write that a fault has refused for good. The writes that were in flight behind it get the same error, as they would from a broker
// that fails for a moment. Otherwise the broker would report a gap in their sequence numbers, which ends some idempotent producers without any mistake.
type refusal struct {
	err     string
	topic   string // empty if the whole request was refused
	until   time.Time
	batches map[sequence]int32
}

// sequence identifies the batches that a producer numbers together.
type sequence struct {
	waits.Partition
	producer int64
	epoch    int16
}

// sequences returns the first sequence number of each idempotent batch that a request has for a topic, or for any if it is empty.
func sequences(r *proxy.Request, topic string) map[sequence]int32 {
	all := map[sequence]int32{}
	for _, b := range batchesOf(r) {
		if b.isIdempotent() && (topic == "" || b.Topic == topic) {
			all[sequence{b.Partition, b.data.ProducerID(), b.data.ProducerEpoch()}] = b.data.BaseSequence()
		}
	}
	return all
}

// follows reports whether a request continues the numbers of the refused write.
func (f *refusal) follows(r *proxy.Request) (follows bool) {
	if time.Now().After(f.until) {
		return false
	}
	batches := sequences(r, f.topic)
	for s, first := range batches {
		if refused, ok := f.batches[s]; ok && first > refused {
			follows = true
		} else { // the producer has filled the gap
			delete(f.batches, s)
		}
	}
	for s, first := range batches {
		if _, ok := f.batches[s]; follows && !ok { // its other partitions are refused, too
			f.batches[s] = first
		}
	}
	return follows
}
