package observe

import (
	"slices"
	"time"

	"kdrill/admin"
)

// This file decides which beginnings of an earlier reading still hold. A broker that "status" finds down at ten and at eleven may have
// worked in between. So after a time in which nothing observed the cluster, a beginning needs evidence that its state has lasted.

// repeatable has the kinds of findings whose trouble can end and begin again without a trace. Those of groups have their own evidence,
// such as an offset that has not moved.
var repeatable = []admin.FindingKind{
	admin.Unreachable, admin.Unavailable, admin.Damaged, admin.Down, admin.Isolated, admin.Slow, admin.Offline, admin.Refused,
}

// wasUnobserved reports whether nothing has observed the cluster since a recorded moment. A recording that still runs leaves out the
// moments without a change, but has one in each minute. For a saved reading, the caller adds the time since then as its gap.
func wasUnobserved(r *admin.Snapshot, now time.Time) bool {
	age := now.Sub(r.At)
	return age > time.Minute || (age >= heldUpAfter && r.Gap.To.After(r.At))
}

// withProvenBeginnings returns a copy of a recorded moment without the beginnings that nothing confirms. Its findings stay, so that they
// keep their urgency and their causes, but they are only known to have begun before now.
func (w *world) withProvenBeginnings(r *admin.Snapshot, now time.Time) *admin.Snapshot {
	proven := *r
	proven.Brokers = slices.Clone(r.Brokers)
	hasLasted := map[string]bool{} // by KIND:SUBJECT, as in [admin.Finding.CausedBy]
	for i := range proven.Brokers {
		if b := &proven.Brokers[i]; !b.Registered && w.hasStayedAway(r, b.ID, now) {
			hasLasted[string(admin.Down)+":"+admin.NodeName(b.ID)] = true
		} else if !b.Registered {
			b.GoneAt, b.IsGoneAtBound = time.Time{}, false
		}
	}
	proven.Failures = slices.DeleteFunc(slices.Clone(r.Failures), func(a admin.Absence) bool {
		return !hasLasted[string(admin.Down)+":"+admin.NodeName(a.Broker)]
	})

	forget := func(all []admin.Finding) []admin.Finding {
		all = slices.Clone(all)
		for i := range all {
			f := &all[i]
			isProven := hasLasted[string(f.Kind)+":"+f.Subject] || (f.Kind == admin.Offline && w.hasStayedOffline(r, f.Subject))
			if slices.Contains(repeatable, f.Kind) && !isProven {
				f.SetBeginning(admin.BeganBefore(now))
			}
		}
		return all
	}
	proven.Judgement.Findings, proven.Judgement.Unchecked = forget(r.Judgement.Findings), forget(r.Judgement.Unchecked)
	return &proven
}

// hasStayedAway reports whether a broker that was down at a recorded moment cannot have returned since.
func (w *world) hasStayedAway(r *admin.Snapshot, broker int32, now time.Time) bool {
	if w.isRegistered(broker) {
		return false
	}

	// The return of a broker ends the epoch of an offline partition that waits only for it. With ZooKeeper, a second death also ends the
	// epochs of the partitions that it has followed. With KRaft, it does not.
	wouldShow, isUnchanged := false, true
	for at, before := range r.Replicas(broker) {
		isAwaited := before.Offline() && (len(before.Replicas) == 1 || slices.Equal(before.ISR, []int32{broker}))
		wouldShow = wouldShow || isAwaited || (r.Mode == admin.ModeZooKeeper && !before.Offline())
		isUnchanged = isUnchanged && w.hasSameEpoch(r, at, before)
	}
	return (wouldShow && isUnchanged) || w.hasNotFetchedSince(r, broker, now)
}

// hasNotFetchedSince asks the active KRaft controller, which lists a broker for five minutes after its last fetch of the metadata log.
func (w *world) hasNotFetchedSince(r *admin.Snapshot, broker int32, now time.Time) bool {
	const remembered = 5 * time.Minute
	q := &w.quorum
	if len(q.observers) == 0 || q.controller < 0 || q.controllerEpoch != r.ControllerEpoch { // a new controller forgets them
		return false
	}
	if i := slices.IndexFunc(q.observers, func(o admin.Coordinator) bool { return o.ID == broker }); i >= 0 {
		return q.observers[i].HasStoppedFetching && q.observers[i].Answered.Before(r.At)
	}
	return now.Sub(r.At) < remembered
}

// hasStayedOffline reports whether a topic has a partition that has had no leader since a recorded moment. Each election raises the epoch.
func (w *world) hasStayedOffline(r *admin.Snapshot, topic string) bool {
	t, exists := r.Topic(topic)
	return exists && slices.ContainsFunc(t.Partitions, func(before admin.Partition) bool {
		return before.Offline() && w.hasSameEpoch(r, admin.TopicPartition{Topic: topic, Partition: before.ID}, &before)
	})
}

func (w *world) hasSameEpoch(r *admin.Snapshot, at admin.TopicPartition, before *admin.Partition) bool {
	recorded, _ := r.Topic(at.Topic)
	p := w.Partition(at)
	isSameTopic := p != nil && w.Topics[at.Topic].ID == recorded.ID
	return isSameTopic && p.LeaderEpoch >= 0 && p.LeaderEpoch == before.LeaderEpoch && p.Leader == before.Leader
}
