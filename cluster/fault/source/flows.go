package source

import (
	"cmp"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
)

// flows finds the partitions that get no records. One can work, and still get none: its producer may wait for a paused leader long after
// the election. No state shows that, but the end offsets do. Only a cluster that is small enough to be read whole has them.
type flows struct {
	byPartition map[admin.TopicPartition]flow
}

type flow struct {
	pulse
	leader    int32
	electedAt time.Time // zero after the first growth
	// hasElected reports that an election has come since the last records.
	hasElected bool

	// A reading that finds the same end proves that no record came since the one before. The first and the last of those readings since
	// the growth limit a silence. They are zero until there is one.
	stillFrom, stillUntil time.Time
}

func (f *flows) addReading(l *list, r reading) {
	s := r.running
	if s.Large() || len(f.byPartition) > s.PartitionCount() { // the ends are not all read, or a topic was deleted
		l.eachOpen(func(silence failure.Span) { l.end(keyOf(&silence), failure.After(s.At)) }, failure.NoRecords)
		f.byPartition = nil
		return
	}
	if f.byPartition == nil {
		f.byPartition = map[admin.TopicPartition]flow{}
	}

	for _, t := range s.Topics {
		for i := 0; !t.Internal && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if b, isKnown := s.Broker(p.Leader); isKnown && b.Serves() && p.End >= 0 {
				f.follow(l, admin.TopicPartition{Topic: t.Name, Partition: p.ID}, p, b.AllEndsAt, r.status.StoppedWriters[t.Name])
			}
		}
	}
}

// follow takes the end of a partition. Its silence also ends when kdrill stops a writer of the topic.
func (f *flows) follow(l *list, at admin.TopicPartition, p *admin.Partition, readAt, writerStopped time.Time) {
	before := f.byPartition[at]
	if !readAt.After(before.readAt) {
		return
	}
	now := before.next(p, readAt)
	if writerStopped.After(now.steadySince) {
		now.steadySince, now.grewAt = time.Time{}, time.Time{}
	}
	f.byPartition[at] = now

	switch {
	case now.isSilent() && !before.isSilent():
		subject := failure.Subject{Name: at.String(), Partitions: []admin.TopicPartition{at}}
		l.begin(failure.Span{Subject: subject, State: failure.NoRecords, From: failure.Between(now.grewAt, now.stillFrom)})
	case before.isSilent() && !now.isSilent(), before.grewAt.IsZero() && !now.grewAt.IsZero(): // another process may have begun it
		l.end(key{name: at.String(), state: failure.NoRecords}, failure.Between(cmp.Or(before.stillUntil, before.readAt), readAt))
	}
}

// isSilent also needs a reading with the same end. Until then, the growth that [flow.next] has ignored may have been new records.
func (f flow) isSilent() bool { return !f.stillFrom.IsZero() && f.pulse.isSilent() }

// next ignores the growth across an election, and the first one after it: the new leader confirms records that it has fetched before.
// That holds only for the first election since the last records. If the preferred leader takes over later, it has no such records, and a
// growth across that election shows that the producer is back.
func (f flow) next(p *admin.Partition, at time.Time) flow {
	const confirmsWithin = 1500 * time.Millisecond
	if p.End == f.value && !f.readAt.IsZero() {
		f.stillFrom, f.stillUntil = cmp.Or(f.stillFrom, f.readAt), at
	}

	switch {
	case p.Leader != f.leader && !f.readAt.IsZero() && !f.hasElected:
		f.electedAt, f.hasElected, f.value = at, true, p.End
	case p.End != f.value && at.Sub(f.electedAt) < confirmsWithin:
		f.electedAt, f.value = time.Time{}, p.End
	}
	f.leader, f.pulse = p.Leader, f.pulse.next(p.End, at)
	if f.grewAt.Equal(at) {
		f.stillFrom, f.stillUntil, f.hasElected = time.Time{}, time.Time{}, false
	}
	return f
}
