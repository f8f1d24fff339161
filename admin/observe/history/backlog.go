package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Backlog remembers the unread records of all groups: when they arrived, and what probes found at their beginning.
type Backlog struct {
	cluster      *Cluster
	transactions *Transactions

	Times   map[string][]PartitionTimes // by topic and partition; only for topics that groups read
	Probes  map[admin.Position]*Probe
	samples map[sampled]sample
	refused map[string]time.Time // when a broker refused to send the records of a topic

	Forbidden bool // see kclient.Config.WithoutRecords
}

func NewBacklog(cluster *Cluster, transactions *Transactions) Backlog {
	return Backlog{
		cluster:      cluster,
		transactions: transactions,
		Times:        map[string][]PartitionTimes{},
		Probes:       map[admin.Position]*Probe{},
		samples:      map[sampled]sample{},
		refused:      map[string]time.Time{},
	}
}

func (h *Backlog) ForgetTopic(topic string) {
	delete(h.Times, topic)
	delete(h.refused, topic)
	maps.DeleteFunc(h.Probes, func(at admin.Position, _ *Probe) bool { return at.Topic == topic })
	maps.DeleteFunc(h.samples, func(at sampled, _ sample) bool { return at.Topic == topic })
}

// Find returns the times of a partition, or nil.
func (h *Backlog) Find(at admin.TopicPartition) *PartitionTimes {
	if all := h.Times[at.Topic]; at.Partition >= 0 && int(at.Partition) < len(all) {
		return &all[at.Partition]
	}
	return nil
}

// track returns the times of a partition, and begins to note them.
func (h *Backlog) track(t *admin.Topic, partition int32) *PartitionTimes {
	all := h.Times[t.Name]
	if len(all) < len(t.Partitions) {
		all = append(all, make([]PartitionTimes, len(t.Partitions)-len(all))...)
		h.Times[t.Name] = all
	}
	return &all[partition]
}

// addBacklog adds what follows from the age of the oldest unread record, and the records that the group has missed.
func (h *Backlog) addBacklog(g *admin.Group, row *admin.GroupLag, t *admin.Topic, p *admin.Partition) {
	times := h.track(t, p.ID)
	row.Next = admin.Next{}
	row.Backlog = admin.Backlog{}
	row.Kept = t.Retention.Known && t.Retention.Time < 0 && t.Retention.Bytes < 0
	h.noteEmptyOffsets(row, p)
	addMissed(row, p)
	if row.Lag == 0 && row.Committed >= 0 {
		row.BehindMS = 0
	}
	if row.Committed >= 0 && row.Lag <= 0 || row.Committed < 0 && !hasUnread(row, p) {
		return
	}
	at := admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, p.Start)}
	found := h.Probes[at]
	row.Next = h.nextAt(at, found, p.End)
	if row.Next.State == admin.NextNone {
		row.BehindMS = 0
		return
	}
	at.Offset = max(at.Offset, row.Next.Offset)
	stamp := h.timestampAt(g.ID, at, found, times, g.At)
	arrived, observed := arrivalAt(times, at.Offset, stamp, g.At)
	row.Backlog = admin.Backlog{Shift: times.shift().Round(time.Second), Estimated: !observed}
	old := arrived.IsZero() || g.At.Sub(arrived) >= admin.TrendOver
	if old || row.Committed < 0 { // these times would change in every recorded moment of a group that keeps up
		row.Backlog.Oldest = stamp
		row.Backlog.Newest = times.newest
		row.Backlog.NewestEnd = times.newestEnd
		row.Backlog.WrittenAt = times.writtenAt()
	}
	if row.Committed < 0 || old && mayHaveRead(g, row) {
		return
	}
	if !arrived.IsZero() {
		row.BehindMS = max(1, g.At.Sub(arrived).Milliseconds())
		stamp = cmp.Or(stamp, arrived.Add(times.shift()))
	}
	if expected := arrived.Add(times.shift()); !old && observed && found == nil && expected.After(stamp) {
		stamp = expected // the sample is of a record that the group has long passed
	}
	row.DeletedAt = deletedAt(t.Retention, p, at.Offset, stamp, arrived, g.At)
}

