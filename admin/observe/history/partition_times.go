package history

import (
	"slices"
	"time"

	"kdrill/admin"
)

// PartitionTimes has both clocks of a partition's records: their arrivals, and samples of their timestamps.
type PartitionTimes struct {
	arrivals
	restoredUntil time.Time // the time of the recorded reading that the first own one continues
	grewAt        time.Time // when its end last moved, zero if that was not observed

	newest       time.Time // the greatest timestamp, zero if it is unknown
	newestOffset int64
	askedAt      time.Time     // when newest was requested
	scheduledAt  time.Time     // the same for the latest request, which may be unanswered
	probedShift  time.Duration // the difference of both clocks at the last probe

	// The ends of a tiered partition at askedAt and scheduledAt. Its greatest timestamp only changes with its end.
	newestEnd, scheduledEnd int64
}

// Timestamps count as the time of arrival within these limits. Producers collect and retry records for a while.
const (
	MaxClockAhead = 5 * time.Second
	mostBehind    = 30 * time.Second
)

// NoteEnd adds an end that was read at a time. The reading before was at from.
func (t *PartitionTimes) NoteEnd(from, at time.Time, end int64) {
	if from.Before(t.restoredUntil) {
		from = t.restoredUntil
	}
	switch {
	case t.begun == 0 || end <= t.end():
	case at.Sub(from) > RecordedLately:
		t.grewAt = from
	default:
		t.grewAt = at
	}
	t.add(from, at, end)
}

// NoteTimestamp compares the timestamp of a record with its arrival.
func (t *PartitionTimes) NoteTimestamp(offset int64, stamp time.Time) {
	from, _, to := t.of(offset)
	switch {
	case to.IsZero():
	case stamp.Sub(to) > MaxClockAhead:
		t.probedShift = stamp.Sub(to)
	case from.IsZero():
	case from.Sub(stamp) > mostBehind:
		t.probedShift = stamp.Sub(from)
	default:
		t.probedShift = 0
	}
}

// shift returns by how much timestamps are ahead of the arrival, or 0 if no difference was observed.
func (t *PartitionTimes) shift() time.Duration {
	if t.probedShift != 0 || t.newest.IsZero() {
		return t.probedShift
	}
	if ahead := t.newest.Sub(t.askedAt); ahead > MaxClockAhead {
		return ahead
	}
	for _, s := range slices.Backward(t.spans) {
		if s.to > t.askedAt.UnixMilli() {
			continue
		}
		if behind := time.UnixMilli(s.from).Sub(t.newest); behind > mostBehind {
			return -behind
		}
		break
	}
	return 0
}

// writtenAt returns when the last record arrived, or zero. A timestamp in the future counts as a write of this moment.
func (t *PartitionTimes) writtenAt() time.Time {
	switch {
	case t.newest.After(t.askedAt) && t.grewAt.IsZero():
		return t.askedAt
	case t.newest.After(t.askedAt), t.grewAt.After(t.newest):
		return t.grewAt
	}
	return t.newest
}

// NewestDue returns the partitions with unread records whose greatest timestamp is older than every, by leader.
func (h *Groups) NewestDue(now time.Time, every time.Duration) map[int32]PartitionList {
	due := map[int32]PartitionList{}
	for _, g := range h.cluster.Groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			p := h.cluster.Partition(row.At())
			times := h.backlog.Find(row.At())
			if times == nil || !hasUnread(row, p) || now.Sub(times.scheduledAt) < every {
				continue
			}
			times.scheduledAt = now
			if times.newestEnd == p.End {
				times.askedAt = now
				continue
			}
			if p.Storage.Remote {
				times.scheduledEnd = p.End
			}
			due[p.Leader] = due[p.Leader].With(row.At())
		}
	}
	return due
}

// ApplyNewest processes the greatest timestamp of a partition. A stray record from the future hides those after it.
func (h *Backlog) ApplyNewest(at admin.TopicPartition, offset int64, stamp time.Time) {
	const lastRecords = 10
	times := h.Find(at)
	if times == nil {
		return
	}
	times.askedAt = times.scheduledAt
	times.newestEnd = times.scheduledEnd
	if stamp.Sub(times.askedAt) > MaxClockAhead && offset < times.end()-lastRecords {
		stamp = time.Time{}
	}
	times.newest = stamp
	times.newestOffset = offset
}

// ClockSearches returns the searches for records that have just arrived in some partitions, by leader.
func (h *Backlog) ClockSearches(partitions map[admin.TopicPartition]bool) map[int32][]Search {
	due := map[int32][]Search{}
	for at := range partitions {
		p := h.cluster.Partition(at)
		times := h.Find(at)
		if p == nil || times == nil || len(times.spans) == 0 || h.Forbidden || !h.refused[at.Topic].IsZero() {
			continue
		}
		first := times.base
		if n := len(times.spans); n > 1 {
			first = times.spans[n-2].end
		}
		if times.shift() == 0 && h.cluster.Answers(p.Leader) {
			position := admin.Position{TopicPartition: at, Offset: first}
			s := Search{Position: position, TopicID: h.cluster.Topics[at.Topic].ID, From: first, Bytes: 8 * ProbeBytes}
			due[p.Leader] = append(due[p.Leader], s)
		}
	}
	return due
}
