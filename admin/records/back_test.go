package records

import (
	"testing"
	"time"
)

func TestOnlyAFilteredSearchPassesAPartitionWithOlderRecords(t *testing.T) {
	for _, c := range []struct {
		filters     Filters
		rangeBegins int64 // in milliseconds; the match is at 2000
		want        int
	}{
		{mustFilter(t, "key:a"), 1000, 1},
		{mustFilter(t, "key:a"), 3000, 0},
		{nil, 1000, 0},
	} {
		matched := &cursor{partitionName: partitionName{"orders", 0}}
		unmatched := &cursor{partitionName: partitionName{"orders", 1}, from: 50}
		unmatched.times.add(c.rangeBegins, false)
		r := reading{cursors: []*cursor{matched, unmatched}, byName: map[partitionName]*cursor{matched.partitionName: matched}}
		r.spec = Spec{Topic: "orders", Filters: c.filters}

		var matches order
		matches.addReached(Record{Time: time.UnixMilli(2000)})
		if got := r.takeLast(&matches, 1); len(got) != c.want {
			t.Errorf("got %d records for %+v", len(got), c)
		}
	}
}
