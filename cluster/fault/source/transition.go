package source

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
)

const (
	// resolution joins the changes of partitions into spans. A controller elects thousands of leaders within a few of these steps.
	resolution = 10 * time.Millisecond
	// observerDelay is how long after its cause a snapshot may still show that a partition works.
	observerDelay = 3 * time.Second
	// busyRate is the rate from which the next write follows a pause so soon that its wait is about as long as the pause.
	busyRate = 2
)

// transition finds the partitions that have changed their condition between two snapshots.
//
// A change is dated by its cause where the supervisor or the cluster has recorded one. So a busy console, the supervisor and a recording
// get the same durations, although they see the change at different times. Without such a cause, it is dated by the snapshot.
type transition struct {
	before   states
	s        *admin.Snapshot
	troubles health.Troubles
	now      time.Time
	when     doubt                          // of a change that is dated now
	entering map[admin.TopicPartition]entry // the partitions in trouble that no open span has yet
}

// entry has all that the partitions of a new span share.
type entry struct {
	condition admin.Condition
	from      time.Time
	isPassing bool
	isOfCut   bool
	isOfPause bool
	isBusy    bool
	node      string
	causes    string // names, separated by spaces
	ifDead    admin.Condition
}

func newTransition(before states, s *admin.Snapshot, troubles health.Troubles, now time.Time, when doubt) *transition {
	t := &transition{before: before, s: s, troubles: troubles, now: now.Round(resolution), when: when}
	t.entering = map[admin.TopicPartition]entry{}
	states := s.States()
	for _, trouble := range troubles {
		for _, at := range trouble.Partitions {
			t.entering[at] = t.newEntry(states, &trouble, at)
		}
	}
	return t
}

func (t *transition) newEntry(states admin.States, trouble *health.Trouble, at admin.TopicPartition) entry {
	topic, _ := t.s.Topic(at.Topic)
	p, exists := t.s.Partition(at)
	if !exists {
		return entry{condition: trouble.Condition, from: t.now, isPassing: trouble.IsPassing}
	}

	state := states.Of(topic, p)
	e := entry{
		condition: trouble.Condition, from: t.beginningOf(state.Since), node: state.Node(), ifDead: state.IfDead,
		isPassing: state.IsPassing, isOfCut: state.IsOfCut, isOfPause: state.IsOfPause,
	}
	e.isBusy = state.IsOfPause && p.PerSecond >= busyRate
	for _, id := range slices.Sorted(slices.Values(states.Causes(topic, p, state))) {
		e.causes += admin.NodeName(id) + " "
	}

	// A follower was paused at 0 s, and the first write came at 2 s. That write has waited since 2 s, and not since the pause.
	if state.Condition == admin.AwaitsFollower && t.wasIdle(at, admin.ParseBroker(e.node), state.Since) {
		e.from = t.now
	}
	// A high watermark must stand still for seconds before it proves that a follower is stuck. [transition.beginningOf] would take so old
	// a cause for outdated, and the span would lack those seconds.
	if isStuck := p.IsStalled && !state.IsPassing && state.Condition == admin.AwaitsFollower; isStuck && !state.Since.IsZero() {
		e.from = state.Since.Round(resolution)
	}
	return e
}

// wasIdle reports whether the previous snapshot has shown that no write came after a pause. Then the wait did not begin with the pause.
func (t *transition) wasIdle(at admin.TopicPartition, broker int32, pausedAt time.Time) bool {
	return t.before.last != nil && t.before.last.StaysIdle(at, broker, pausedAt)
}

// continues reports whether a partition stays in an open span. A new cause begins a new span, once none of the old ones is left.
func (e entry) continues(open *run) bool {
	remains := func(cause string) bool { return strings.Contains(e.causes, cause+" ") }
	hasSameCause := e.causes == "" || len(open.Causes) == 0 || slices.ContainsFunc(open.Causes, remains)
	return hasSameCause && e.condition == open.Condition && e.isPassing == open.IsPassing && e.ifDead == open.IfDead
}

