package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
)

const (
	// settleTime is how long the events of a snapshot may follow it.
	settleTime = 100 * time.Millisecond
	// reportTime is how long the end of a fault for applications waits until they work again. Most clients retry within a second or two,
	// and the proxy is asked twice a second.
	reportTime = 5 * time.Second
	// missedAfter is how long a node must be well before its open fault counts as missed. Until then, events may show how it returned.
	missedAfter = 3 * time.Second
)

// recoveries has what is needed to end the open targets, by their keys.
type recoveries struct {
	ends    map[string]time.Time // by the spans of nodes and groups
	isStale bool

	seenAt    map[string]time.Time // when the spans first showed the recovery
	wellSince map[string]time.Time // see [Ledger.abandonMissed]
}

// Due returns when an update without further evidence would end a fault, or zero.
func (l *Ledger) Due() (due time.Time) {
	for _, t := range l.faults.open() {
		if at := l.dueOf(t); !at.IsZero() && (due.IsZero() || at.Before(due)) {
			due = at
		}
	}
	return due
}

func (l *Ledger) dueOf(t *failure.Target) time.Time {
	switch seenAt := l.recoveries.seenAt[t.Key()]; {
	case seenAt.IsZero():
		return seenAt
	case t.Node() == admin.Applications && l.hasWaitingClient():
		return seenAt.Add(reportTime)
	default:
		return seenAt.Add(settleTime)
	}
}

// settle ends the faults whose recovery has lasted, and returns their events.
func (l *Ledger) settle(now time.Time, status *cluster.Status) (news []admin.Event) {
	open, r := l.faults.open(), &l.recoveries
	if r.isStale && len(open) > 0 {
		ofNodes := l.sources.OfOthers().Where(func(s *failure.Span) bool { return s.Wait == nil })
		spans := failure.Attribute(failure.TargetsOf(l.faults), ofNodes, l.sources.AsOf())
		r.ends, r.isStale = map[string]time.Time{}, false
		for _, t := range open {
			r.ends[t.Key()] = spans.EndOf(t)
		}
	}

	before := r.seenAt
	r.seenAt = map[string]time.Time{}
	for _, t := range open {
		end := r.ends[t.Key()]
		if end.IsZero() || isChanging(t, status) {
			continue
		}
		r.seenAt[t.Key()] = cmp.Or(before[t.Key()], now)
		if !now.Before(l.dueOf(t)) {
			t.End, l.isStale = failure.End{At: end}, true
			news = append(news, l.reportRecovery(t)...)
		}
	}
	return news
}

// isChanging reports whether a node is about to exit, or cannot serve clients yet although it is in sync, as with KRaft.
func isChanging(t *failure.Target, status *cluster.Status) bool {
	node, _ := status.Node(t.Node())
	return node.Role.Member() && (node.State == cluster.Stopping || node.State == cluster.Starting && status.Mode == cluster.KRaft)
}

// reportRecovery returns the event of a recovery. Its note has what is known by now: a client may still report a longer wait.
func (l *Ledger) reportRecovery(t *failure.Target) (news []admin.Event) {
	f := l.Failure()
	command := &f.Faults[slices.IndexFunc(f.Faults, func(one failure.Fault) bool { return one.HasKey(t.Key()) })]
	whole := impact.Of(f, command)
	own := whole.OfTarget(slices.IndexFunc(command.Targets, func(other failure.Target) bool { return other.Key() == t.Key() }))

	if !whole.Loss.IsZero() { // further evidence may arrive
		whole.Loss.IsAtLeast = true
	}
	d := admin.Recovered{Took: human.Seconds(t.End.At.Sub(t.Event.At)), Text: whole.Cost(), Course: own.Course(f.AsOf).Sentence}
	if impact.HasRebalanced(f, t) {
		d.Rebalance = t.Node() + " left"
	}
	return append(unreportedWait(own.Spans), closingEvent(t, t.End.At, d))
}

