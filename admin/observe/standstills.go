package observe

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe/history"
)

// A follower that stops right after a fetch holds the blocked records, so no comparison shows it behind while writes wait. Only the
// leader knows that it has not confirmed them, and drops it from the ISR. The standstill of the high watermark before that drop is
// therefore the outage of that follower. It lies within the first and the last reading, so it is a lower limit.

// dropShowsWithin is how long after the last reading of a standstill the metadata and a comparison may show the dropped follower.
const dropShowsWithin = 5 * time.Second

// noteStandstill takes a reading in which the high watermark has not moved. Until the leader has records above it, the producers may
// only have paused, so the standstill begins again with each reading.
func (w *world) noteStandstill(at admin.TopicPartition, p *admin.Partition, askedAt time.Time) {
	h := &w.partitionHistory
	known := h.Standstills[at]
	switch isKnown := known.IsBlocked() && known.Continues(p); {
	case isKnown && len(p.ISR) > 1 && w.Topics[at.Topic].ISRShortfall(p) == "": // otherwise writes no longer wait for a follower
		known.To = askedAt
	case !isKnown && isBusy(p):
		known = w.newStandstill(at, p, askedAt)
	default:
		return
	}

	h.Standstills[at] = known
	if known.IsBlocked() && askedAt.Sub(known.BlockedAt) >= admin.LateAfter { // the records of a burst are confirmed sooner
		h.Waits[at] = known
	}
}

func (w *world) newStandstill(at admin.TopicPartition, p *admin.Partition, askedAt time.Time) history.Standstill {
	from := askedAt
	if times := w.EndsAt[at.Topic]; int(at.Partition) < len(times) && askedAt.Sub(times[at.Partition]) < admin.StalledAfter {
		nextWrite := times[at.Partition].Add(time.Duration(float64(time.Second) / p.PerSecond)) // nothing waits before it
		from = slices.MinFunc([]time.Time{nextWrite, askedAt}, time.Time.Compare)
	}
	return history.Standstill{
		Standstill: admin.Standstill{From: from, To: askedAt}, Watermark: p.End, Leader: p.Leader, ISR: p.ISR,
		BlockedAt: w.partitionHistory.UnconfirmedSince[at], LeaderEnd: w.partitionHistory.Comparisons.Of(at, p.Leader).LeaderEnd,
	}
}

// noteBlocked takes the end of a leader's log, which is above the high watermark.
func (w *world) noteBlocked(at admin.TopicPartition, p *admin.Partition, leaderEnd int64, now time.Time) {
	known, exists := w.partitionHistory.Standstills[at]
	if !exists || !known.Continues(p) {
		return
	}
	if !known.IsBlocked() {
		known.BlockedAt = now
	}
	known.LeaderEnd = leaderEnd
	w.partitionHistory.Standstills[at] = known
}

// blameDropped marks the followers as stuck that a leader has dropped after a standstill, unless they have copied later records.
func (w *world) blameDropped(c *admin.ReplicaComparison, p *admin.Partition) {
	known, hasWaited := w.partitionHistory.Waits[c.TopicPartition]
	if !hasWaited || known.Leader != p.Leader {
		return
	}
	for i, f := range c.Followers {
		wasDropped := slices.Contains(known.ISR, f.Broker) && p.Lacks(f.Broker)
		if wasDropped && f.End <= known.LeaderEnd && !c.IsStuck(f.Broker) {
			c.Followers[i].BehindSince, c.Followers[i].WasInISR = known.From, true
		}
	}
}

// addStandstills gives the comparisons of a snapshot their standstills, because a reading may be later than its comparison.
func (w *world) addStandstills(s *admin.Snapshot) {
	h := &w.partitionHistory
	isOver := func(_ admin.TopicPartition, known history.Standstill) bool {
		return s.At.Sub(known.To) > dropShowsWithin
	}
	maps.DeleteFunc(h.Standstills, isOver)
	maps.DeleteFunc(h.Waits, isOver)
	if len(h.Standstills) == 0 {
		return
	}

	s.Comparisons = slices.Clone(s.Comparisons)
	for i, c := range s.Comparisons {
		known, hasWaited := h.Waits[c.TopicPartition]
		if !hasWaited {
			known = h.Standstills[c.TopicPartition]
		}
		if known.IsBlocked() && known.Leader == c.Leader {
			s.Comparisons[i].Standstill = known.Standstill
		}
	}
}
