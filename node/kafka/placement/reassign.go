package placement

import "slices"

// Replicas has the replicas of a partition. During a reassignment (KIP-455) it has both the old and the new ones.
type Replicas struct{ All, Adding, Removing []int32 }

// Moving reports whether a reassignment is in progress.
func (r Replicas) Moving() bool { return len(r.Adding) > 0 || len(r.Removing) > 0 }

// Origin returns the replicas before the reassignment.
func (r Replicas) Origin() []int32 { return Without(r.All, r.Adding) }

// Target returns the replicas after the reassignment.
func (r Replicas) Target() []int32 { return Without(r.All, r.Removing) }

// Towards returns the first phase of a reassignment to target. The new replicas come first in the order.
func (r Replicas) Towards(target []int32) Replicas {
	origin := r.Origin()
	return Replicas{
		All:    slices.Concat(target, Without(origin, target)),
		Adding: Without(target, origin), Removing: Without(origin, target),
	}
}

// Without returns the ids that are not among others.
func Without(ids, others []int32) []int32 {
	return Only(ids, func(id int32) bool { return !slices.Contains(others, id) })
}

// Only returns the ids to keep.
func Only(ids []int32, keep func(int32) bool) []int32 {
	var kept []int32
	for _, id := range ids {
		if keep(id) {
			kept = append(kept, id)
		}
	}
	return kept
}

// First returns the first id that fits, or -1 and false.
func First(ids []int32, fits func(int32) bool) (int32, bool) {
	i := slices.IndexFunc(ids, fits)
	if i < 0 {
		return -1, false
	}
	return ids[i], true
}

// ProperSet reports whether all ids are different and belong to replicas.
func ProperSet(ids, replicas []int32) bool {
	for i, id := range ids {
		if slices.Contains(ids[:i], id) || !slices.Contains(replicas, id) {
			return false
		}
	}
	return true
}
