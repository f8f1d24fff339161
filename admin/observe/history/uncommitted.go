package history

import (
	"slices"

	"kdrill/admin"
)

// Without a committed offset, a member begins at the start or at the end of a partition, and the protocol does not show which.
// Records that arrive afterwards are unread in both cases. The older ones may be unread.

// addUncommitted adds the partitions without a commit to the lag of a group. A group that never commits keeps an unknown lag.
func (c *Cluster) addUncommitted(g *admin.Group) {
	if g.Type == admin.Share || g.Lag < 0 {
		return
	}
	for rows := range g.ByTopic {
		if t := c.Topics[rows[0].Topic]; t != nil && !rows[0].GivenUp {
			g.MaybeUnread += countUncommitted(t, rows)
		}
	}
	g.Lag, _ = admin.LagOf(g.Partitions)
}

// countUncommitted completes a group's rows of a topic. It returns the records that may be unread, also in partitions without a row.
func countUncommitted(t *admin.Topic, rows []admin.GroupLag) (maybeUnread int64) {
	// Frameworks read some topics, such as changelogs, without ever committing there.
	commitsHere := slices.ContainsFunc(rows, func(row admin.GroupLag) bool { return row.Committed >= 0 })
	for i := range t.Partitions {
		p := &t.Partitions[i]
		var stored int64
		if p.Start >= 0 {
			stored = max(0, p.End-p.Start)
		}
		if len(rows) == 0 || rows[0].Partition != p.ID {
			maybeUnread += stored
			continue
		}
		row := &rows[0]
		rows = rows[1:]
		if row.Committed >= 0 || row.Next.State == admin.NextNone {
			continue
		}
		if commitsHere && row.Rhythm.FirstEnd >= 0 {
			row.Uncommitted = min(stored, max(0, p.End-row.Rhythm.FirstEnd))
		}
		row.MaybeUnread = stored - row.Uncommitted
		maybeUnread += row.MaybeUnread
	}
	return maybeUnread
}