// noteEmptyOffsets remembers the offsets in which a probe has found no record, because nothing shows that after their deletion.
func (h *Backlog) noteEmptyOffsets(row *admin.GroupLag, p *admin.Partition) {
	if p.End >= 0 && p.End < row.EmptyUntil { // the log was cut, or is another one
		row.EmptyUntil = 0
	}
	isIntact := row.Committed >= 0 && p.Start <= row.FirstUnread()
	if !isIntact || p.End <= row.FirstUnread() {
		return
	}
	found := h.Probes[admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, p.Start)}]
	if found != nil && found.Offset > row.FirstUnread() {
		row.EmptyUntil = min(found.Offset, p.End)
	}
}

// addMissed adds the offsets that were deleted before the group committed them.
func addMissed(row *admin.GroupLag, p *admin.Partition) {
	row.Trend.Missed = 0
	if row.Committed < 0 || p.Start < 0 {
		return
	}
	// A start that was read after the commit proves nothing: Kafka Streams deletes what it has just committed.
	if gap := max(0, p.Start-row.FirstUnread()); row.Missed < 0 || gap < row.Missed {
		row.Missed = gap
	}
	row.Missed += row.Passed
	if row.Missed > 1 { // a single offset is usually the marker of the last transaction
		row.Trend.Missed = row.Missed
	}
}

// hasUnread reports whether an available partition has offsets that a group may have to read. p may be nil.
func hasUnread(row *admin.GroupLag, p *admin.Partition) bool {
	available := p != nil && p.Leader >= 0 && p.Start >= 0
	return available && (row.Committed >= 0 || row.Member != "") && p.End > max(row.Committed, p.Start)
}

// nextAt returns the next record behind a position. Without a probe, the last stable offset still shows an open transaction.
func (h *Backlog) nextAt(at admin.Position, found *Probe, end int64) admin.Next {
	next := found.next(end)
	if h.Forbidden {
		next = admin.Next{State: admin.NextForbidden}
	}
	if next.State == admin.NextFound || next.State == admin.NextNone {
		return next
	}
	if t, ok := h.transactions.Open[at.TopicPartition]; ok && (t.Offset == at.Offset || t.Offset == at.Offset+1) {
		return admin.Next{State: admin.NextBlocked, Offset: t.Offset}
	}
	return next
}

// timestampAt returns the timestamp of a group's next record, or zero. A group that moves has left the probed record by
// the next reading, so the result lies between that record and the newest one.
func (h *Backlog) timestampAt(group string, at admin.Position, found *Probe, times *PartitionTimes, now time.Time) time.Time {
	if found != nil && !found.Dated.IsZero() {
		return found.Dated
	}
	s, ok := h.samples[sampled{group, at.TopicPartition}]
	switch {
	case !ok || at.Offset < s.offset:
		return time.Time{}
	case at.Offset <= times.newestOffset && s.offset < times.newestOffset && times.newest.After(s.dated):
		share := float64(at.Offset-s.offset) / float64(times.newestOffset-s.offset)
		if estimate := s.dated.Add(time.Duration(share * float64(times.newest.Sub(s.dated)))); times.shift() >= 0 {
			return estimate
		}
	}
	if now.Sub(s.at) > sampleKept {
		return time.Time{}
	}
	return s.dated
}

// arrivalAt returns when a record arrived, or zero, and reports whether that was observed closely. Otherwise its
// timestamp serves, unless the observations contradict it.
func arrivalAt(times *PartitionTimes, offset int64, stamp, now time.Time) (arrived time.Time, observed bool) {
	from, likely, to := times.of(offset)
	if precise(from, to, now) {
		return likely, true
	}
	to = cmp.Or(to, now)
	plausible := !stamp.IsZero() && from.Sub(stamp) <= mostBehind && stamp.Sub(to) <= MaxClockAhead
	switch {
	case !plausible, times.shift().Abs() > max(MaxClockAhead, now.Sub(stamp)/5):
		return likely, false
	case stamp.Before(from):
		return from, false
	case stamp.After(to):
		return to, false
	}
	return stamp, false
}

