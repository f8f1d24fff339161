package waits

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
)

// Outage is a time in which readings have shown that some partitions fail.
type Outage struct {
	Condition  admin.Condition
	From, To   time.Time // To is zero while it lasts
	Partitions []admin.TopicPartition
	Nodes      []string // that they lack or wait for
}

// With returns the history with the observed states of the partitions. They decide the cluster's share of a wait. The events add the
// reasons, and the failures that only their repair has shown.
func (h History) With(observed []Outage) History {
	h.observed = observed
	return h
}

// Extent returns the time whose states explain some waits. The end of an outage can be observed after the end of a wait.
func Extent(all []Wait) (from, to time.Time) {
	for i, w := range all {
		if i == 0 || w.From.Before(from) {
			from = w.From
		}
		to = later(to, w.End().Add(admin.Polled))
	}
	return from, to
}

// spansOf returns the failing spans of the partitions that some waits are for.
func (h History) spansOf(all []Wait) map[Partition][]*Outage {
	spans := map[Partition][]*Outage{}
	for _, w := range all {
		spans[w.Partition] = nil
	}
	for i := range h.observed {
		s := &h.observed[i]
		for _, at := range s.Partitions {
			p := Partition{at.Topic, at.Partition}
			if earlier, isAwaited := spans[p]; isAwaited && s.Condition.Fails() {
				spans[p] = append(earlier, s)
			}
		}
	}
	return spans
}

// outages returns the periods in which a partition did not work, the observed ones first.
func (h History) outages(at Partition, observed []*Outage) (all []period) {
	failures := h.timeline.byPartition[admin.TopicPartition{Topic: at.Topic, Partition: at.Number}]
	for _, s := range observed {
		all = append(all, period{from: s.From, seen: s.From, to: s.To, Part: h.reasonOf(at, s, failures)})
	}
	for _, f := range failures {
		if !f.IsHandover {
			all = append(all, period{from: f.From, seen: f.Seen, to: f.To, Part: reasonOfFailure(f)})
		}
	}
	return all
}

// behindOthers returns the times in which a writer got late responses from a working broker, while other partitions waited for a follower.
// A produce request has all partitions of one leader, and is answered when the slowest of them is. No timeout of the client has ended that.
func (h History) behindOthers(w Wait) (all []period) {
	for _, step := range w.Steps {
		sent := step.At.Add(-duration(step.Seconds))
		wasAway := func(a absence) bool { return a.from.Before(step.At) && (a.to.IsZero() || a.to.After(sent)) }
		if step.What != Unanswered || w.Does != Write || slices.ContainsFunc(h.timeline.absences[step.Broker], wasAway) {
			continue
		}

		for _, o := range h.observed {
			if o.Condition == admin.AwaitsFollower && !slices.Contains(o.Nodes, admin.NodeName(step.Broker)) {
				from, to := later(o.From, sent), earlier(cmp.Or(o.To, step.At), step.At)
				all = append(all, period{from: from, to: to, Part: partOf(SharedConnection)})
			}
		}
	}
	return all
}

// isHandover reports whether a short wait began as its partition moved from one working leader to another.
func (h History) isHandover(w Wait) bool {
	const maxHandover = 3 * time.Second // followers and the client each retry within about a second
	beginsWait := func(f *failure) bool { return f.IsHandover && f.Seen.Sub(w.From).Abs() < admin.Polled }
	changes := h.timeline.byPartition[admin.TopicPartition{Topic: w.Topic, Partition: w.Number}]
	return w.Took() < maxHandover && slices.ContainsFunc(changes, beginsWait)
}

// reasonOf returns why a partition did not work in a span.
func (h History) reasonOf(at Partition, s *Outage, failures []*failure) Part {
	switch s.Condition {
	case admin.TooFewInSync:
		part := partOf(TooFewInSync)
		part.Settings = "min.insync.replicas of " + at.Topic
		return part
	case admin.AwaitsFollower:
		hadExited := func(node string) bool { return h.timeline.hadExited(admin.ParseBroker(node), s.From) }
		return awaiting(slices.ContainsFunc(s.Nodes, hadExited))
	}
	for _, f := range failures {
		if overlaps := (f.To.IsZero() || f.To.After(s.From)) && (s.To.IsZero() || f.From.Before(s.To)); overlaps && f.IsOnlyReplica {
			return reasonOfFailure(f)
		}
	}
	return partOf(NoLeader)
}

func reasonOfFailure(f *failure) Part {
	switch {
	case f.IsOfFollower:
		return awaiting(f.HasExited)
	case f.IsOnlyReplica:
		why := "the partition has only one replica, and " + admin.NodeName(f.Broker) + " was away"
		return Part{Cause: OneReplica, Why: why, Settings: "the replication factor of " + f.Partition.Topic}
	}
	return partOf(NoLeader)
}

func awaiting(hasFollowerExited bool) Part {
	if hasFollowerExited {
		return partOf(DeadReplica)
	}
	return partOf(SlowReplica)
}
