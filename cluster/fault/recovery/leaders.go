package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// leaderGaps has the time without a leader of each partition that a node has led. From is zero until the cluster reacts, unless the
// node has crashed.
type leaderGaps map[admin.TopicPartition]outage.Period

// noteLeader adds a partition that the node leads.
func (c *Clock) noteLeader(at admin.TopicPartition) {
	if _, isKnown := c.gaps[at]; isKnown {
		return
	}
	if c.gaps == nil {
		c.gaps = leaderGaps{}
	}

	gap := outage.Period{Partition: at}
	if c.course() == fault.Crash {
		gap.From = c.Fault.At
	}
	c.gaps[at] = gap
}

// followLeader takes an election. One of a broker that is dead, too, ends no gap.
func (c *Clock) followLeader(e admin.Event, isDown func(int32) bool) {
	at, isPartition := admin.ParsePartition(e.Subject)
	movesOtherwise := c.course() == fault.KeepsMembership && c.Gone == 0
	if e.Kind != admin.KindLeader && e.Kind != admin.KindOffline || !isPartition || c.Broker < 0 || movesOtherwise ||
		!c.Fault.Precedes(e.At) {
		return
	}

	former, next := e.Leaders()
	_, wasLed := c.gaps[at]
	if former == c.Broker && c.Returned == 0 {
		c.noteLeader(at)
	} else if next == c.Broker && !wasLed && isDown(next) { // its session has not ended yet
		c.noteLeader(at)
		c.gaps[at] = outage.Period{Partition: at, From: e.At}
	}
	c.moveLeader(at, e.At, next >= 0 && !isDown(next))
}

// moveLeader notes that the cluster has taken a partition from the node. Unless the node crashed, it led until then, or until it exited.
func (c *Clock) moveLeader(at admin.TopicPartition, when time.Time, hasLeader bool) {
	gap, wasLed := c.gaps[at]
	if !wasLed || !gap.To.IsZero() {
		return
	}

	when = later(when, c.Fault.At)
	if exited := c.Fault.At.Add(c.Exited); gap.From.IsZero() && c.Exited > 0 && exited.Before(when) {
		gap.From = exited
	}
	gap.From = cmp.Or(gap.From, when)
	if hasLeader {
		gap.To = when
		first(&c.Detected, max(when.Sub(c.Fault.At), atOnce))
	}
	c.gaps[at] = gap
}

// checkLeaders ends the gaps that no event has ended: the node leads again, the partition is deleted, or the event was missed.
func (c *Clock) checkLeaders(s *admin.Snapshot) {
	if c.Detected == 0 || s.Problem != "" || !s.At.After(c.Fault.At) {
		return
	}

	for at, gap := range c.gaps {
		switch p, exists := s.Partition(at); {
		case !gap.To.IsZero():
		case !exists:
			c.moveLeader(at, s.At, true)
		case p.Leader == c.Broker && c.Returned > 0:
			c.moveLeader(at, later(c.Fault.At.Add(c.Returned), p.ChangedAt), true)
		case p.Leader != c.Broker && p.Leader >= 0:
			c.moveLeader(at, c.Fault.At.Add(c.timeOf(p.ChangedAt, s.At.Sub(c.Fault.At))), true)
		}
	}
}

// countLeaders sums up the gaps.
func (c *Clock) countLeaders() {
	if c.gaps == nil || c.Broker < 0 {
		return
	}

	c.ToLead, c.Internal, c.Led, c.Outage = len(c.gaps), 0, 0, 0
	var lengths []time.Duration
	var last time.Duration
	for at, gap := range c.gaps {
		if at.IsInternal() {
			c.Internal++
		}
		if !gap.To.IsZero() {
			last = max(last, gap.To.Sub(c.Fault.At), atOnce)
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

// Explain returns the events for the timeline that stand for one of the observer. It changes nothing.
func (l *Ledger) Explain(e admin.Event, status *cluster.Status) (all []admin.Event) {
	status = cmp.Or(status, unsupervised)
	if left, isUnordered := l.leaves(e, status); isUnordered {
		all = append(all, left)
	}
	return slices.Concat(all, []admin.Event{l.withOutage(e)}, l.unreplicated(e, status))
}

// withOutage adds to an election how long the partition had no leader. This time begins with the fault, not with its detection.
func (l *Ledger) withOutage(e admin.Event) admin.Event {
	const rounding = 100 * time.Millisecond // the snapshot of the election may have come first
	if e.Kind != admin.KindLeader || e.Note != "" {
		return e
	}
	at, _ := admin.ParsePartition(e.Subject)
	former, _ := e.Leaders()
	from := e.At
	for _, c := range slices.Backward(l.clocks) { // a gap may continue that of a replaced fault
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
