package history

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe/lookback"
)

// replay turns the log of a group into the readings that an observer would have taken, and measures them in the same way.
type replay struct {
	history Groups // of a copy of the cluster
	present *admin.Group
	writes  map[admin.TopicPartition]lookback.Curve

	members     []admin.Member
	generations int32
	committed   map[admin.TopicPartition]int64   // missing before the first commit in the log
	upcoming    map[admin.TopicPartition][]int64 // the later commits
	epochs      map[admin.TopicPartition]int32   // of the commits
	hadMembers  bool                             // since the last reading
	last        *KnownGroup
	lags        []admin.LagPoint

	beginsWithRestart bool // of a static member
}

const (
	replayStep = 5 * time.Second
	// mostReplayedChanges limits the changes of members, and the rewinds, that get a reading of their own.
	mostReplayedChanges = 4 * admin.MostRebalances
)

// ReplayLog returns a group with the history that its log shows, and its lags. It returns nil for an empty log. resets has
// the times of the user's own resets.
func ReplayLog(s *admin.Snapshot, g *admin.Group, found *lookback.Result, resets []time.Time) (*KnownGroup, []admin.LagPoint) {
	log := &lookback.Log{Entries: entriesUntil(g, found.Logs[g.ID].Entries)}
	if len(log.Entries) == 0 || len(g.Partitions) > lookback.MostPartitions {
		return nil, nil
	}
	r := newReplay(s, g, log)
	r.writes = found.Writes
	r.history.ResetByKdrill = func(string) []time.Time { return resets }
	changes, rewinds := 0, 0
	due := log.Entries[0].At
	for _, e := range log.Entries {
		due = r.readUntil(due, e.At)
		if rewinds < mostReplayedChanges && r.takesBackUnreadCommit(e) {
			rewinds++
			r.read(e.At)
		}
		r.apply(e)
		isHalfOfRestart := e.IsRestart && e.Kind == lookback.Leave
		if e.Kind != lookback.Commit && !isHalfOfRestart && g.At.Sub(e.At) <= admin.RebalancesKept && changes < mostReplayedChanges {
			changes++
			r.read(e.At)
		}
	}
	r.readUntil(due, g.At)
	present := &KnownGroup{Group: *g}
	present.Partitions = slices.Clone(g.Partitions)
	if len(g.Members) == 0 { // as in the replayed readings, so that its state does not look like a rebalance
		present.State = "Stable"
	}
	r.measure(present)
	h := &present.History
	if at := log.LastRepeatedCommit(); len(g.Members) == 0 && at.After(h.StandaloneAt) && at.After(h.Since) && !h.JumpedAt.After(at) {
		h.StandaloneAt = at
		h.JumpedAt = time.Time{}
	}
	return present, r.lags
}

// entriesUntil drops the entries that a reading of a group does not show yet. It would seem to have gone back.
func entriesUntil(g *admin.Group, all []lookback.Entry) []lookback.Entry {
	known := &KnownGroup{Group: *g}
	isShown := map[admin.TopicPartition]bool{} // a later commit, which may have gone back
	kept := make([]lookback.Entry, 0, len(all))
	for _, e := range slices.Backward(all) {
		isRecent := e.Kind == lookback.Commit && g.At.Sub(e.At) < QuarterMinute
		if !e.At.Before(g.At) || isRecent && !isShown[e.TopicPartition] && e.Offset > known.committedIn(e.TopicPartition, 0) {
			continue
		}
		if isRecent && e.Offset >= 0 {
			isShown[e.TopicPartition] = true
		}
		kept = append(kept, e)
	}
	slices.Reverse(kept)
	return kept
}

// takesBackUnreadCommit reports whether an entry rewinds a partition from an offset that no reading has shown.
func (r *replay) takesBackUnreadCommit(e lookback.Entry) bool {
	from := r.committed[e.TopicPartition]
	isRewind := e.Kind == lookback.Commit && e.Offset >= 0 && from-e.Offset >= leastRewind
	return isRewind && r.last != nil && r.last.committedIn(e.TopicPartition, 0) != from
}

