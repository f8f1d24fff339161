package observe

import (
	"context"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// askSuspects is the name of this query in observation.busy and due.
const askSuspects = "suspects"

// The limits for [admin.ReplicaComparison]. Each round costs one ListOffsets for each broker, which needs neither ZooKeeper nor a disk.
const (
	suspectsEvery  = 700 * time.Millisecond // while writes may be waiting
	outOfSyncEvery = 2500 * time.Millisecond
	maxSuspects    = 1000 // partitions, beside the paused ones of a local cluster
)

// compareSuspects compares the replicas of the partitions whose followers may not be fetching.
func (o *observation) compareSuspects(ctx context.Context, now time.Time) {
	h := &o.world.partitionHistory
	var pauses []admin.Missing
	for _, f := range o.orderedFaults() {
		pauses = append(pauses, f.Pauses...)
	}

	every := outOfSyncEvery
	if len(pauses) > 0 || o.world.hasUndecidedWait() {
		every = suspectsEvery
	}
	if o.recorded == nil || o.busy[askSuspects] || now.Sub(o.due[askSuspects]) < every {
		return
	}

	sets := o.world.findSuspects(pauses)
	clear(h.Stopped)
	if len(sets) == 0 || (o.world.brokerHistory.FollowersHidden && len(pauses) == 0) {
		h.Comparisons = nil
		return
	}

	o.due[askSuspects] = now
	o.start(ctx, askSuspects, func(ctx context.Context, post func(func(*world))) {
		ends := readLogEnds(ctx, o.client, sets)
		at := time.Now()
		post(func(w *world) {
			w.noteComparisons(sets, ends, at)
			if slices.ContainsFunc(h.Comparisons, hasStuckFollower) {
				o.noteTrouble("a follower does not fetch")
			}
		})
	})
}

func hasStuckFollower(c admin.ReplicaComparison) bool {
	return slices.ContainsFunc(c.Followers, func(f admin.FollowerEnd) bool { return c.StuckFor(f.Broker) > 0 })
}

// hasUndecidedWait reports whether writes may be waiting, or have waited for a follower that does not count as stuck yet. A leader can
// drop a follower before that.
func (w *world) hasUndecidedWait() bool {
	h := &w.partitionHistory
	mayWait := len(h.Stopped)+len(h.UnconfirmedSince)+len(h.Waits) > 0
	return mayWait || slices.ContainsFunc(h.Comparisons, func(c admin.ReplicaComparison) bool {
		mayGetStuck := func(f admin.FollowerEnd) bool { return f.WasInISR && c.StuckFor(f.Broker) > 0 && !c.IsStuck(f.Broker) }
		return slices.ContainsFunc(c.Followers, mayGetStuck)
	})
}

// compareSuspects shows a single reading whether writes wait for paused or late followers.
func (l *look) compareSuspects(ctx context.Context, c *kclient.Client) {
	if pauses := pausesIn(c.Config().Missing); len(pauses)+len(l.world.partitionHistory.UnconfirmedSince) > 0 {
		sets := l.world.findSuspects(pauses)
		ends := readLogEnds(ctx, c, sets)
		l.world.noteComparisons(sets, ends, time.Now())
	}
}

func pausesIn(missing []admin.Missing) []admin.Missing {
	return slices.DeleteFunc(slices.Clone(missing), func(m admin.Missing) bool { return !m.IsNotFetching })
}

// findSuspects returns the partitions to compare, sorted, with their replicas on the brokers that answer.
func (w *world) findSuspects(pauses []admin.Missing) []replicaSet {
	paused, outOfSync := w.findPausedAndOutOfSync(pauses)
	waiting := slices.AppendSeq(slices.Collect(maps.Keys(w.partitionHistory.Stopped)), maps.Keys(w.partitionHistory.UnconfirmedSince))
	waiting = slices.AppendSeq(waiting, maps.Keys(w.partitionHistory.Waits))
	slices.SortFunc(waiting, admin.TopicPartition.Compare) // beyond the limit, each round must take the same ones
	slices.SortFunc(outOfSync, admin.TopicPartition.Compare)

	all := slices.Concat(paused, slices.Compact(waiting), outOfSync)
	all = all[:min(len(all), len(paused)+maxSuspects)]
	slices.SortFunc(all, admin.TopicPartition.Compare)

	var sets []replicaSet
	for _, at := range slices.Compact(all) {
		if p := w.Partition(at); p != nil && !p.Opaque() && w.Answers(p.Leader) {
			replicas := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return !w.Answers(id) })
			sets = append(sets, replicaSet{TopicPartition: at, leader: p.Leader, replicas: replicas})
		}
	}
	return sets
}

func (w *world) findPausedAndOutOfSync(pauses []admin.Missing) (paused, outOfSync []admin.TopicPartition) {
	for _, t := range w.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if len(pauses) == 0 && len(p.ISR) == len(p.Replicas) {
				continue
			}

			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			isPaused := func(m admin.Missing) bool { return m.Pauses(at) && slices.Contains(p.Replicas, m.ID) }
			runsOutside := func(id int32) bool { return !slices.Contains(p.ISR, id) && w.Answers(id) }
			switch {
			case slices.ContainsFunc(pauses, isPaused):
				paused = append(paused, at)
			case (p.UnderReplicated() || p.Adding > 0) && slices.ContainsFunc(p.Replicas, runsOutside):
				outOfSync = append(outOfSync, at)
			}
		}
	}
	return paused, outOfSync
}

// noteComparisons replaces the comparisons.
func (w *world) noteComparisons(sets []replicaSet, ends logEnds, now time.Time) {
	var all admin.ReplicaComparisons
	for _, set := range sets {
		at := set.TopicPartition
		p := w.Partition(at)
		leaderEnd, hasAnswered := ends[set.leader][at]
		if p == nil || !hasAnswered {
			continue
		}

		before := w.partitionHistory.Comparisons.Of(at, set.leader)
		c := admin.ReplicaComparison{TopicPartition: at, At: now, Leader: set.leader, LeaderEnd: leaderEnd}
		for _, id := range set.replicas {
			if end, hasAnswered := ends[id][at]; hasAnswered && id != set.leader {
				addFollower(&c, before, admin.FollowerEnd{Broker: id, End: end, WasInISR: slices.Contains(p.ISR, id)})
			}
		}
		w.blameDropped(&c, p)
		all = append(all, c)
	}

	w.partitionHistory.Comparisons = all
	for broker, ofBroker := range ends {
		w.noteLogEnds(broker, ofBroker, now)
	}
}

// addFollower continues the times of a follower from the comparison before.
func addFollower(c *admin.ReplicaComparison, before admin.ReplicaComparison, f admin.FollowerEnd) {
	was, isKnown := before.Follower(f.Broker)
	switch {
	case f.WasInISR:
	case isKnown && f.End > was.End:
		f.MovedAt = c.At
	default:
		f.MovedAt = was.MovedAt
	}

	switch {
	case f.End >= c.LeaderEnd:
	case f.End == was.End && !was.BehindSince.IsZero():
		f.BehindSince, f.WasInISR = was.BehindSince, was.WasInISR
	default:
		f.BehindSince = c.At
	}
	c.Followers = append(c.Followers, f)
}
