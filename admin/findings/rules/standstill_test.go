package rules

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestOldRecordsDoNotMakeANewShareGroupStuck(t *testing.T) {
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	for kind, isStuck := range map[string]bool{admin.Classic: true, admin.Share: false} {
		row := admin.GroupLag{Topic: "jobs", Member: "m", Committed: -1, End: 100, Lag: -1, BehindMS: -1}
		row.Next.State = admin.NextFound
		row.Rhythm.FirstEnd = row.End
		row.Backlog = admin.Backlog{Oldest: now.Add(-5 * time.Minute), WrittenAt: now.Add(-5 * time.Minute)}
		g := &admin.Group{ID: "workers", Type: kind, State: "Stable", At: now, Members: []admin.Member{{ID: "m"}}}
		g.Partitions = []admin.GroupLag{row}
		g.History.Since = now.Add(-6 * time.Second)
		var out Report
		findStuck(&out, &admin.Snapshot{At: now, EndsAt: map[string][]time.Time{}}, g)
		if len(out.Signals) > 0 != isStuck {
			t.Errorf("a %s group has %d findings", kind, len(out.Signals))
		}
	}
}