func newReplay(s *admin.Snapshot, g *admin.Group, log *lookback.Log) *replay {
	cluster := &Cluster{Brokers: map[int32]*admin.Broker{}, Topics: map[string]*admin.Topic{}}
	for i := range s.Brokers {
		cluster.Brokers[s.Brokers[i].ID] = &s.Brokers[i]
	}
	r := &replay{
		history: Groups{cluster: cluster}, present: g, members: log.FirstMembers(g.Members),
		committed: map[admin.TopicPartition]int64{}, upcoming: map[admin.TopicPartition][]int64{},
		epochs: map[admin.TopicPartition]int32{},
	}
	for _, e := range log.Entries {
		if e.Kind == lookback.Commit {
			r.upcoming[e.TopicPartition] = append(r.upcoming[e.TopicPartition], e.Offset)
		}
	}
	for i := range g.Partitions {
		row := &g.Partitions[i]
		if t, exists := s.Topic(row.Topic); exists {
			cluster.Topics[t.Name] = t
		}
		if len(r.upcoming[row.At()]) == 0 {
			r.committed[row.At()] = row.Committed
		}
	}
	return r
}

func (r *replay) apply(e lookback.Entry) {
	r.hadMembers = r.hadMembers || len(r.members) > 0
	r.members = e.Apply(r.members)
	switch e.Kind {
	case lookback.Generation:
		if r.generations == 0 {
			r.beginsWithRestart = e.IsRestart
		}
		if !e.IsRestart || r.generations == 0 { // without the members before it, only the epoch shows the first one
			r.generations++
		}
	case lookback.Commit:
		r.upcoming[e.TopicPartition] = r.upcoming[e.TopicPartition][1:]
		if e.Offset >= 0 { // a deletion shows in the next commit, as a step back
			r.committed[e.TopicPartition] = e.Offset
			r.epochs[e.TopicPartition] = e.LeaderEpoch
		}
	}
}

// readUntil takes the readings that are due before a time, and returns the time of the next one.
func (r *replay) readUntil(due, end time.Time) time.Time {
	for due.Before(end) {
		r.read(due)
		if r.present.At.Sub(due) > admin.PastWindow {
			due = due.Add(QuarterMinute)
		} else {
			due = due.Add(replayStep)
		}
	}
	return due
}

func (r *replay) read(at time.Time) {
	g := &KnownGroup{Group: admin.Group{ID: r.present.ID, Type: r.present.Type, State: "Stable", Members: r.members, At: at}}
	g.Partitions = make([]admin.GroupLag, 0, len(r.committed))
	isWhole := true
	for i := range r.present.Partitions {
		now := &r.present.Partitions[i]
		if now.Committed < 0 || now.GivenUp || now.Gone {
			continue
		}
		committed, isKnown := r.committed[now.At()]
		curve := r.writes[now.At()]
		isWhole = isWhole && curve.Covers(at)
		wasShown := r.last != nil && r.last.committedIn(now.At(), i) >= 0 // the curve is an estimate, and must not remove an offset
		if isKnown && (wasShown || !belongsToFormerTopic(curve, at, committed)) {
			g.Partitions = append(g.Partitions, r.rowAt(at, now, committed))
		}
	}
	r.measure(g)
	isDue := len(r.lags) == 0 || at.Sub(r.lags[len(r.lags)-1].At) >= replayStep
	if isWhole && isDue && g.Lag >= 0 && r.present.At.Sub(at) <= admin.PastWindow {
		r.lags = append(r.lags, admin.LagPoint{At: at, Lag: g.Lag})
	}
}

// belongsToFormerTopic reports whether a commit is older than the first record of its partition.
func belongsToFormerTopic(curve lookback.Curve, at time.Time, committed int64) bool {
	return committed > 0 && len(curve) > 0 && curve.EndAt(at.Add(-QuarterMinute)) == 0 && committed > curve.EndAt(at)
}

