package source

import (
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/failure"
)

// addNewLeaders notes the partitions that have got another leader while they waited for a follower. They stay in the same state, so no
// other span shows that the new leader has begun the timeout again. runs are those until the previous reading.
func addNewLeaders(l *list, r reading, runs []run) {
	if r.before == nil {
		return
	}

	byLeader := map[int32]failure.Span{}
	for i := range runs {
		if !runs[i].IsOpen() || !runs[i].mayAwaitFollower() {
			continue
		}
		for _, at := range runs[i].Partitions {
			if p := r.withNewLeader(at); p != nil {
				s := byLeader[p.Leader]
				s.Partitions, s.From = append(s.Partitions, at), r.sincePreviousReading(p.ChangedAt)
				byLeader[p.Leader] = s
			}
		}
	}

	for _, leader := range slices.Sorted(maps.Keys(byLeader)) {
		s := byLeader[leader]
		s.State, s.To, s.Nodes = failure.NewLeader, s.From, []string{admin.NodeName(leader)}
		l.add(s)
	}
}

// mayAwaitFollower includes the moment of a handover in which the old leader has resigned, and the metadata still names it.
func (r *run) mayAwaitFollower() bool {
	return r.Condition == admin.AwaitsFollower || r.IsOfPause || (r.Condition == admin.ConditionUnknown && r.IsPassing)
}

// withNewLeader returns a partition if another broker has led it at the previous reading, or else nil.
func (r reading) withNewLeader(at admin.TopicPartition) *admin.Partition {
	before, existed := r.before.Partition(at)
	p, exists := r.seen.Partition(at)
	if !existed || !exists || p.Offline() || p.Leader == before.Leader {
		return nil
	}
	return p
}