// beginningOf returns the time of a cause, unless a later snapshot has shown that it had no such effect.
func (t *transition) beginningOf(cause time.Time) time.Time {
	cause = cause.Round(resolution)
	if cause.IsZero() || cause.After(t.now) || cause.Before(t.before.readAt.Add(-observerDelay)) {
		return t.now
	}
	return cause
}

// doubtOf returns how well the time of a change is known.
func (t *transition) doubtOf(at time.Time) doubt {
	if at.Equal(t.now) || t.isOfPoll(at) {
		return t.when
	}
	return doubt{}
}

// isOfPoll reports whether a time only looks recorded. Without a watch on ZooKeeper, the observer dates the departure of a broker, and the
// elections for its partitions, by the poll that has shown them. It looks more closely only after a fault that the supervisor knows.
func (t *transition) isOfPoll(at time.Time) bool {
	return !t.s.Watching && slices.ContainsFunc(t.s.Brokers, func(b admin.Broker) bool {
		return !b.Registered && !b.IsMissing() && b.GoneAt.Round(resolution).Equal(at)
	})
}

// doubtOfEntry is [transition.doubtOf] for a new span. A broker that hangs counts as silent only after a deadline, in which further
// snapshots may have appeared. Its partitions can have failed at any time since its last answer.
func (t *transition) doubtOfEntry(e entry) doubt {
	d := t.doubtOf(e.from)
	if b, isListed := t.s.Broker(admin.ParseBroker(e.node)); isListed && e.ifDead != "" && d.isPolled && b.Answered.Before(d.earliest) {
		d.earliest = b.Answered
	}
	return d
}

func (t *transition) apply() []run {
	spans := make([]run, 0, len(t.before.runs)+len(t.troubles))
	for _, span := range t.before.runs {
		if span.IsOpen() {
			spans = append(spans, t.split(span)...)
			continue
		}
		t.beginAfter(span)
		spans = append(spans, span)
	}
	return append(spans, t.newSpans()...)
}

// beginAfter keeps new spans from overlapping one that has ended. For example, a broker died at 0 s, a span for its failover ended at 2 s,
// and a snapshot at 3 s shows a new trouble with the same cause. Dated by that cause, it would count the first two seconds twice.
func (t *transition) beginAfter(ended run) {
	if ended.To.Before(t.before.readAt.Add(-observerDelay - admin.StalledAfter)) {
		return
	}
	for _, at := range ended.Partitions {
		if e, enters := t.entering[at]; enters && e.from.Before(ended.To) {
			e.from = t.now
			t.entering[at] = e
		}
	}
}

// split divides an open span by the times at which its partitions have left it.
func (t *transition) split(open run) (all []run) {
	byEnd := map[time.Time]int{}
	for _, at := range open.Partitions {
		end := t.endOf(open, at)
		i, isKnown := byEnd[end]
		if !isKnown {
			i = len(all)
			byEnd[end] = i
			all = append(all, open)
			all[i].To, all[i].toDoubt = end, t.doubtOf(end)
			all[i].Partitions = nil
		}
		all[i].Partitions = append(all[i].Partitions, at)
	}

	// A pause of one second can end before the replicas are compared, so nothing has proved that writes waited. On a busy partition they
	// must have, and the span would otherwise report an unknown state.
	for i := range all {
		if s := &all[i]; s.IsOfPause && s.isBusy && !s.IsOpen() {
			s.Condition, s.IsOfPause = admin.AwaitsFollower, false
		}
	}
	return compact(slices.DeleteFunc(all, func(s run) bool { return s.To.Equal(s.From) }))
}