// rowAt returns a partition at an earlier time. now is its present state.
func (r *replay) rowAt(at time.Time, now *admin.GroupLag, committed int64) admin.GroupLag {
	row := admin.GroupLag{Topic: now.Topic, Partition: now.Partition, Committed: committed, End: now.End, BehindMS: -1}
	row.LeaderEpoch = r.epochs[row.At()]
	if curve := r.writes[row.At()]; curve.Covers(at) {
		row.End = curve.EndAt(at)
		row.BehindMS = max(1, curve.WaitAt(at, committed).Milliseconds())
	} else if later := r.upcoming[row.At()]; len(later) > 0 { // the records of the next commit may have waited all the time
		row.End = later[0]
	}
	isLast := committed == now.Committed
	if isLast { // the present shows better since when a record waits
		row.End = max(row.End, committed+1)
		if now.Next.State == admin.NextBlocked {
			row.Next = now.Next
		} else if !now.Waits() || r.present.At.Sub(at) > r.waited(now) {
			row.End = committed
		}
	}
	row.End = max(row.End, committed)
	row.Lag = row.End - committed
	if row.Lag == 0 {
		row.BehindMS = 0
	}
	isUnassigned := isLast && now.Member == "" && r.present.State == "Stable"
	if len(r.members) > 0 && !isUnassigned {
		row.Member = cmp.Or(now.Member, r.members[0].ID)
	}
	return row
}

// waited returns the present wait of a partition. The writes replace a record that kdrill may not read.
func (r *replay) waited(now *admin.GroupLag) time.Duration {
	if curve := r.writes[now.At()]; len(curve) > 0 && now.Next.State == admin.NextHidden {
		return curve.WaitAt(r.present.At, now.Committed)
	}
	return now.Waited()
}

// measure is [Groups.ContinueGroup] for a reading whose lag is known.
func (r *replay) measure(g *KnownGroup) {
	g.Epoch = r.generations + 1
	g.IsStandalone = r.present.IsStandalone
	g.hadMembersBetween, r.hadMembers = r.hadMembers, false
	g.inherit(r.last)
	g.History.CaughtUp = r.present.History.CaughtUp
	if all := g.History.Rebalances; r.generations == 1 && len(all) == 1 && len(all[0].Left)+len(all[0].Joined) == 0 {
		all[0].LacksFormer = true // the first generation in the log has no known predecessor
		all[0].IsRestart = r.beginsWithRestart
	}
	r.history.noteReading(g, r.last)
	r.last = g
}

// adopt replaces the history of a group by a replayed one, and keeps what only an observer can know.
func (g *KnownGroup) adopt(replayed *KnownGroup, past *admin.GroupPast) {
	for i := range g.Partitions {
		at, found := slices.BinarySearchFunc(replayed.Partitions, g.Partitions[i], byPartition)
		if found && g.Partitions[i].Committed >= 0 && replayed.commits[at].topicID == g.commits[i].topicID {
			g.commits[i] = g.commits[i].replacedBy(replayed.commits[at])
		}
	}
	own := g.History
	hasWorkedThroughout := g.worked() && replayed.worked()
	h := &g.History
	*h = replayed.History
	h.IsReplayed = true
	h.RebalancingSince = own.RebalancingSince
	h.CaughtUp = own.CaughtUp
	h.MayHaveExpiredAt = own.MayHaveExpiredAt
	h.LeftAt, h.AppearedAt = own.LeftAt, own.AppearedAt
	h.HadMembers = h.HadMembers || own.HadMembers
	h.Pause = max(h.Pause, own.Pause)
	h.KeptUpFor = max(h.KeptUpFor, own.KeptUpFor)
	h.ActiveAt = cmp.Or(h.ActiveAt, own.ActiveAt)
	if own.StandaloneAt.After(h.StandaloneAt) && !h.HadMembers {
		h.StandaloneAt = own.StandaloneAt
	}
	if hasWorkedThroughout { // an observer has read the group again meanwhile, and that distance is no pause
		h.ActiveAt = own.ActiveAt
	}
	if past.WritesFrom.IsZero() || g.At.Sub(past.WritesFrom) < mostSteps*admin.ProgressStep { // the earlier delays are unknown
		h.Progress = own.Progress
	}
	if len(own.Rewind.Partitions) > len(h.Rewind.Partitions) {
		h.Rewind = own.Rewind
	}
	g.noteOverwritten(replayed) // the group may have committed while its log was read
	// A rebalance that does not end leaves no record, and the first generation in the log does not show who joined.
	if len(own.Rebalances) > len(h.Rebalances) || countBrief(own.Rebalances) > countBrief(h.Rebalances) {
		h.Rebalances = own.Rebalances
		h.Joins = own.Joins
	}
	g.trends()
}

