package recording

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
)

// growthAges are the distances of the compared moments from the last one, the oldest first. Reading all moments would take seconds.
var growthAges = []time.Duration{24 * time.Hour, 6 * time.Hour, time.Hour, 10 * time.Minute, time.Minute, 0}

// Growth returns the topics whose ends have moved in a recording, given its [Recording.Look]. It is empty if nothing is recorded.
func Growth(look func(at time.Time, steps int) (Past, error)) diff.Growth {
	growth := diff.Growth{}
	last, err := look(time.Now(), 0)
	if err != nil || last.Snapshot == nil {
		return growth
	}

	for i, age := range growthAges[:len(growthAges)-1] {
		growth.Note(firstWithTopics(look, last.At().Add(-age)), last.Snapshot, last.At().Add(-growthAges[i+1]))
	}
	return growth
}

// firstWithTopics returns the snapshot at a time, or nil. It passes over the first moments of a starting cluster, which have no topics.
func firstWithTopics(look func(at time.Time, steps int) (Past, error), at time.Time) *admin.Snapshot {
	const maxSteps = 64
	for steps := 0; steps <= maxSteps; steps = max(1, 2*steps) {
		if past, err := look(at, steps); err == nil && past.Snapshot != nil && !past.Snapshot.TopicsAt.IsZero() {
			return past.Snapshot
		}
	}
	return nil
}
