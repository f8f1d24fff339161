package history

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Brokers has the measurements of brokers that a single response does not contain. Their summary is each broker's
// [admin.BrokerHistory].
type Brokers struct {
	cluster *Cluster

	reportedAt map[int32]time.Time // when a broker joined or left according to one other broker, which may be outdated
	DecidedAt  map[int32]time.Time // the same time according to the KRaft controllers

	responseTimes map[int32][]time.Duration // the latest ones, oldest first
	ElectedAt     time.Time                 // the last change of any partition's leader
	LateAt        time.Time                 // when a follower was last found late

	ReplicaEnds     admin.ReplicaEnds
	FollowersHidden bool // followers do not report the ends of their logs
}

func NewBrokers(cluster *Cluster) Brokers {
	return Brokers{
		cluster:       cluster,
		reportedAt:    map[int32]time.Time{},
		DecidedAt:     map[int32]time.Time{},
		responseTimes: map[int32][]time.Duration{},
	}
}

// TakeChangeTime returns when a broker joined or left, after a reading has shown the change. decided reports whether
// the time comes from the controllers, which know it before the brokers.
func (h *Brokers) TakeChangeTime(broker int32, now time.Time) (at time.Time, decided bool) {
	decision := h.DecidedAt[broker]
	report := h.reportedAt[broker]
	delete(h.DecidedAt, broker)
	delete(h.reportedAt, broker)
	switch {
	case now.Sub(decision) <= glimpseLasts:
		return decision, true
	case now.Sub(report) <= glimpseLasts:
		return report, false
	}
	return now, false
}

// The number of response times from which a median is taken.
const (
	leastResponses = 8
	MaxResponses   = 20
)

// NoteResponse adds the time of a response that costs a broker almost nothing.
func (h *Brokers) NoteResponse(b *admin.Broker, took time.Duration) {
	times := h.responseTimes[b.ID]
	times = append(times[max(0, len(times)+1-MaxResponses):], took)
	h.responseTimes[b.ID] = times
	if len(times) < leastResponses {
		return
	}
	const precision = 5 * time.Millisecond // so that a recording does not store every change
	sorted := slices.Sorted(slices.Values(times))
	b.History.FastestResponse = sorted[0].Truncate(precision) + precision
	b.History.MedianResponse = sorted[len(sorted)/2].Truncate(precision) + precision
}

// NoteFailure records since when the requests to a broker fail.
func NoteFailure(b *admin.Broker, at time.Time) {
	if b.History.FailingSince.IsZero() {
		b.History.FailingSince = at
	}
}

// noteISR records the brokers that have left or joined the ISR of a partition. It ignores replicas that a move removes.
func (h *Brokers) noteISR(t *admin.Topic, before, after *admin.Partition, now time.Time) {
	if len(before.ISR) == 0 || slices.Equal(before.ISR, after.ISR) {
		return
	}
	for _, id := range after.Replicas {
		was := slices.Contains(before.ISR, id)
		is := slices.Contains(after.ISR, id)
		switch {
		case was && !is:
			noteDrop(h.cluster.Broker(id), after.Leader, t.ISRShortfall(after) != "", now)
		case is && !was:
			changeLastDrop(h.cluster.Broker(id), func(d *admin.Drop) { d.Rejoined = true })
		}
	}
}

// noteDrop records that a broker has left an ISR. Leaders remove it from their partitions one by one, so only a drop
// after a return counts as a new one.
func noteDrop(b *admin.Broker, leader int32, stopsWrites bool, now time.Time) {
	const together = 3 * time.Second
	const mostDrops = 50
	drops := withoutFunc(b.History.Drops, func(d admin.Drop) bool { return now.Sub(d.At) > admin.DropsKept })
	n := len(drops)
	if n == 0 || drops[n-1].Rejoined && now.Sub(drops[n-1].At) > together {
		drops = append(slices.Clip(drops[max(0, n+1-mostDrops):]), admin.Drop{At: now})
	}
	b.History.Drops = drops
	changeLastDrop(b, func(d *admin.Drop) {
		d.Rejoined = false
		d.Unregistered = d.Unregistered || !b.Registered
		d.StoppedWrite = d.StoppedWrite || stopsWrites
		if leader >= 0 && !slices.Contains(d.Leaders, leader) {
			d.Leaders = append(slices.Clip(d.Leaders), leader)
		}
	})
}

// changeLastDrop modifies a copy of the list, because snapshots share it.
func changeLastDrop(b *admin.Broker, change func(*admin.Drop)) {
	if n := len(b.History.Drops); n > 0 {
		b.History.Drops = slices.Clone(b.History.Drops)
		change(&b.History.Drops[n-1])
	}
}

// MarkOrderedDrops marks the drops that the user's own faults explain. The mark stays when the supervisor forgets a fault.
func (h *Brokers) MarkOrderedDrops(faults []admin.OrderedFault) {
	for id, b := range h.cluster.Brokers {
		b.History.Late = withoutFunc(b.History.Late, func(late admin.Late) bool {
			return slices.ContainsFunc(faults, func(f admin.OrderedFault) bool {
				return len(f.Pauses) > 0 && f.Broker == id && late.At.After(f.From) // it would count as slow after its pause
			})
		})
		for i, d := range b.History.Drops {
			if !d.IsOrdered && slices.ContainsFunc(faults, func(f admin.OrderedFault) bool { return f.Explains(id, d) }) {
				b.History.Drops = slices.Clone(b.History.Drops) // snapshots share the list
				b.History.Drops[i].IsOrdered = true
			}
		}
	}
}

