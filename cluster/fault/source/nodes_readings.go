package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
)

// effectsShowWithin is how long after its return a node must be unharmed. The effects of its fault are visible by then.
const effectsShowWithin = 500 * time.Millisecond

// addReading adds what no event has shown, such as anything that happened while nothing recorded events.
func (n *nodes) addReading(l *list, r reading) {
	for i := range r.seen.Brokers {
		n.checkRegistration(l, r, &r.seen.Brokers[i])
	}
	l.eachOpen(func(s failure.Span) { n.checkSymptom(l, r, &s) }, failure.Faulty, failure.NotFetching)
	l.eachOpen(func(s failure.Span) { checkIdle(l, r, &s) }, failure.NotFetching)

	l.eachOpen(func(s failure.Span) {
		caughtUp := voterCaughtUp
		if admin.ParseBroker(s.Name) >= 0 {
			caughtUp = n.brokerCaughtUp
		}
		if at := caughtUp(l, r, &s); !at.IsZero() {
			l.end(keyOf(&s), at)
		}
	}, failure.CatchingUp)
}

// sincePreviousReading returns the time of a change that the cluster has recorded, or else of one that only this reading has shown.
func (r reading) sincePreviousReading(recorded time.Time) failure.Time {
	switch {
	case r.before == nil && recorded.IsZero():
		return failure.Before(r.seen.At)
	case recorded.IsZero() || recorded.After(r.seen.At):
		return failure.Between(readingOf(r.before), r.seen.At)
	case r.before != nil && !r.seen.Watching: // it may be the time of the poll
		return failure.Between(readingOf(r.before), recorded)
	}
	return failure.At(recorded)
}

// readingOf returns when the leaders and ISRs of a snapshot were last known to hold. The snapshot may be nil.
func readingOf(s *admin.Snapshot) time.Time {
	switch {
	case s == nil:
		return time.Time{}
	case s.Watching, s.TopicsAt.IsZero(), s.At.Before(s.TopicsAt):
		return s.At
	}
	return s.TopicsAt
}

func (n *nodes) checkRegistration(l *list, r reading, b *admin.Broker) {
	p := part{node: admin.NodeName(b.ID)}
	known := l.last(p.in(failure.Unregistered))
	switch {
	case known != nil && !r.seen.At.After(known.End(time.Time{})): // an event was quicker
	case !b.Registered && (known == nil || !known.IsOpen()):
		from := r.sincePreviousReading(b.GoneAt)
		if b.IsGoneAtBound || known != nil && !from.Moment().After(known.To.Moment()) {
			from = r.sincePreviousReading(time.Time{})
		}
		n.unregister(l, p, from, r.before)
	case b.Registered && known != nil && known.IsOpen():
		register(l, p, r.registration(b, known.Begin()))
	case b.Registered && n.hasRegisteredUnseen(l, r, b):
		register(l, p, r.registration(b, latestHarm(l, p.node).Begin()))
	}
}

// registration returns when a broker has registered after a time.
func (r reading) registration(b *admin.Broker, after time.Time) failure.Time {
	if b.RegisteredAt.After(after) {
		return r.sincePreviousReading(b.RegisteredAt)
	}
	return r.sincePreviousReading(time.Time{})
}

// hasRegisteredUnseen reports whether a broker with a fault has left the cluster and returned between two readings.
func (n *nodes) hasRegisteredUnseen(l *list, r reading, b *admin.Broker) bool {
	name := admin.NodeName(b.ID)
	p := part{node: name}
	if !isTroubled(l, p) {
		return false
	}
	harm := latestHarm(l, name)
	if harm == nil || hasLeftSince(l, name, harm.Begin()) {
		return false
	}
	if before := n.before[p]; before != nil {
		if was, existed := before.Broker(b.ID); existed && was.Epoch > 0 && b.Epoch > 0 {
			return b.Epoch != was.Epoch && (b.RegisteredAt.IsZero() || b.RegisteredAt.After(harm.Begin()))
		}
	}
	if harm.State != failure.Dead || harm.IsOpen() {
		return false
	}

	// A new process that answers after the session of the old one must have registered. The time alone would prove nothing, because no
	// session ends without a quorum.
	node, _ := r.status.Node(name)
	hasOutlivedSession := node.Session > 0 && b.Error == "" && r.seen.At.Sub(harm.Begin()) > node.Session+effectsShowWithin
	return hasOutlivedSession || node.IsRemote() && b.RegisteredAt.After(harm.Begin())
}

// hasLeftSince reports whether a node was unregistered at any moment since a time.
func hasLeftSince(l *list, node string, since time.Time) bool {
	known := l.last(key{name: node, state: failure.Unregistered})
	return known != nil && known.Overlaps(since, time.Time{})
}

// checkSymptom ends a state for which no event will come: a silent broker answers again, a stuck follower fetches, or a marked voter
// has failed and returned.
func (n *nodes) checkSymptom(l *list, r reading, s *failure.Span) {
	p, now := part{s.Name, s.Scope}, r.sincePreviousReading(time.Time{})
	b, isBroker := r.seen.Broker(admin.ParseBroker(s.Name))
	switch {
	case !r.seen.At.After(s.Begin()), !IsMember(s.Name):
	case s.Scope == StuckScope:
		isFetching := isBroker && b.Serves() && !r.seen.HasStuckFollower(b.ID)
		if isFetching && (r.seen.IsCatchingUp(b.ID) || r.seen.Loads()[b.ID].Behind == 0) {
			release(l, p, now, s.State)
		}
	case s.State != failure.Faulty:
	case isBroker:
		if n.silent[s.Name] && b.Serves() && !hasLeftSince(l, s.Name, s.Begin()) {
			release(l, p, now, s.State)
		}
	case admin.ParseBroker(s.Name) >= 0:
	case !answersAsVoter(r, s.Name):
		l.begin(p.span(failure.Unregistered, now))
	case l.open(p.in(failure.Unregistered)) != nil:
		register(l, p, now)
	}
}

