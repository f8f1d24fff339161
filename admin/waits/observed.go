package waits

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
)

// With returns the history with the observed states of the partitions. They decide the cluster's share of a wait. The events add the
// reasons, and the failures that only their repair has shown.
func (h History) With(observed outage.History) History {
	h.observed = observed
	return h
}

// Extent returns the time whose states explain some waits. The end of an outage can be observed after the end of a wait.
func Extent(all []Wait) (from, to time.Time) {
	for i, w := range all {
		if i == 0 || w.From.Before(from) {
			from = w.From
		}
		to = later(to, w.End().Add(polled))
	}
	return from, to
}

// spansOf returns the failing spans of the partitions that some waits are for.
func (h History) spansOf(all []Wait) map[Partition][]*outage.Span {
	spans := map[Partition][]*outage.Span{}
	for _, w := range all {
		spans[w.Partition] = nil
	}
	for i := range h.observed.Spans {
		s := &h.observed.Spans[i]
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
func (h History) outages(at Partition, observed []*outage.Span) (all []period) {
	repaired := h.repaired(at)
	for _, s := range observed {
		all = append(all, period{from: s.From, seen: s.From, to: s.To, Part: h.reasonOf(at, s, repaired)})
	}
	return append(all, repaired...)
}

// reasonOf returns why a partition did not work in a span.
func (h History) reasonOf(at Partition, s *outage.Span, repaired []period) Part {
	switch s.Condition {
	case admin.TooFewInSync:
		part := partOf(TooFewInSync)
		part.Settings = "min.insync.replicas of " + at.Topic
		return part
	case admin.AwaitsFollower:
		return awaiting(h.absenceAt(s.Node, s.From))
	}
	isOfOnlyReplica := func(p period) bool {
		overlaps := (p.to.IsZero() || p.to.After(s.From)) && (s.IsOpen() || p.from.Before(s.To))
		return overlaps && p.Cause == OneReplica
	}
	if i := slices.IndexFunc(repaired, isOfOnlyReplica); i >= 0 {
		return repaired[i].Part
	}
	return partOf(NoLeader)
}

// absenceAt returns the latest absence of a broker that had begun at about a time.
func (h History) absenceAt(broker string, at time.Time) absence {
	away := absences{}
	for _, i := range h.bySubject[allPartitions] {
		if e := &h.events[i]; e.Subject == broker && e.At.Before(at.Add(brief)) && !h.premature[i] {
			away.apply(e)
		}
	}
	a, _ := away.at(at, admin.ParseBroker(broker))
	return a
}
