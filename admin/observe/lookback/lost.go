package lookback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// deletion is a tombstone of a committed offset, with what preceded and followed it.
type deletion struct {
	at         time.Time
	from, next int64     // the commits around it, -1 if the log has none
	fromAt     time.Time // of the commit before it
	returnedAt time.Time // of the first later member or commit, or zero
}

// deletions returns the last deletion of each partition's offset before a time, except for the user's own and restored ones.
func (l *Log) deletions(until time.Time) map[admin.TopicPartition]*deletion {
	all := map[admin.TopicPartition]*deletion{}
	last := map[admin.TopicPartition]Entry{}
	var awaitingReturn []*deletion
	for _, e := range l.Entries {
		if e.isDeletion() {
			d := &deletion{at: e.At, from: -1, next: -1}
			if before, isKnown := last[e.TopicPartition]; isKnown {
				d.from, d.fromAt = before.Offset, before.At
			}
			all[e.TopicPartition] = d
			awaitingReturn = append(awaitingReturn, d)
			continue
		}

		if e.Kind == Commit || (e.Kind != Leave && len(e.Members) > 0) {
			for _, d := range awaitingReturn {
				d.returnedAt = e.At
			}
			awaitingReturn = nil
		}
		if d := all[e.TopicPartition]; d != nil && d.next < 0 {
			d.next = e.Offset
		}
		last[e.TopicPartition] = e
	}
	maps.DeleteFunc(all, func(_ admin.TopicPartition, d *deletion) bool {
		isRestored := d.from >= 0 && d.next == d.from
		return isRestored || l.isOwnChange(d.at) || d.at.After(until)
	})
	return all
}

// LostOffsets returns the offsets of a group that have expired or were deleted, by partition. For a group that exists, these are only
// the partitions that it reads again, and their time is that of its return.
func (r *Result) LostOffsets(g *admin.Group) (lost admin.Rewind) {
	deletions := r.Logs[g.ID].deletions(cmp.Or(g.At, r.At))
	for _, at := range slices.SortedFunc(maps.Keys(deletions), admin.TopicPartition.Compare) {
		d := deletions[at]
		t, exists := r.cluster.Topic(at.Topic)
		isRead := slices.ContainsFunc(g.Of(at.Topic), func(p admin.GroupLag) bool { return p.Partition == at.Partition })
		isDropped := len(g.Partitions) > 0 && !isRead
		if !exists || isDropped || r.wasOfFormerTopic(at, d) || len(lost.Partitions) == admin.MostOffsetChanges {
			continue
		}

		change := admin.OffsetChange{TopicPartition: at, TopicID: t.ID, From: d.from, To: -1}
		d.addSkipped(&change, r.Writes[at])
		lost.Partitions = append(lost.Partitions, change)
		lost.At = latest(lost.At, latest(d.at, d.returnedAt))
	}
	return lost
}

// wasOfFormerTopic reports whether an offset has disappeared with a topic that was then created again.
func (r *Result) wasOfFormerTopic(at admin.TopicPartition, d *deletion) bool {
	p, exists := r.cluster.Partition(at)
	if !exists || (p.End >= 0 && d.from > p.End) {
		return true
	}
	writes := r.Writes[at]
	return len(writes) > 0 && (writes.EndAt(d.at) == 0 || writes.EndAt(d.at.Add(finestStep)) < d.from)
}

// addSkipped concludes where the group has begun again. Kafka stores only its first commit, which follows some reading. If that is
// near the end, the group has either begun there, or has read everything again in a moment.
func (d *deletion) addSkipped(change *admin.OffsetChange, writes Curve) {
	if d.from < 0 || d.returnedAt.IsZero() {
		return
	}

	isCovered := writes.Covers(d.returnedAt.Add(-finestStep))
	switch {
	case d.next >= 0 && d.next < d.from:
		change.To = d.next
	case d.returnedAt.Sub(d.fromAt) < finestStep: // a consumer without members has kept running
	case d.next >= 0 && isCovered && d.next < writes.EndAt(d.returnedAt.Add(-finestStep)): // it has begun at the oldest record
	case d.next >= 0 && isCovered:
		change.MaybeSkipped = max(0, min(d.next, writes.EndAt(d.returnedAt))-d.from)
	case d.next >= 0:
		change.MaybeSkipped = d.next - d.from
	case isCovered:
		change.MaybeSkipped = max(0, writes.EndAt(d.returnedAt)-d.from)
	default:
		return
	}
	change.IsSkipKnown = true
}
