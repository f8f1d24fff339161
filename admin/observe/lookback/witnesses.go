package lookback

import (
	"cmp"
	"slices"
)

// With ZooKeeper, a failure ends the epochs of all partitions that have the broker in their ISR. In a small cluster, that is every
// replicated partition, whichever broker fails. A partition with one replica gets a new epoch only if its own broker fails, or if it is
// moved. So it is a witness for that broker. It has no other leader, and cannot found a cohort: it only adds to the costs of causes.

// sampleWitnesses returns the partition with one replica and the steadiest writes, for each broker that has one.
func sampleWitnesses(written []*track) []*track {
	all := those(written, func(t *track) bool { return !t.isReplicated() })
	slices.SortFunc(all, func(a, b *track) int {
		return cmp.Or(cmp.Compare(a.preferred(), b.preferred()), a.pace-b.pace, a.Compare(b.TopicPartition))
	})
	return slices.CompactFunc(all, func(a, b *track) bool { return a.preferred() == b.preferred() })
}

// credibleWitnesses leaves out each topic with a witness that has changed on its own. It was moved, or its writer has lagged.
func credibleWitnesses(sampled []*track, cohorts []*cohort) []*track {
	all, isDoubted := those(sampled, func(t *track) bool { return !t.isReplicated() }), map[string]bool{}
	for _, own := range changesOf(all) {
		if !slices.ContainsFunc(cohorts, func(c *cohort) bool { return c.overlaps(own.span) }) {
			isDoubted[own.Topic] = true
		}
	}
	return those(all, func(t *track) bool { return !isDoubted[t.Topic] })
}

// addTestimony notes in the cohorts whether the broker of a witness has failed.
func addTestimony(cohorts []*cohort, witness *track) {
	changes := changesOf([]*track{witness})
	for _, own := range changes {
		if fitting := those(cohorts, func(c *cohort) bool { return c.overlaps(own.span) }); len(fitting) == 1 {
			fitting[0].witnessedDown = append(fitting[0].witnessedDown, witness.preferred())
		}
	}
	for _, c := range cohorts {
		hasOlderRecord := witness.sightings[0].at.Add(witness.behind).Before(c.from)
		reach := span{c.from.Add(-sessionSpread), c.to} // followers may change only when the session ends
		if hasOlderRecord && !slices.ContainsFunc(changes, func(own epochChange) bool { return own.overlaps(reach) }) {
			c.witnessedUp = append(c.witnessedUp, witness.preferred())
		}
	}
}

// countObjections returns the number of witnesses that contradict the failure of exactly these brokers in a cohort.
func (c *cohort) countObjections(failed []int32) int {
	isFailed := func(id int32) bool { return slices.Contains(failed, id) }
	return len(those(c.witnessedUp, isFailed)) + len(c.witnessedDown) - len(those(c.witnessedDown, isFailed))
}