// unreportedWait returns the wait of a consumer's partitions, unless a client has reported it. A paused client cannot measure its own.
func unreportedWait(spans failure.Spans) []admin.Event {
	unread := spans.In(failure.NoReader).Last()
	if unread == nil || len(unread.Partitions) == 0 {
		return nil
	}
	wait := unread.Length(time.Time{}).Likely
	var reported time.Duration
	if longest := spans.In(failure.CannotRead).Of(unread.Name).Longest(time.Time{}); longest != nil {
		reported = longest.Length(time.Time{}).Likely
	}
	if reported > wait-time.Second {
		return nil
	}

	steps := waits.Wait{From: unread.Begin(), Seconds: wait.Seconds(), Cause: waits.SessionTimeout}.Details()
	waited := admin.Waited{For: wait.Round(time.Millisecond), IsRead: true, Wait: steps}
	return []admin.Event{{At: unread.To.Moment(), Subject: unread.Name, By: unread.Name, Detail: waited}}
}

func closingEvent(t *failure.Target, at time.Time, d admin.Recovered) admin.Event {
	return admin.Event{At: at, Subject: t.Node(), Scope: t.Event.Scope, Detail: d}
}

// abandon ends an open fault whose recovery nothing will measure, and returns its event.
func (l *Ledger) abandon(t *failure.Target, at time.Time, why string) admin.Event {
	t.End, l.isStale = failure.End{At: failure.Later(at, t.Event.At), Unmeasured: why}, true
	return closingEvent(t, at, admin.Recovered{Text: why})
}

// abandonMissed ends the faults that will never see a recovery. In a cluster that kdrill did not start, nodes return while no supervisor
// runs, are created again together with their cluster, or are removed for good.
func (l *Ledger) abandonMissed(s *admin.Snapshot, status *cluster.Status) (news []admin.Event) {
	wait := missedAfter
	if s.Mode == admin.ModeZooKeeper && len(s.Coordinators) > 0 && !s.Watching {
		wait *= 10 // ZooKeeper knows when a broker registered, but may be slow
	}

	before := l.recoveries.wellSince
	l.recoveries.wellSince = map[string]time.Time{}
	for _, t := range l.faults.open() {
		if isRemoved(t, s, status) {
			news = append(news, l.abandon(t, s.At, t.Node()+" has no replicas, and counts as removed from the cluster"))
			continue
		}
		if impact.IsMarked(t) || !l.recoveries.seenAt[t.Key()].IsZero() || !isWellElsewhere(t, s, status) {
			continue
		}

		since := cmp.Or(before[t.Key()], s.At)
		l.recoveries.wellSince[t.Key()] = since
		if s.At.Sub(since) >= wait {
			news = append(news, l.abandon(t, s.At, "kdrill did not observe how "+t.Node()+" returned"))
		}
	}
	return news
}

func isRemoved(t *failure.Target, s *admin.Snapshot, status *cluster.Status) bool {
	_, isSupervised := status.Node(t.Node())
	if status.Attached == nil || isSupervised || t.Event.Broker() < 0 || impact.IsMarked(t) && !source.IsSymptom(&t.Event) {
		return false
	}
	b, isListed := s.Broker(t.Event.Broker())
	if !isListed {
		b = &admin.Broker{ID: t.Event.Broker(), GoneAt: t.Event.At}
	}
	return s.Removed(b)
}

// isWellElsewhere reports whether a node on another host has begun to serve since its fault, and is a full member of the cluster.
func isWellElsewhere(t *failure.Target, s *admin.Snapshot, status *cluster.Status) bool {
	node, _ := status.Node(t.Node())
	if !node.IsRemote() || s.Problem != "" || node.State != cluster.Serving || !node.Since.After(t.Event.At) {
		return false
	}
	if t.Event.Broker() < 0 {
		m := source.VoterOf(s, status, t.Node())
		return m == nil || m.Role != "" && m.Error == ""
	}
	b, isListed := s.Broker(t.Event.Broker())
	return isListed && b.Registered && b.Error == "" && b.Answered.After(node.Since) && s.Loads()[b.ID].Behind == 0
}
