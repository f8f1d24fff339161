package history

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// KnownGroup is the last known state of a group.
type KnownGroup struct {
	admin.Group
	Missing time.Time        // when its coordinator stopped listing it
	commits []*commitHistory // of each partition
	resumed bool             // the recorded history was consulted
	Intact  *KnownGroup      // the last complete reading, if this one has failed

	hadMembersBetween bool // a replayed log shows members since the reading before

	WasSought bool // its offsets were requested after it went missing

	shown   admin.Group // in the last snapshot
	ShownAt time.Time
}

// groupGrace is how long a group may be missing from all coordinators, because it may be moving to another one.
const groupGrace = 5 * time.Second

// Apply processes the groups of one coordinator. complete means that the list contains all its groups.
func (h *Groups) Apply(coordinator int32, groups []admin.Group, complete bool, at time.Time) {
	h.ReadAt = at
	// A broker that has left the cluster may still list groups that others now coordinate.
	if b := h.cluster.Brokers[coordinator]; b != nil && !b.Registered {
		return
	}
	listed := map[string]bool{}
	for _, g := range groups {
		listed[g.ID] = true
		g.At = at
		known, before := &KnownGroup{Group: g}, h.cluster.Groups[g.ID]
		if before != nil && before.Error != "" && before.Intact != nil {
			before = before.Intact
		}
		h.cluster.Groups[g.ID] = known
		if g.Error != "" && len(g.Partitions) == 0 { // a coordinator that is loading must not erase the history
			known.Intact = before
			h.AddLag(&known.Group)
			continue
		}
		known.resumed = before != nil && before.resumed
		if !h.resumeGroup(known) {
			h.ContinueGroup(known, before)
		}
	}
	if !complete {
		return
	}
	for id, g := range h.cluster.Groups {
		if g.Coordinator != coordinator || listed[id] {
			continue
		}
		if g.Missing.IsZero() {
			g.Missing = at
		} else if at.Sub(g.Missing) > groupGrace {
			delete(h.cluster.Groups, id)
			h.Former.miss(g, at)
		}
	}
	h.Former.listedAt[coordinator] = at
	h.noteVanished(at)
}

// since records when the group reached its current offsets, and keeps the measurements of each partition.
func (g *KnownGroup) since(before *KnownGroup) {
	g.commits = make([]*commitHistory, len(g.Partitions))
	var earlier []admin.GroupLag
	if before != nil {
		earlier = before.Partitions
	}
	at := 0
	for i := range g.Partitions {
		row := &g.Partitions[i]
		for at < len(earlier) && earlier[at].At().Compare(row.At()) < 0 {
			at++
		}
		row.Since, row.Missed = g.At, -1
		row.Passed = 0
		if at == len(earlier) || earlier[at].At() != row.At() {
			g.commits[i] = &commitHistory{}
			continue
		}
		g.commits[i] = before.commits[at]
		row.GivenUp = earlier[at].GivenUp
		if earlier[at].Committed <= row.Committed && row.Committed < earlier[at].EmptyUntil {
			row.EmptyUntil = max(row.EmptyUntil, earlier[at].EmptyUntil)
		}
		if earlier[at].Committed == row.Committed {
			row.Since, row.CommittedAt, row.Overdue = earlier[at].Since, earlier[at].CommittedAt, before.lastOverdue(at)
		} else {
			row.CommittedAt = before.At
		}
	}
}

// lastOverdue returns the last judgement of a partition. The next reading continues it.
func (g *KnownGroup) lastOverdue(index int) admin.Overdue {
	if index < len(g.shown.Partitions) {
		return g.shown.Partitions[index].Overdue
	}
	return g.Partitions[index].Overdue
}

func byPartition(a, b admin.GroupLag) int { return a.At().Compare(b.At()) }

