package observe

import (
	"time"

	"kdrill/admin"
)

// A high watermark that stands still is evidence only if the leader has records above it. Other queries already read the ends of some
// leaders' logs, so this costs no request.

// stalledAfter is far longer than a follower's fetch, and than its pause after an error.
const stalledAfter = 3 * time.Second

// noteLogEnds remembers the partitions for which a leader has records that may be unconfirmed.
func (w *world) noteLogEnds(broker int32, ends map[admin.TopicPartition]int64, now time.Time) {
	since := w.partitionHistory.UnconfirmedSince
	for at, end := range ends {
		p := w.Partition(at)
		if p == nil || p.Leader != broker || len(p.ISR) < 2 {
			continue
		}
		if isAbove := p.End >= 0 && end > p.End; isAbove && since[at].IsZero() {
			since[at] = now
		}
	}
}

// noteWatermark compares a high watermark with the known one, before it replaces that. askedAt is the time of the request.
func (w *world) noteWatermark(at admin.TopicPartition, watermark int64, askedAt time.Time) {
	since, isUnconfirmed := w.partitionHistory.UnconfirmedSince[at]
	if !isUnconfirmed {
		return
	}
	w.change(at.Topic, at.Partition, func(p *admin.Partition) {
		p.IsStalled = watermark == p.End && askedAt.Sub(since) >= stalledAfter
		if watermark != p.End {
			delete(w.partitionHistory.UnconfirmedSince, at)
		}
	})
}
