package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// leaderGaps has the time without a leader of each partition that a node has led. It is empty for a handover.
type leaderGaps map[admin.TopicPartition]outage.Period

// Follow returns the clock of a fault that only events have shown.
func Follow(fault admin.Event, events []admin.Event) Clock {
	c := &Clock{Fault: fault, Broker: fault.Broker()}
	var timeline outage.Timeline
	for i := range events {
		if events[i].At.After(fault.At) {
			c.onEvent(events[i])
			timeline.Add(&events[i])
		}
		if e := &events[i]; e.Kind == admin.KindLost && c.isLastLeader(&timeline, e.Subject) {
			addLoss([]*Clock{c}, *e)
		}
	}
	c.countLeaders(&timeline, outage.History{})
	return *c
}

// isLastLeader reports whether the latest leader that a partition has lost is the node.
func (c *Clock) isLastLeader(timeline *outage.Timeline, partition string) bool {
	at, _ := admin.ParsePartition(partition)
	for _, f := range slices.Backward(timeline.Of(at)) {
		if !f.IsOfFollower {
			return f.Broker == c.Broker
		}
	}
	return false
}

// countLeaders sets the numbers and times of the node's leaders. The history decides wherever it has seen a partition without a leader.
// The timeline adds handovers, internal topics, and failures that looked like a working partition.
func (c *Clock) countLeaders(timeline *outage.Timeline, h outage.History) {
	if c.Broker < 0 {
		return
	}
	c.gaps = c.findGaps(timeline, h)
	c.ToLead = len(c.gaps)
	c.Internal = 0
	c.Led = 0
	c.Outage = 0
	var lengths []time.Duration
	var last time.Duration
	for at, gap := range c.gaps {
		if at.IsInternal() {
			c.Internal++
		}
		if !gap.To.IsZero() {
			since := max(gap.To.Sub(c.Fault.At), atOnce)
			first(&c.Detected, since)
			last = max(last, since)
			lengths = append(lengths, gap.To.Sub(gap.From))
			c.Outage = max(c.Outage, gap.To.Sub(gap.From))
		}
	}
	c.LedAgain = len(lengths)
	if c.LedAgain == c.ToLead {
		c.Led = last
		c.Sooner, c.Shorter = sooner(lengths)
	}
}

func (c *Clock) findGaps(timeline *outage.Timeline, h outage.History) leaderGaps {
	failures := c.failuresIn(timeline)
	var returned time.Time
	if c.Returned > 0 && c.Detected > 0 {
		returned = c.Fault.At.Add(c.Returned)
	}
	gaps := make(leaderGaps, len(c.before.led))
	for at := range c.before.led { // unless another replica takes over, the node leads again when it returns
		gaps[at] = c.gap(&outage.Failure{Partition: at, Seen: returned, To: returned})
	}
	for at, f := range failures {
		gaps[at] = c.gap(f)
	}
	if c.Detected == 0 { // a pause that the cluster does not notice has no failover
		return gaps
	}
	for _, seen := range slices.Backward(h.Since(c.Fault.At).In(outage.WithoutLeader...).Periods()) {
		_, wasLed := gaps[seen.Partition]
		f := failures[seen.Partition]
		if wasLed && (f == nil || f.To.IsZero() || f.IsEndUnknown || seen.From.Before(f.To)) {
			seen.From = later(seen.From, c.Fault.At)
			gaps[seen.Partition] = seen
		}
	}
	return gaps
}

// failuresIn returns the first failure of each partition that the node led at the fault, or until its return.
func (c *Clock) failuresIn(timeline *outage.Timeline) map[admin.TopicPartition]*outage.Failure {
	all := map[admin.TopicPartition]*outage.Failure{}
	if c.course() == fault.KeepsMembership && c.Gone == 0 { // leaders move for another reason
		return all
	}
	for _, f := range slices.Backward(timeline.OfLeader(c.Broker)) {
		since := f.Seen.Sub(c.Fault.At)
		wasAway := c.Returned == 0 && c.Open() || since <= c.Returned
		lasted := f.To.IsZero() || f.To.After(c.Fault.At) // it may have begun with a fault that this one has replaced
		if (since > 0 && wasAway) || (lasted && c.before.led[f.Partition]) {
			all[f.Partition] = f
		}
	}
	return all
}

// gap dates a failure by the fault. Unless the node crashed, it led until it exited, or until the cluster reacted.
func (c *Clock) gap(f *outage.Failure) outage.Period {
	gap := outage.Period{Partition: f.Partition, From: f.Seen, To: f.To}
	exited := c.Fault.At.Add(c.Exited)
	switch {
	case f.WasElected:
	case c.course() == fault.Crash:
		gap.From = c.Fault.At
	case c.Exited > 0 && (f.Seen.IsZero() || exited.Before(f.Seen)):
		gap.From = exited
	}
	if !gap.From.IsZero() {
		gap.From = later(gap.From, c.Fault.At)
	}
	return gap
}

// sooner divides outages at their greatest difference, if that is a second or more. It returns the number of the shorter ones, and
// their longest.
func sooner(outages []time.Duration) (n int, longest time.Duration) {
	slices.Sort(outages)
	widest := time.Second
	for i := 1; i < len(outages); i++ {
		if gap := outages[i] - outages[i-1]; gap >= widest {
			widest, n, longest = gap, i, outages[i-1]
		}
	}
	return n, longest
}

func (t *Tracker) countLeaders() {
	for _, c := range t.clocks {
		if c.Open() {
			c.countLeaders(&t.timeline, t.outages.History)
		}
	}
}

// addOutage adds to an election how long the partition had no leader. This time begins with the fault, not with its detection.
func (t *Tracker) addOutage(e admin.Event) admin.Event {
	const rounding = 100 * time.Millisecond // the snapshot of the election may have come first
	if e.Kind != admin.KindLeader || e.Note != "" {
		return e
	}
	at, _ := admin.ParsePartition(e.Subject)
	former, _ := e.Leaders()
	from := e.At
	for _, c := range slices.Backward(t.clocks) { // a gap may continue that of a replaced fault
		if e.Note == "" && former >= 0 && former != c.Broker { // another broker led until this election
			continue
		}
		gap, wasLed := c.gaps[at]
		if wasLed && c.course() == fault.Crash && from.After(gap.From) && from.Sub(cmp.Or(gap.To, from)) <= rounding {
			from = gap.From
			e.Note = human.Seconds(e.At.Sub(from)) + " without a leader"
		}
	}
	return e
}