// measure adds the latest reading of a group to the measurements of its partitions.
func (h *Groups) measure(g, before *KnownGroup) {
	moves := h.newMoveJudge(g, before)
	joins := g.History.Joins
	restarted := len(joins) > 0 && g.At.Sub(joins[len(joins)-1].At) < admin.TrendOver
	for i := range g.Partitions {
		row := &g.Partitions[i]
		p := h.cluster.Partition(row.At())
		if p == nil {
			continue
		}
		l := g.commits[i]
		if id := h.cluster.Topics[row.Topic].ID; id != l.topicID {
			*l = commitHistory{topicID: id}
		}
		if row.Committed < 0 && (l.waits.last.at.IsZero() || l.waits.last.committed >= 0 || l.waits.FirstEnd < 0) {
			l.waits.FirstEnd = p.End
		}
		isJump := moves.isJump(row, &l.waits)
		now := readingOf(&g.Group, row, l.waits.FirstEnd)
		now.isJump = isJump
		now.restarted = restarted
		if leader := h.cluster.Brokers[p.Leader]; now.condition == readable && (leader == nil || leader.Error != "") {
			now.condition = noReader // the partition is unavailable, which is not the group's fault
		}
		l.loss.note(g.At, row.Committed, p.Start-row.FirstUnread(), row.Next.State == admin.NextNone)
		l.waits.note(now)
		if isJump {
			l.jumpTo(row.Committed)
		}
		if row.Committed >= 0 {
			l.note(g.At, now.unread, row.Committed)
		}
		if g.History.StandaloneAt.IsZero() { // members show which waits were outages
			l.commitWait = min(l.commitWait, l.waits.longest)
		}
	}
	g.trends()
}

// readingOf returns the measurement of a partition. For firstEnd, see [admin.Rhythm].
func readingOf(g *admin.Group, row *admin.GroupLag, firstEnd int64) waitReading {
	r := waitReading{at: g.At, committed: row.Committed, unread: row.Lag, delay: row.Delay()}
	switch {
	case row.Committed < 0:
		r.unread = max(0, row.End-firstEnd)
	case row.Next.State == admin.NextNone, mayHaveRead(g, row), row.Lag == 0 && row.EmptyUntil == row.End:
		r.unread = 0
	case row.Lag >= 0 && g.Type != admin.Share: // deleted records must not look like progress
		r.unread = max(row.Lag, row.End-row.Committed)
	}
	switch {
	case r.unread == 0, row.Next.State == admin.NextBlocked:
		r.condition = nothingToRead
	case r.unread < 0, row.GivenUp, !g.IsOwned(row) && g.History.StandaloneAt.IsZero():
		r.condition = noReader
	default:
		r.condition = readable
	}
	return r
}

// mayHaveRead reports whether the only unread record may be the last one that a member has read. Some consumers commit
// its offset instead of the next one.
func mayHaveRead(g *admin.Group, row *admin.GroupLag) bool {
	mayTrail := !g.History.CaughtUp && g.Type != admin.Share && len(g.Members) > 0
	return mayTrail && row.Lag == 1 && row.Committed == row.End-1
}

// trends copies the results of the measurements into the group.
func (g *KnownGroup) trends() {
	for i := range g.Partitions {
		row, l := &g.Partitions[i], g.commits[i]
		row.Trend, row.PerSecond = l.trend(g.At), l.perSecond(g.At)
		row.Trend.Held, row.Trend.Longest, row.Trend.Span = l.waits.held, l.waits.longest, l.waits.span
		row.Trend.Blocked = row.Next.State == admin.NextBlocked
		row.Passed, row.PassedAt = l.loss.passed, l.loss.at
		row.Rhythm = l.waits.Rhythm
	}
	g.followEndedWrites()
	g.shareBacklogRates()
	g.markGivenUp()
	g.Sum()
}

// followEndedWrites corrects the trends in the topics whose writes have just ended.
func (g *KnownGroup) followEndedWrites() {
	commits := g.commits
	for rows := range g.ByTopic {
		if haveWritesJustEnded(commits[:len(rows)], g.At) {
			for i := range rows {
				commits[i].followReads(&rows[i].Trend, g.At)
			}
		}
		commits = commits[len(rows):]
	}
}

// markGivenUp marks the topics in which nothing is assigned or committed any more, while members read others.
func (g *KnownGroup) markGivenUp() {
	if g.Rebalancing() {
		return
	}
	readsOthers := g.HasOwners()
	for rows := range g.ByTopic {
		inUse := slices.ContainsFunc(rows, func(p admin.GroupLag) bool { return p.Member != "" || p.Rhythm.Fresh })
		for i := range rows {
			rows[i].GivenUp = !inUse && (readsOthers || rows[i].GivenUp)
		}
	}
}

// Lag returns a copy of a group with the current ends of its partitions.
func (h *Groups) Lag(g admin.Group) admin.Group { return h.lagSharing(g, nil) }

// lagSharing is [Groups.Lag], but shares the rows of an earlier snapshot if they are the same.
func (h *Groups) lagSharing(g admin.Group, earlier []admin.GroupLag) admin.Group {
	if len(g.Partitions) > 0 {
		h.draft = append(h.draft[:0], g.Partitions...)
		g.Partitions = h.draft
	}
	h.AddLag(&g)
	h.cluster.addUncommitted(&g)
	g.JudgePartitions()
	if len(earlier) > 0 && slices.Equal(g.Partitions, earlier) {
		g.Partitions = earlier
	} else {
		g.Partitions = slices.Clone(g.Partitions)
	}
	return g
}

