package recovery

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Loss returns the records that the fault has cost in all partitions.
func (c *Clock) Loss() (sum admin.LostRecords) {
	for _, loss := range c.Losses {
		sum = sum.Add(loss)
	}
	return sum
}

// lowerLimits returns the losses for a text that is stored. Further evidence may arrive, and other nodes of the command may add theirs.
func (c *Clock) lowerLimits() map[string]admin.LostRecords {
	all := maps.Clone(c.Losses)
	for partition, loss := range all {
		loss.IsAtLeast = true
		all[partition] = loss
	}
	return all
}

func (c *Clock) noteDeposed(e admin.Event) {
	if c.deposed == nil {
		c.deposed = map[string]time.Time{}
	}
	c.deposed[e.Subject] = e.At
}

// lastsAt reports whether the node has not recovered from the fault, or from one that has replaced it.
func (c *Clock) lastsAt(at time.Time) bool {
	return c.Open() || at.Before(c.OverAt) || (c.successor != nil && c.successor.lastsAt(at))
}

// mayLoseAt reports whether evidence of a loss can belong to the fault. It may arrive just after the node's recovery.
func (c *Clock) mayLoseAt(at time.Time) bool {
	return c.Broker >= 0 && !c.IsOfFollower() && at.After(c.Fault.At) && c.lastsAt(at.Add(-RevisedFor))
}

// mayExplain reports whether a loss can be the fault's. Other brokers may truncate uncommitted records after any election, such as the
// return of a preferred leader. That counts only before the recovery, and only in a partition that the node may have led.
func (c *Clock) mayExplain(e admin.Event) bool {
	if !c.mayLoseAt(e.At) {
		return false
	}
	if e.By == c.Fault.Subject || e.LostRecords().IsCommitted {
		return true
	}

	_, hasLed := c.deposed[e.Subject]
	mayHaveLed := c.Detected == 0 || e.At.Sub(c.Fault.At) < c.Detected+RevisedFor // a log can be read before the election is seen
	return c.lastsAt(e.At) && (hasLed || mayHaveLed)
}

// addLoss gives lost records to the fault of their leader: the broker that has truncated them, or else the one that was deposed last.
func addLoss(clocks []*Clock, e admin.Event) {
	var owner *Clock
	for _, c := range slices.Backward(clocks) {
		at, hasLed := c.deposed[e.Subject]
		if !c.mayExplain(e) {
			continue
		}
		if hasLed && c.Fault.Subject == e.By {
			owner = c
			break
		}
		if owner == nil || at.After(owner.deposed[e.Subject]) {
			owner = c
		}
	}

	loss := e.LostRecords()
	owner = cmp.Or(findCountedLoss(clocks, e), owner)
	if owner != nil && (loss.IsCommitted || !e.Internal()) { // Kafka writes its own topics with acks=all
		_, hasLed := owner.deposed[e.Subject]
		loss.IsAtLeast = loss.IsAtLeast || !hasLed || e.By != owner.Fault.Subject // a follower may have had only some of them
		owner.mergeLosses(map[string]admin.LostRecords{e.Subject: loss})
		for _, c := range clocks {
			c.noteLossOf(owner, e.Subject)
		}
	}
}

// noteLossOf remembers the loss of a later leader, whose clock may be gone when this node returns.
func (c *Clock) noteLossOf(owner *Clock, partition string) {
	if !owner.deposed[partition].After(c.deposed[partition]) {
		return
	}
	if c.lostBy == nil {
		c.lostBy = map[string]*Clock{}
	}
	c.lostBy[partition] = owner
}

// findCountedLoss returns the fault that already counts the records which a returning broker truncates, or nil.
func findCountedLoss(clocks []*Clock, e admin.Event) *Clock {
	for _, c := range slices.Backward(clocks) {
		if c.Fault.Subject != e.By || !c.mayLoseAt(e.At) {
			continue
		}
		_, hasLed := c.deposed[e.Subject]
		if hasLed && (!e.LostRecords().IsCommitted || !c.Losses[e.Subject].IsZero()) { // it may have had the only copy
			return nil
		}
		return c.lostBy[e.Subject]
	}
	return nil
}

func (c *Clock) mergeLosses(more map[string]admin.LostRecords) {
	if len(more) == 0 {
		return
	}
	all := maps.Clone(more) // copies of the clock share the old map
	for partition, loss := range c.Losses {
		all[partition] = all[partition].Merge(loss)
	}
	c.Losses = all
}

// unreplicated returns the loss when a paused follower takes over. The former leader truncates its log only when it returns.
func (l *Ledger) unreplicated(e admin.Event, status *cluster.Status) (all []admin.Event) {
	if e.Kind != admin.KindLeader {
		return nil
	}
	at, _ := admin.ParsePartition(e.Subject)
	_, next := e.Leaders()
	for _, c := range l.clocks {
		before := c.before.comparisons.Of(at, c.Broker)
		f, isCompared := before.Follower(next)
		_, wasLed := c.gaps[at]
		isNews := c.Open() && c.away() && wasLed && c.Losses[e.Subject].IsZero()
		if !isNews || !isCompared || f.End >= before.LeaderEnd {
			continue
		}
		if node, _ := status.Node(e.New); node.PausesFollower(e.Subject) {
			all = append(all, admin.Event{
				At: e.At, Kind: admin.KindTruncated, Subject: e.Subject, By: c.Fault.Subject,
				New: admin.AtLeast + human.Plural(int(before.LeaderEnd-f.End), "record"), Note: e.New + " became the leader without them",
			})
		}
	}
	return all
}