func countBrief(all []admin.Rebalance) (members int) {
	for _, r := range all {
		members += len(r.Brief)
	}
	return members
}

// replacedBy returns the replayed history of a partition, unless the own one knows more. A commit between two distant readings
// has no exact time, so the log may show a longer wait even if it shows no commit.
func (l *commitHistory) replacedBy(replayed *commitHistory) *commitHistory {
	if replayed.waits.Commits == 0 && l.waits.held >= replayed.waits.held {
		return l
	}
	replayed.loss = l.loss
	if l.waits.longest > replayed.waits.span {
		replayed.waits.longest = max(replayed.waits.longest, l.waits.longest)
	}
	return replayed
}

// ApplyPast adds the past to the history of a group. replayed may be nil.
func (h *Groups) ApplyPast(id string, past *admin.GroupPast, replayed *KnownGroup, found *lookback.Result) {
	g := h.cluster.Groups[id]
	if g == nil || g.Error != "" || len(g.commits) != len(g.Partitions) {
		return
	}
	if replayed != nil && h.knowsLessThan(g, replayed, past) {
		g.adopt(replayed, past)
	}
	g.History.Past = past
	g.adoptLostOffsets(past.Lost)
	g.adoptRetentionStarts(found.Logs[id])
	g.ShownAt = time.Time{}
	for i := range g.Partitions {
		row := &g.Partitions[i]
		if written := found.Writes[row.At()].TimeOf(row.Committed); row.Next.State == admin.NextHidden && !written.IsZero() {
			h.backlog.samples[sampled{id, row.At()}] = sample{offset: row.Committed, dated: written, at: past.At}
		}
	}
}

// adoptRetentionStarts takes the times from which offsets expire from a log, unless the own readings have later ones.
func (g *KnownGroup) adoptRetentionStarts(log *lookback.Log) {
	if at := log.LastDeparture(); at.After(g.History.LeftAt) {
		g.History.LeftAt = at
	}

	commits := log.LastCommits()
	for i := range g.Partitions {
		if row := &g.Partitions[i]; commits[row.At()].After(row.CommittedAt) {
			row.CommittedAt = commits[row.At()]
		}
	}
}

// adoptLostOffsets prefers the offsets that the log shows as lost, unless the own readings have later or further facts.
func (g *KnownGroup) adoptLostOffsets(lost admin.Rewind) {
	own := &g.History.Rewind
	if len(lost.Partitions) == 0 || own.At.Sub(lost.At) > admin.SteadyWithin {
		return
	}
	lacksFormer := slices.ContainsFunc(lost.Partitions, func(c admin.OffsetChange) bool { return c.From < 0 })
	if !lacksFormer || len(own.Partitions) == 0 {
		*own = lost
	}
}

// knowsLessThan reports whether the own history of a group is shorter than its log, or has missed commits or members.
func (h *Groups) knowsLessThan(g, replayed *KnownGroup, past *admin.GroupPast) bool {
	isLong := past.At.Sub(past.CommitsFrom) >= admin.RebalancesKept
	if h.cluster.Observed.IsZero() {
		return !g.resumed || isLong
	}
	isSparse := slices.ContainsFunc(g.commits, func(l *commitHistory) bool { return l.waits.Slack > 0 })
	lacksMembers := len(replayed.History.Joins) > len(g.History.Joins)
	isShorter := past.CommitsFrom.Before(h.cluster.Observed) && g.History.Past == nil
	return isShorter || isLong && (isSparse || lacksMembers)
}
