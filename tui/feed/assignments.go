package feed

import (
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/shared/takeover"
)

// addAssignments extends the histories of the groups. Among many groups, only the last one that the user has opened has one.
func addAssignments(d *contract.Data, s *admin.Snapshot, opened string) {
	const maxGroups, maxPartitions = 100, 200
	if s.GroupsAt.IsZero() {
		return
	}

	maxGap := 2*d.Interval + 4*time.Second
	next := map[string]takeover.History{}
	for i := range s.Groups {
		g := &s.Groups[i]
		if isSmall := len(s.Groups) <= maxGroups && len(g.Partitions) <= maxPartitions; isSmall || g.ID == opened {
			next[g.ID] = d.Assignments[g.ID].With(g, maxGap)
		}
	}
	d.Assignments = next
}
