package source

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
)

// Beyond these limits, the oldest runs that have ended are forgotten.
const (
	maxRuns       = 16_384  // a dead rack has some for each of its brokers and each wave of elections
	maxPartitions = 400_000 // in all runs, with 24 bytes each
)

// with returns the states after a snapshot with its troubles. A change without a recorded time has happened now, with some doubt.
func (h states) with(s *admin.Snapshot, troubles health.Troubles, now time.Time, when doubt) states {
	now = failure.Later(now, h.readAt)
	if h.last == nil || !slices.EqualFunc(h.troubles, troubles, isSameTrouble) || h.lacksOtherReplicas(s, troubles) {
		h.runs = newTransition(h, s, troubles, now, when).apply()
		h.doubtOldMinISR(s)
		h.trim()
	}
	h.confirmWaits(s)
	h.confirmSilences(s)
	h.readAt, h.last, h.troubles = now, s, troubles
	return h
}

// doubtOldMinISR turns the time just before a new refusal into an unknown state, if only an outdated min ISR has made it look well.
//
// Brokers do not announce a change of their configs. The observer reads min.insync.replicas again after an ISR has shrunk. Until then, a
// partition whose leader has just dropped a follower can seem to work, which would cut its outage in two.
func (h *states) doubtOldMinISR(s *admin.Snapshot) {
	if h.last == nil {
		return
	}

	refusedFrom := map[admin.TopicPartition]time.Time{}
	for _, r := range h.runs {
		for i := 0; r.IsOpen() && r.Condition == admin.TooFewInSync && i < len(r.Partitions); i++ {
			if at := r.Partitions[i]; needsMore(h.last, s, at) {
				refusedFrom[at] = r.From
			}
		}
	}

	h.runs = append(h.runs, h.unknownBefore(refusedFrom)...)
}

// unknownBefore returns the short times between the latest run of some partitions and the beginning of their next one. It empties the map.
func (h *states) unknownBefore(next map[admin.TopicPartition]time.Time) (all []run) {
	for _, r := range slices.Backward(h.runs) {
		for i := 0; !r.IsOpen() && len(next) > 0 && i < len(r.Partitions); i++ {
			from := next[r.Partitions[i]]
			delete(next, r.Partitions[i])
			if from.After(r.To) && from.Sub(r.To) < failure.NotablyUnknown {
				unknown := run{Condition: admin.ConditionUnknown, From: r.To, To: from, IsPassing: true, Partitions: r.Partitions[i : i+1]}
				all = append(all, unknown)
			}
		}
	}
	return all
}

// needsMore reports whether a partition has the same ISR as in an earlier snapshot, but a higher min ISR.
func needsMore(earlier, s *admin.Snapshot, at admin.TopicPartition) bool {
	before, existed := earlier.Partition(at)
	p, exists := s.Partition(at)
	if !existed || !exists || !slices.Equal(before.ISR, p.ISR) {
		return false
	}
	was, _ := earlier.Topic(at.Topic)
	t, _ := s.Topic(at.Topic)
	return t.Needs(p) > was.Needs(before)
}

// confirmSilences turns the unknown states beside a silent broker into failures, once the cluster has given that broker up. After a
// longer silence, it is more likely that only kdrill could not reach it.
func (h *states) confirmSilences(s *admin.Snapshot) {
	for i := 0; h.last != nil && i < len(s.Brokers); i++ {
		b := &s.Brokers[i]
		if b.Registered || b.IsStopped() || !h.last.IsSilent(b.ID) || s.At.Sub(b.History.FailingSince) > failure.BeforeLeaving {
			continue
		}

		h.runs = slices.Clone(h.runs)
		for n := range h.runs {
			span := &h.runs[n]
			if span.IfDead != "" && span.Node == admin.NodeName(b.ID) && span.To.After(b.History.FailingSince) {
				span.Condition, span.IsPassing, span.IfDead = span.IfDead, true, ""
			}
		}
	}
}

// confirmWaits adds the waits for stuck followers that their leaders have dropped before a state showed them.
func (h *states) confirmWaits(s *admin.Snapshot) {
	for i := 0; h.last != nil && i < len(s.Comparisons); i++ {
		c := s.Comparisons[i]
		at := c.TopicPartition
		for _, f := range c.Followers {
			dropped := s.DroppedAt(at, f.Broker)
			wasKnown := h.last.Comparisons.Of(at, c.Leader).IsStuck(f.Broker) && !h.last.DroppedAt(at, f.Broker).IsZero()
			if c.IsStuck(f.Broker) && !dropped.IsZero() && !wasKnown {
				wait := c.WaitFor(f.Broker)
				h.insertWait(at, f.Broker, wait.From, cmp.Or(wait.To, dropped))
			}
		}
	}
}

// insertWait adds a wait that no span has. If the drop has left too few replicas in sync, the wait lasts until that span.
func (h *states) insertWait(at admin.TopicPartition, follower int32, from, to time.Time) {
	next := slices.IndexFunc(h.runs, func(s run) bool { return (s.IsOpen() || s.To.After(from)) && slices.Contains(s.Partitions, at) })
	switch {
	case next < 0:
		next = len(h.runs)
	case h.runs[next].Condition == admin.TooFewInSync && h.runs[next].From.Sub(to) <= admin.Polled:
		to = h.runs[next].From
	case h.runs[next].From.Before(to):
		return
	}
	if to.Sub(from) > resolution {
		wait := run{Condition: admin.AwaitsFollower, From: from, To: to, Node: admin.NodeName(follower)}
		wait.Partitions = []admin.TopicPartition{at}
		h.runs = slices.Insert(slices.Clip(h.runs), next, wait)
	}
}

func isSameTrouble(a, b health.Trouble) bool {
	return a.Condition == b.Condition && a.IsPassing == b.IsPassing && a.Why == b.Why && slices.Equal(a.Partitions, b.Partitions)
}

// lacksOtherReplicas reports whether a short ISR has changed since the last snapshot. The words of its trouble only count the replicas.
func (h states) lacksOtherReplicas(s *admin.Snapshot, troubles health.Troubles) bool {
	hasChanged := func(at admin.TopicPartition) bool {
		before, existed := h.last.Partition(at)
		after, exists := s.Partition(at)
		return existed && exists && !slices.Equal(before.ISR, after.ISR)
	}
	return h.last != nil && slices.ContainsFunc(troubles, func(t health.Trouble) bool {
		return t.Condition == admin.TooFewInSync && slices.ContainsFunc(t.Partitions, hasChanged)
	})
}

func (h *states) trim() {
	spans, partitions := len(h.runs), 0
	for _, s := range h.runs {
		partitions += len(s.Partitions)
	}
	h.runs = slices.DeleteFunc(h.runs, func(s run) bool {
		if s.IsOpen() || spans <= maxRuns && partitions <= maxPartitions {
			return false
		}
		spans--
		partitions -= len(s.Partitions)
		return true
	})
}

// Partitions is the source of the states of partitions alone, for a reader that judges its own snapshots. Its zero value has seen nothing.
type Partitions struct{ states states }

// Add takes the next snapshot, with all its topics, and returns the spans so far.
func (p *Partitions) Add(s *admin.Snapshot, now time.Time) (all failure.Spans) {
	p.states = p.states.with(s, health.TroublesOf(s), now, doubt{})
	for i := range p.states.runs {
		all = append(all, p.states.runs[i].span())
	}
	return all
}
