package records

import (
	"cmp"
	"slices"
	"time"
)

// A sample shows how the producers of a topic write their records. A write waits for it, so its cost does not grow with the topic, and
// it leaves out the partitions whose leader is missing or hangs.
const (
	samplePartitions = 8
	sampleOffsets    = 32                     // in each of them
	sampleWait       = 300 * time.Millisecond // for further leaders
)

func (s *Spec) isSample() bool { return s.Start.Kind == StartSample }

// limitSample empties the ranges of all but the longest partitions.
func (r *reading) limitSample() {
	byLength := slices.Clone(r.cursors)
	slices.SortStableFunc(byLength, func(a, b *cursor) int { return cmp.Compare(b.end-b.start, a.end-a.start) })
	for _, c := range byLength[min(samplePartitions, len(byLength)):] {
		c.setRange(c.end, c.end)
	}
}