// deletedAt returns the earliest time at which retention may delete a record, or zero. A broker deletes whole segments,
// so the record may stay longer.
func deletedAt(r admin.Retention, p *admin.Partition, offset int64, stamp, arrived, now time.Time) (at time.Time) {
	if !r.Known || stamp.IsZero() {
		return at
	}
	// The size of a tiered partition is never known, which must not hide that its time is running out.
	expiresSoon := p.Storage.Remote && r.Time >= 0 && stamp.Add(r.Time).Sub(now) < time.Hour
	lacksSize := r.Bytes >= 0 && (p.Size < 0 || arrived.IsZero())
	if lacksSize && !expiresSoon {
		return at
	}
	if r.Time >= 0 {
		at = stamp.Add(r.Time)
	}
	if r.Bytes >= 0 && p.Size > 0 && p.Start >= 0 && p.End > p.Start {
		const far = 10 * 365 * 24 * time.Hour
		fits := float64(r.Bytes) / float64(p.Size) * float64(p.End-p.Start) // records
		left := max(0, fits-float64(p.End-offset))
		perSecond := float64(max(p.End-offset, 1)) / max(now.Sub(arrived), time.Second).Seconds()
		full := now.Add(time.Duration(min(left/perSecond, far.Seconds()) * float64(time.Second)))
		if at.IsZero() || full.Before(at) {
			at = full
		}
	}
	return at.Truncate(time.Second)
}

// resume takes over the arrivals that a recorded moment shows: those of the next records of its groups, and the
// ends of their partitions.
func (h *Backlog) resume(r *admin.Snapshot) {
	rows := map[admin.TopicPartition][]recordedRow{}
	for i := range r.Groups {
		g := &r.Groups[i]
		for j := range g.Partitions {
			if row := &g.Partitions[j]; row.End >= 0 {
				rows[row.At()] = append(rows[row.At()], recordedRow{row, g.At})
			}
		}
	}
	for at, all := range rows {
		p := h.cluster.Partition(at)
		was, ok := r.Topic(at.Topic)
		if p == nil || !ok || was.ID != h.cluster.Topics[at.Topic].ID {
			continue
		}
		times := h.track(h.cluster.Topics[at.Topic], at.Partition)
		own := times.arrivals
		until := times.restore(all)
		if own.begun != 0 {
			times.NoteEnd(until, time.UnixMilli(own.begun), own.base)
		}
		for _, s := range own.spans {
			times.NoteEnd(time.UnixMilli(s.from), time.UnixMilli(s.to), s.end)
		}
		times.restoredUntil = until
	}
}

// recordedRow is a partition of a recorded group, with the time of its reading.
type recordedRow struct {
	*admin.GroupLag
	read time.Time
}

// restore replaces the arrivals by those of recorded rows. It returns the time until which they are known.
func (t *PartitionTimes) restore(rows []recordedRow) time.Time {
	latest := slices.MaxFunc(rows, func(a, b recordedRow) int { return cmp.Or(cmp.Compare(a.End, b.End), a.read.Compare(b.read)) })
	slices.SortFunc(rows, func(a, b recordedRow) int { return cmp.Compare(a.Committed, b.Committed) })
	t.arrivals = arrivals{}
	var from time.Time
	for _, row := range rows {
		t.probedShift = cmp.Or(t.probedShift, row.Backlog.Shift)
		if row.Backlog.WrittenAt.After(t.grewAt) {
			t.grewAt = row.Backlog.WrittenAt
		}
		offset := max(row.FirstKept(), row.Next.Offset)
		arrived := row.read.Add(-row.Delay())
		observed := row.Delay() > 0 && !row.Backlog.Estimated
		if !observed || offset < t.end() || arrived.Before(from) {
			continue
		}
		t.add(from, arrived, offset)
		t.add(arrived, arrived, offset+1)
		from = arrived
	}
	t.add(from, latest.read, latest.End)
	return latest.read
}