// endOf returns when a partition has left an open span, or zero if it stays. Its next span begins at the same time.
func (t *transition) endOf(open run, at admin.TopicPartition) time.Time {
	next, enters := t.entering[at]
	if enters && next.continues(&open) {
		delete(t.entering, at)
		return time.Time{}
	}

	// The partition has waited for a paused follower, and has just got another leader. That leader waits for the follower, too, but has
	// not been compared with it yet. Ending the span here would cut one outage in two.
	isUndecided := (!enters || next.isOfPause) && t.s.IsNewPause(at, admin.ParseBroker(open.Node))
	if open.Condition == admin.AwaitsFollower && isUndecided {
		delete(t.entering, at)
		return time.Time{}
	}

	// The span began with a pause on the assumption that writes wait. A comparison now shows that no write has come. An end at its own
	// beginning removes the span.
	if !enters && t.isOnlyAssumed(open, at) && t.s.IsIdlePause(at, admin.ParseBroker(open.Node)) {
		return open.From
	}

	// The state was unknown since a pause, and a comparison now proves that writes have waited all that time. The wait replaces the span.
	if enters && open.IsOfPause && next.condition == admin.AwaitsFollower && !next.from.After(open.From) {
		next.from = open.From
		t.entering[at] = next
		return open.From
	}

	end := t.changedAt(at)
	if !enters && end.Equal(t.now) {
		end = t.lastSeen(open, at)
	}
	// A leader died at 0 s and its follower at 1 s, and the election is at 2 s. The wait for that follower counts from its death.
	if enters && next.from.Before(end) && next.from.After(open.From) {
		end = next.from
	}
	// The cluster has dated the change before the span began, for example by another clock. Only the time of the snapshot is usable then.
	if end.Before(open.From) {
		end = t.now
	}
	if enters {
		next.from = end
		t.entering[at] = next
	}
	return end
}

// lastSeen returns the end of a span that only a standing high watermark has shown: the last reading at which it still stood. For other
// spans, it returns now.
func (t *transition) lastSeen(open run, at admin.TopicPartition) time.Time {
	if p, exists := t.s.Partition(at); exists {
		if still := t.s.Comparisons.Of(at, p.Leader).Standstill; still.From.Round(resolution).Equal(open.From) {
			return still.To.Round(resolution)
		}
	}
	return t.now
}

// isOnlyAssumed reports whether a span is a wait for a paused follower that no reading has proved: its replicas were not compared, or
// its high watermark may have been outdated. A proved wait always stays. Its end can look like an idle pause, because a leader
// confirms the waiting records before the metadata shows the smaller ISR.
func (t *transition) isOnlyAssumed(open run, at admin.TopicPartition) bool {
	if open.Condition != admin.AwaitsFollower {
		return open.IsOfPause
	}
	if t.before.last == nil { // an earlier supervisor has proved it
		return false
	}
	p, existed := t.before.last.Partition(at)
	wasCompared := existed && !t.before.last.Comparisons.Of(at, p.Leader).At.IsZero()
	return !wasCompared || t.now.Sub(open.From) < admin.Polled
}

// changedAt returns the time of a new leader or ISR if the cluster has recorded it, and otherwise that of the snapshot. The
// cluster records its decision. If a later reading still had the old state, as with a slow disk, the decision took effect only now.
func (t *transition) changedAt(at admin.TopicPartition) time.Time {
	last := t.before.last
	p, exists := t.s.Partition(at)
	if last == nil || !exists {
		return t.now
	}
	earlier, existed := last.Partition(at)
	if !existed || !p.ChangedAt.After(earlier.ChangedAt) || !p.ChangedAt.Before(t.now) {
		return t.now
	}

	if readingOf(last).Sub(p.ChangedAt) > failure.BetweenReadings {
		return t.now
	}
	return p.ChangedAt.Round(resolution)
}

func (t *transition) newSpans() (all []run) {
	byEntry := map[entry]int{}
	for _, trouble := range t.troubles {
		for _, at := range trouble.Partitions {
			e, enters := t.entering[at]
			if !enters {
				continue
			}
			i, isKnown := byEntry[e]
			if !isKnown {
				i = len(all)
				byEntry[e] = i
				all = append(all, run{
					Condition: e.condition, From: e.from, fromDoubt: t.doubtOfEntry(e), Node: e.node, IfDead: e.ifDead,
					IsPassing: e.isPassing, IsOfCut: e.isOfCut, Causes: strings.Fields(e.causes), IsOfPause: e.isOfPause, isBusy: e.isBusy,
				})
			}
			all[i].Partitions = append(all[i].Partitions, at)
		}
	}
	return compact(all)
}

// compact releases the spare capacity of spans.
func compact(spans []run) []run {
	for i := range spans {
		spans[i].Partitions = slices.Clone(spans[i].Partitions)
	}
	return spans
}