// NoteDeparture marks the present drop of a broker that leaves the cluster. In a controlled shutdown, it leaves the ISR first.
func NoteDeparture(b *admin.Broker) {
	changeLastDrop(b, func(d *admin.Drop) { d.Unregistered = d.Unregistered || !d.Rejoined })
}

// The limits for the history of a disk.
const (
	diskStep = 15 * time.Second
	diskKept = 26 * time.Hour // a daily job still has its last reading
)

// AddDiskUsage returns the history of a disk with another reading.
func AddDiskUsage(history []admin.DiskUsage, next admin.DiskUsage) []admin.DiskUsage {
	n := len(history)
	if next.Total <= 0 || n > 0 && next.At.Sub(history[n-1].At) < diskStep {
		return history
	}
	var kept []admin.DiskUsage
	for i, usage := range history {
		age := next.At.Sub(usage.At)
		// The neighbours are close enough for their age to do without this reading.
		isDense := len(kept) > 0 && i+1 < n && history[i+1].At.Sub(kept[len(kept)-1].At) < age/2
		if age <= diskKept && usage.Total == next.Total && !isDense {
			kept = append(kept, usage)
		}
	}
	return append(kept, next)
}

// Resume takes over the history of brokers from a recorded moment of any age.
func (h *Brokers) Resume(r *admin.Snapshot, now time.Time) {
	for i := range r.Brokers {
		recorded := &r.Brokers[i]
		b := h.cluster.Brokers[recorded.ID]
		if b == nil {
			continue
		}
		own := b.History
		b.History.Drops = slices.Concat(recorded.History.Drops, own.Drops)
		b.History.Late = slices.Concat(recorded.History.Late, own.Late)
		b.History.Disk = recorded.History.Disk
		for _, usage := range own.Disk {
			b.History.Disk = AddDiskUsage(b.History.Disk, usage)
		}
		if now.Sub(r.At) <= RecordedLately {
			resumeRecentBroker(b, recorded, now)
		}
	}
}

// resumeRecentBroker takes over what only holds if little can have happened since the recorded moment.
func resumeRecentBroker(b, recorded *admin.Broker, now time.Time) {
	if b.History.MedianResponse == 0 && now.Sub(recorded.Answered) < admin.LateKept/3 {
		b.History.FastestResponse = recorded.History.FastestResponse
		b.History.MedianResponse = recorded.History.MedianResponse
	}
	if b.Answered.IsZero() && !recorded.History.FailingSince.IsZero() {
		b.History.FailingSince = recorded.History.FailingSince
	}
	if b.Error != "" && b.Answered.IsZero() && b.Address() == recorded.Address() {
		b.Answered = recorded.Answered
	}
	if !b.Registered && !recorded.Registered && b.GoneAt.IsZero() {
		b.GoneAt, b.IsGoneAtBound = recorded.GoneAt, recorded.IsGoneAtBound
	}
	if b.Registered && b.RegisteredAt.IsZero() {
		b.RegisteredAt = recorded.RegisteredAt
	}
	if b.Registered && !recorded.Registered && b.RegisteredAt.IsZero() {
		b.RegisteredAt = now
	}
}

// ReplicaLink is a follower with one of its leaders.
type ReplicaLink struct{ Leader, Follower int32 }

func (h *Brokers) NoteLate(links []ReplicaLink, now time.Time) {
	for _, l := range links {
		history := &h.cluster.Broker(l.Follower).History
		recent := withoutFunc(history.Late, func(late admin.Late) bool { return now.Sub(late.At) > admin.LateKept })
		history.Late = append(slices.Clip(recent), admin.Late{At: now, Leader: l.Leader})
		h.LateAt = now
	}
}

// NoteReplicaEnds replaces the ends of a broker's replicas. epochs has those of their last records that are known.
func (h *Brokers) NoteReplicaEnds(
	broker int32, offsets map[admin.TopicPartition]int64, epochs map[admin.TopicPartition]int32, at time.Time,
) {
	all := admin.ReplicaEnds{} // snapshots share the old map
	maps.Copy(all, h.ReplicaEnds)
	all[broker] = make(map[admin.TopicPartition]admin.ReplicaEnd, len(offsets))
	for partition, offset := range offsets {
		epoch, hasEpoch := epochs[partition]
		all[broker][partition] = admin.ReplicaEnd{Offset: offset, At: at, LastEpoch: epoch, HasLastEpoch: hasEpoch}
	}
	h.ReplicaEnds = all
}

// glimpseLasts is how long a change of members reported by a single broker may wait for its confirmation.
const glimpseLasts = 3 * time.Second

// Glimpse records since when brokers are members, or no longer members, according to a single broker, which may be
// outdated.
func (h *Brokers) Glimpse(members []int32, at time.Time) {
	for id, b := range h.cluster.Brokers {
		if slices.Contains(members, id) != b.Registered && at.Sub(h.reportedAt[id]) > glimpseLasts {
			h.reportedAt[id] = at
		}
	}
}
