package lookback

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// addFailedPartitions adds the partitions that cannot have worked without a broker, but could with it. So a partition that needed two
// deaths to fail belongs to the second. Today's replicas and configs decide.
func addFailedPartitions(a *admin.Absence, s *admin.Snapshot) {
	failed := map[admin.Condition][]admin.TopicPartition{}
	var unjudged []string
	for _, t := range those(s.Topics, func(t *admin.Topic) bool { return mayHaveExisted(t, a) }) {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if !slices.Contains(p.Replicas, a.Broker) || t.Storage.Replication != admin.ByISR {
				continue
			}

			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			switch left := len(admin.Without(p.Replicas, a.AlsoOut)) - 1; {
			case left == 0:
				failed[admin.Leaderless] = append(failed[admin.Leaderless], at)
			case t.MinISR == 0:
				unjudged = append(unjudged, t.Name)
			case left < t.Needs(p):
				failed[admin.TooFewInSync] = append(failed[admin.TooFewInSync], at)
			}
		}
	}

	// The ranges of a quick restart overlap, so they prove no time without the broker.
	if len(failed) > 0 && a.End == admin.LedAgain && !a.Ended.Earliest.After(a.Began.Latest) {
		clear(failed)
		a.Unexamined = append(a.Unexamined, "too short to show whether partitions failed")
	}
	for _, state := range slices.SortedFunc(maps.Keys(failed), func(a, b admin.Condition) int { return a.Rank() - b.Rank() }) {
		a.Failed = append(a.Failed, admin.FailedPartitions{Condition: state, Partitions: failed[state]})
	}
	if len(unjudged) > 0 {
		a.Unexamined = append(a.Unexamined, "the min ISR of "+human.Some(slices.Compact(unjudged), 2)+" is unknown")
	}
}

// addDoubts names the brokers that led nothing either, but may have been back in sync. With them, more partitions would have failed.
func addDoubts(a *admin.Absence, earlier []admin.Absence) {
	var names []string
	for i := range earlier {
		other := &earlier[i]
		isLasting := other.End == admin.LeadsNothing || other.Ended.Earliest.After(a.Began.Latest)
		if isLasting && other.Broker != a.Broker && !slices.Contains(a.AlsoOut, other.Broker) {
			names = append(names, admin.NodeName(other.Broker))
		}
	}
	if len(names) > 0 {
		a.Unexamined = append(a.Unexamined, "unknown whether "+human.Some(names, 2)+" had returned")
	}
}

// mayHaveExisted is false for a topic that was created after an absence began. Its partitions that prefer the broker would have had
// another epoch.
func mayHaveExisted(t *admin.Topic, a *admin.Absence) bool {
	isUntouched := func(p admin.Partition) bool { return p.LeaderEpoch == 0 && p.Leader == a.Broker }
	return !t.CreatedAt.After(a.Began.Latest) && !slices.ContainsFunc(t.Partitions, isUntouched)
}

// WithPauses returns some absences with the pauses of the groups that run now, or with the names of those that were not examined.
func WithPauses(ctx context.Context, c *kclient.Client, s *admin.Snapshot, absences []admin.Absence) []admin.Absence {
	var running []*admin.Group
	for i := range s.Groups {
		if g := &s.Groups[i]; g.HasReaders() {
			running = append(running, g)
		}
	}

	r := newReader(c, s)
	isRecent := func(a admin.Absence) bool {
		return a.Began.Kind != admin.Before && r.At.Sub(a.Began.Earliest) < admin.PastWindow
	}
	if len(running) > 0 && slices.ContainsFunc(absences, isRecent) {
		r.readLogs(ctx, running[:min(len(running), MostGroups)])
	}
	all := slices.Clone(absences)
	for i := range all {
		r.addPauses(&all[i], running, all[i+1:])
	}
	return all
}

func (r *reader) addPauses(a *admin.Absence, groups []*admin.Group, later []admin.Absence) {
	// A group may commit a little longer, until it needs the broker. A pause after the next failure belongs to that one.
	during := span{a.Began.Earliest, a.Began.Latest.Add(sessionSpread)}
	if i := slices.IndexFunc(later, func(next admin.Absence) bool { return next.Began.Earliest.After(a.Began.Latest) }); i >= 0 {
		during = during.within(span{during.from, later[i].Began.Earliest.Add(-admin.ExactWithin)})
	}

	a.Pauses, a.Unexamined = nil, nil
	var unread []string
	for _, g := range groups {
		pause, isKnown := r.Logs[g.ID].longestPause(during)
		switch {
		case !isKnown || a.Began.Kind == admin.Before:
			unread = append(unread, g.ID)
		case !pause.to.IsZero():
			a.Pauses = append(a.Pauses, admin.GroupPause{Group: g.ID, From: pause.from, To: pause.to})
		}
	}
	slices.SortStableFunc(a.Pauses, func(a, b admin.GroupPause) int { return cmp.Compare(b.To.Sub(b.From), a.To.Sub(a.From)) })

	switch {
	case r.cluster.GroupsAt.IsZero():
		a.Unexamined = []string{"groups were not examined"}
	case len(unread) > 0:
		a.Unexamined = []string{"the commits of " + human.Some(unread, 3) + " were not examined"}
	}
}

// longestPause returns the commits around the longest pause that began in a period, if it was twice as long as any of those just before
// that period. The result is unknown without enough commits on both sides. The log may be nil.
func (l *Log) longestPause(during span) (longest span, isKnown bool) {
	const compared = 3
	var commits []time.Time
	for _, e := range cmp.Or(l, &Log{}).Entries {
		if n := len(commits); e.Kind == Commit && (n == 0 || e.At.Sub(commits[n-1]) > resolution) { // partitions are committed together
			commits = append(commits, e.At)
		}
	}
	next, _ := slices.BinarySearchFunc(commits, during.from, time.Time.Compare)
	if next <= compared || next == len(commits) {
		return longest, false
	}

	usual := time.Second
	for i := next - compared; i < next; i++ {
		usual = max(usual, commits[i].Sub(commits[i-1]))
	}
	for ; next < len(commits) && !commits[next-1].After(latest(during.from, during.to)); next++ {
		if pause := (span{commits[next-1], commits[next]}); pause.seconds() >= max(2*usual.Seconds(), longest.seconds()) {
			longest = pause
		}
	}
	return longest, true
}