// checkIdle notes whether a paused follower has all records of the user's partitions.
func checkIdle(l *list, r reading, pause *failure.Span) {
	p, id := part{pause.Name, pause.Scope}, admin.ParseBroker(pause.Name)
	isIdle := false
	for at, partition := range r.running.Replicas(id) {
		if partition.Leader == id || at.IsInternal() || !r.running.IsPaused(at, id) {
			continue
		}
		if isIdle = r.running.IsIdlePause(at, id); !isIdle {
			break
		}
	}

	if isIdle {
		l.begin(p.span(failure.NothingToFetch, failure.At(r.seen.At)))
	} else {
		l.end(p.in(failure.NothingToFetch), failure.At(r.seen.At))
	}
}

// brokerCaughtUp returns since when a broker is a member with all its replicas in sync, or zero.
func (n *nodes) brokerCaughtUp(l *list, r reading, s *failure.Span) failure.Time {
	b, isListed := r.seen.Broker(admin.ParseBroker(s.Name))
	absence := l.last(key{name: s.Name, state: failure.Unregistered})
	if !isListed || !b.Registered || !r.seen.At.After(s.Begin()) || absence != nil && absence.IsOpen() {
		return failure.Time{}
	}

	harm := l.spans.Of(s.Name).In(failure.Harmed...).Where(func(h *failure.Span) bool { return h.Scope == s.Scope }).Last()
	if harm == nil || hasLeftSince(l, s.Name, harm.Begin()) {
		since := s.Begin()
		if absence != nil {
			since = failure.Later(since, absence.To.Moment())
		}
		return inSyncSince(r, b.ID, since, isInISR(b.ID))
	}

	// The cluster has kept the broker. It may still give it up, until the effects of the fault have had their time.
	if harm.State == failure.Dead || b.Error != "" || b.Answered.Sub(s.Begin()) < effectsShowWithin {
		return failure.Time{}
	}
	at := inSyncSince(r, b.ID, s.Begin(), n.isReplicatedAsBefore(harm, b.ID))
	if !at.IsZero() && at.Earliest.Before(at.Latest) && r.seen.At.Sub(s.Begin()) < admin.Polled { // it may never have left an ISR
		return s.From
	}
	return at
}

type replicaCheck func(admin.TopicPartition, *admin.Partition) bool

func isInISR(broker int32) replicaCheck {
	return func(_ admin.TopicPartition, p *admin.Partition) bool {
		return slices.Contains(p.ISR, broker) && !p.Offline()
	}
}

// isReplicatedAsBefore returns the check for a broker that has stayed a member. It excuses what was out of sync before. A slow or cut
// link can also remove the replicas at its other end.
func (n *nodes) isReplicatedAsBefore(harm *failure.Span, broker int32) replicaCheck {
	snapshot := n.before[part{harm.Name, harm.Scope}]
	return func(at admin.TopicPartition, p *admin.Partition) bool {
		before := &admin.Partition{ISR: p.Replicas}
		if snapshot != nil && harm.Scope != StuckScope {
			if was, existed := snapshot.Partition(at); existed {
				before = was
			}
		}
		if harm.State == failure.CutOff || harm.State == failure.Slow {
			return len(p.ISR) >= min(len(before.ISR), len(p.Replicas)) // a move may have removed a replica
		}
		return slices.Contains(p.ISR, broker) || !slices.Contains(before.ISR, broker)
	}
}

// inSyncSince returns since when all replicas of a broker pass a check, or zero. It leaves out those that another fault keeps paused.
// ZooKeeper has the time of each change, and KRaft has none.
func inSyncSince(r reading, broker int32, notBefore time.Time, passes replicaCheck) failure.Time {
	node, _ := r.status.Node(admin.NodeName(broker))
	last, isDated := notBefore, true
	for at, p := range r.seen.Replicas(broker) {
		if len(node.PausedFollowers) > 0 && node.PausesFollower(at.String()) {
			continue
		}
		if !passes(at, p) {
			return failure.Time{}
		}
		last, isDated = failure.Later(last, p.ChangedAt), isDated && !p.ChangedAt.IsZero()
	}
	if isDated {
		return failure.At(last)
	}
	return failure.Between(failure.Later(notBefore, readingOf(r.before)), failure.Later(notBefore, r.seen.At))
}

// voterCaughtUp returns since when a ZooKeeper node or a controller serves in a quorum with a leader, or zero.
func voterCaughtUp(_ *list, r reading, s *failure.Span) failure.Time {
	leads := func(m admin.Coordinator) bool { return m.Leads() && m.Answered.After(s.Begin()) }
	node, isSupervised := r.status.Node(s.Name)
	switch {
	case !slices.ContainsFunc(r.seen.Coordinators, leads) || !answersAsVoter(r, s.Name):
		return failure.Time{}
	case !isSupervised:
		return failure.Between(s.Begin(), r.seen.At)
	case node.State != cluster.Serving:
		return failure.Time{}
	}
	return failure.At(failure.Later(s.Begin(), node.Since))
}

func answersAsVoter(r reading, name string) bool {
	m := VoterOf(r.seen, r.status, name)
	return m != nil && m.Role != "" && m.Error == ""
}