// AddLag adds the ends of the partitions and the number of unread records. Without a committed offset that number depends
// on the consumer, so it stays unknown. Share groups report their own.
func (h *Groups) AddLag(g *admin.Group) {
	g.Trend.Missed = 0
	g.OffsetsRetention = h.cluster.OffsetsRetention[admin.NodeName(g.Coordinator)]
	for i := range g.Partitions {
		row := &g.Partitions[i]
		at := row.At()
		t, ok := h.cluster.Topics[row.Topic]
		row.Gone = !ok && !slices.Contains(h.cluster.Hidden, admin.HiddenTopics)
		row.BehindMS, row.DeletedAt = -1, time.Time{}
		if !ok || row.Partition < 0 || int(row.Partition) >= len(t.Partitions) {
			continue
		}
		p := &t.Partitions[row.Partition]
		row.End, row.InFlight = p.End, nil
		if held, ok := h.InFlight[SharePartition{g.ID, at}]; ok {
			row.InFlight = new(held)
		}
		if g.Type != admin.Share {
			row.Lag = h.unreadIn(row, p, g.At)
		}
		h.backlog.addBacklog(g, row, t, p)
		if !row.GivenUp {
			g.Trend.Missed += row.Trend.Missed
		}
	}
	forgetMissed(g)
	g.SumLag()
}

// forgetMissed marks the missed records as unknown where the group has lost its offset, unless it is known to have skipped none.
func forgetMissed(g *admin.Group) {
	for _, c := range g.History.Rewind.Partitions {
		hasSkippedNone := c.To >= 0 || (c.IsSkipKnown && c.MaybeSkipped == 0)
		i, isRead := slices.BinarySearchFunc(g.Partitions, admin.GroupLag{Topic: c.Topic, Partition: c.Partition}, byPartition)
		if isRead && !hasSkippedNone && g.Partitions[i].Missed == 0 {
			g.Partitions[i].Missed = -1
		}
	}
}

// unreadIn returns the lag of a group that was read at a time. Deleted records do not count as unread.
func (h *Groups) unreadIn(row *admin.GroupLag, p *admin.Partition, read time.Time) int64 {
	switch {
	case row.Committed < 0 || row.End < 0 || h.cluster.endIsOld(row.At(), read):
		return -1
	case row.Committed > row.End && h.cluster.readSince(row.At(), row.Since):
		return row.End - row.Committed
	}
	return max(0, row.End-max(row.Committed, p.Start))
}

// ForSnapshot returns the groups for a snapshot. Groups that are read rarely change little in between, so snapshots share them.
func (h *Groups) ForSnapshot(at time.Time) []admin.Group {
	changed := len(h.cluster.Groups) != len(h.listed) || h.listed == nil
	for _, g := range h.cluster.Groups {
		if h.outdated(g, at) {
			g.shown, g.ShownAt, changed = h.lagSharing(g.Group, g.shown.Partitions), at, true
		}
	}
	if changed {
		h.listed = make([]admin.Group, 0, len(h.cluster.Groups))
		for _, id := range slices.Sorted(maps.Keys(h.cluster.Groups)) {
			h.listed = append(h.listed, h.cluster.Groups[id].shown)
		}
		s := admin.Snapshot{At: at, Observed: h.cluster.Observed, Topics: h.cluster.SealedTopics(), Groups: h.listed}
		s.MarkSubstitutes()
	}
	return h.listed
}

// outdated reports whether a group of the last snapshot needs new ends. They arrive just after the group's offsets.
func (h *Groups) outdated(g *KnownGroup, at time.Time) bool {
	const endsFollow = time.Second
	if h.Every == 0 || at.Sub(g.ShownAt) > h.Every+endsFollow {
		return true
	}
	if g.ShownAt.Sub(g.At) >= endsFollow {
		return false
	}
	for i := range g.shown.Partitions {
		row := &g.shown.Partitions[i]
		if p := h.cluster.Partition(row.At()); p == nil || row.Lag != 0 || p.End != row.End {
			return true
		}
	}
	if at.Sub(g.At) >= endsFollow {
		g.ShownAt = at
	}
	return false
}

// InFlight holds the number of records that the members of share groups are processing. Brokers report it only as a
// metric, not in any request of Kafka's protocol.
type InFlight map[SharePartition]int64

// SharePartition is a partition read by a share group.
type SharePartition struct {
	Group string
	admin.TopicPartition
}
