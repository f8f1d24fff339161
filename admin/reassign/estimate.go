package reassign

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

const (
	betweenBatches = 2 * time.Second // to notice the end of a batch, elect its leaders, and check and throttle the next

	// A throttle acts only after its rate was exceeded, so the first fetch passes. These are Kafka's default limits for a fetch.
	fetchPerPartition = 1 << 20
	fetchPerResponse  = 10 << 20
)

// bytesToCopy returns the known bytes of all new replicas, and whether there are no others.
func bytesToCopy(all []Reassignment) (bytes int64, whole bool) {
	whole = true
	for _, r := range all {
		copies := r.Copies()
		bytes += max(r.Size, 0) * int64(copies)
		whole = whole && (r.Size >= 0 || copies == 0)
	}
	return bytes, whole
}

func describeCopies(all []Reassignment) string {
	switch bytes, whole := bytesToCopy(all); {
	case !whole:
		return "Copies at least " + human.Bytes(bytes) + "; the size of some replicas is unknown."
	case bytes > 0:
		return "Copies " + human.Bytes(bytes) + "."
	}
	return "No data is copied."
}

// traffic is the data that one broker sends for a batch, or receives. A throttle limits each direction separately.
type traffic struct {
	broker int32
	bytes  float64
	first  float64 // the bytes that fit into the first fetch of each partition
	writes float64 // per second
}

// trafficOf also counts the writes that a leader sends to followers in sync: the throttle does not delay them, but they use it up.
func trafficOf(batch []Reassignment) (all []*traffic) {
	type direction struct {
		broker  int32
		sends   bool
		isLocal bool
	}
	found := map[direction]*traffic{}
	add := func(d direction, copies int, size, writes float64) {
		if found[d] == nil {
			found[d] = &traffic{broker: d.broker}
			all = append(all, found[d])
		}
		found[d].bytes += float64(copies) * size
		found[d].first += float64(copies) * min(size, fetchPerPartition)
		found[d].writes += writes
	}
	for _, r := range batch {
		adding := r.Adding()
		size := float64(max(r.Size, 0))
		writes := max(r.Writes, 0)
		for _, id := range adding {
			add(direction{broker: id}, 1, size, writes)
		}
		for _, id := range r.copyingWithin() {
			add(direction{broker: id, isLocal: true}, 1, size, writes)
		}
		if len(adding) > 0 && r.Leader >= 0 {
			followers := len(r.From) - 1 + len(adding)
			add(direction{broker: r.Leader, sends: true}, len(adding), size, writes*float64(followers))
		}
	}
	return all
}

// estimate is the duration of throttled moves. Without a throttle it is zero, because the speed of disks and network is unknown.
type estimate struct {
	rate      int64
	seconds   float64
	soonest   float64 // seconds, if the first fetches take no time
	isPartial bool    // a size or a write rate is unknown
	busiest   traffic // with the most writes
}

const century = 100 * 365 * 24 * time.Hour // a Duration cannot hold much more

// estimateBatches adds up the batches. Each takes as long as its slowest broker.
func estimateBatches(batches [][]Reassignment, rate int64) estimate {
	if rate == 0 {
		return estimate{}
	}
	e := estimate{rate: rate}
	isUncertain := func(r Reassignment) bool { return r.Copies() > 0 && (r.Size < 0 || r.Writes < 0 || r.MayStall) }
	for i, batch := range batches {
		e.isPartial = e.isPartial || slices.ContainsFunc(batch, isUncertain)
		var slowest, soonest float64
		for _, t := range trafficOf(batch) {
			spare := max(float64(e.rate)-t.writes, 1)
			slowest = max(slowest, t.bytes/spare)
			soonest = max(soonest, (t.bytes-min(t.first, fetchPerResponse))/spare)
			if t.writes > e.busiest.writes {
				e.busiest = *t
			}
		}
		e.seconds += slowest
		e.soonest += soonest
		if i > 0 {
			e.soonest += betweenBatches.Seconds()
			e.seconds += betweenBatches.Seconds()
		}
	}
	return e
}

// warning names a throttle that leaves nothing for the copies, or returns "".
func (e estimate) warning() string {
	if e.rate == 0 || e.busiest.writes < float64(e.rate) {
		return ""
	}
	const text = "The move may never end: new writes alone need %s a second on %s, and the throttle allows %s. Raise --throttle."
	return fmt.Sprintf(text, human.Bytes(int64(e.busiest.writes)), admin.NodeName(e.busiest.broker), human.Bytes(e.rate))
}

// knownSeconds returns -1 if the estimate is no more than a lower limit.
func (e estimate) knownSeconds() float64 {
	if e.rate == 0 || e.isPartial || e.warning() != "" {
		return -1
	}
	return min(e.seconds, century.Seconds())
}

// mayEndSooner reports whether the first fetches can save more than a third of the time, and more than a moment.
func (e estimate) mayEndSooner() bool { return e.seconds-e.soonest > max(e.seconds/3, 2) }

func (e estimate) String() string {
	text := ""
	duration := human.Age(time.Duration(min(e.seconds, century.Seconds()) * float64(time.Second)))
	switch {
	case e.seconds <= 1:
	case e.mayEndSooner():
		text = "At the throttle's rate, this takes " + duration + ". It may end much sooner: " +
			"a broker's first fetch, up to 1 MB of each partition, is not throttled."
	case e.isPartial:
		text = "This takes at least " + duration + "."
	default:
		text = "This takes about " + duration + "."
	}
	return cmp.Or(e.warning(), text)
}
