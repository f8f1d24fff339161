package lookback

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Group compares the writes and the reads of a group before and now.
func (r *Result) Group(g *admin.Group) *admin.GroupPast {
	log := r.Logs[g.ID]
	past := &admin.GroupPast{
		Comparison: admin.Comparison{At: r.At, Writes: unknownRates, Unknown: r.unknownOf(g)},
		Reads:      unknownRates, CommitsFrom: log.From, LastCommit: log.LastMove(), Lag: g.Lag,
		IsCutShort: log.Err != nil, AbortedCommits: log.countAborts(), Lost: r.LostOffsets(g),
	}
	for _, e := range log.Entries {
		if !e.isDeletion() {
			past.LastEntry = e.At
		}
	}
	past.EndsWithOwnReset = log.isOwnChange(past.LastEntry)
	past.CommitEvery, past.Period = log.rhythm()
	all := r.flowsIn(g)
	past.WritesFrom = all.writesFrom()
	past.FirstWrite = all.firstWrite(r.At)
	if len(log.Entries) > 0 && log.Entries[0].At.Sub(log.From) > time.Minute {
		past.FirstEntry = log.Entries[0].At
	}
	past.BeganAt = log.beginning()
	c := comparison{Result: r, group: g, past: past, all: all}
	c.known = span{latest(latest(past.WritesFrom, past.FirstWrite), r.At.Add(-admin.PastWindow)), r.At}
	c.knowsReads = len(log.Entries) > 0 && r.At.Sub(log.Entries[0].At) >= leastSpan
	if c.knowsReads {
		// Retention may have deleted the writes at a change that the commits still show.
		c.known.from = latest(latest(past.FirstWrite, log.Entries[0].At), r.At.Add(-admin.PastWindow))
	}
	if len(all) > 0 && c.known.to.Sub(c.known.from) >= leastSpan {
		c.compare()
	}
	addMembers(past, log, g.Members)
	past.SessionTimeouts = log.sessionTimeouts()
	return past
}

func (r *Result) unknownOf(g *admin.Group) (lines []string) {
	for rows := range g.ByTopic {
		lines = append(lines, r.whyUnknown(rows[0].Topic)...)
	}
	switch log := r.Logs[g.ID]; {
	case log.Err == nil:
	case log.From.IsZero():
		lines = append(lines, "earlier commits: "+log.Err.Error())
	default:
		lines = append(lines, "commits more than "+human.SteadyAge(r.At.Sub(log.From))+" ago: "+log.Err.Error())
	}
	return lines
}

// flowsIn returns the partitions of a group, without the idle ones.
func (r *Result) flowsIn(g *admin.Group) (all flows) {
	commits := map[admin.TopicPartition][]progress{}
	for e, step := range r.Logs[g.ID].Moves {
		next := progress{at: e.At, offset: e.Offset}
		earlier := commits[e.TopicPartition]
		if len(earlier) > 0 {
			next.read = earlier[len(earlier)-1].read + max(step, 0)
		}
		commits[e.TopicPartition] = append(earlier, next)
	}
	for i := range g.Partitions {
		row := &g.Partitions[i]
		f := &flow{TopicPartition: row.At(), writes: r.Writes[row.At()], commits: commits[row.At()], row: row}
		isWritten := len(f.writes) > 0 && f.writes[0].End < f.writes[len(f.writes)-1].End
		if row.Committed >= 0 && !row.GivenUp && !row.Gone && (isWritten || row.Waits() || len(f.commits) > 1) {
			all = append(all, f)
		}
	}
	return all
}

// comparison fills in the rates of a group's past.
type comparison struct {
	*Result
	group      *admin.Group
	past       *admin.GroupPast
	all        flows
	known      span
	knowsReads bool
}

func (c *comparison) compare() {
	late := flows(those(c.all, func(f *flow) bool { return f.row.Waits() && c.isLate(f, c.At) }))
	shown := c.all
	if len(late) > 0 {
		shown = late
	}
	lately := span{c.At.Add(-leastSpan), c.At}
	c.past.InterruptedAt = c.findInterruption()
	s := c.findChange(shown, late)
	if len(late) == 0 || s.rates(late.written).Direction > 0 {
		shown = c.withChangedWrites(s, late)
	}
	p := c.past
	p.Writes = s.rates(shown.written)
	reads := c.reads(shown)
	if len(late) > 0 {
		reads = reads.unlessStopped(c.At)
	}
	p.Reads = s.rates(reads)
	if p.Writes.Direction != 0 || p.Reads.Direction != 0 {
		p.ChangedAt = s.at
	} else if slices.ContainsFunc(late, c.wasLateThroughout) { // the change is older than the known past
		p.Writes.Before, p.Reads.Before = -1, -1
	}
	if !p.ChangedAt.IsZero() || len(late) > 0 {
		p.Contrast = c.contrast(c.group, shown, c.all)
		p.IsPartial = len(shown) < len(c.all)
	}
	p.Diverges = c.diverges(late, s.now())
	p.CatchesUp = late.written(lately) >= 0 && c.reads(late)(lately) > late.written(lately)
	p.Busiest = c.busiest(late, s.now())
	if slices.ContainsFunc(late, c.mayHaveJumped) {
		c.withdrawReads(s, reads)
	}
}

// wasLateThroughout reports whether the backlog of a partition may be older than the known past. Without commits, its age only bounds that.
func (c *comparison) wasLateThroughout(f *flow) bool {
	if !c.knowsReads {
		return f.row.Waited() > c.At.Sub(c.known.from)/2
	}
	return c.isLate(f, c.known.from.Add(beforeSpan))
}

// withdrawReads marks the reads as unknown. If they seem to have risen, the jumps began then, and the trouble at the change before.
func (c *comparison) withdrawReads(last split, reads meter) {
	p := c.past
	if p.Reads.Direction > 0 && p.Writes.Direction == 0 {
		p.ChangedAt = time.Time{}
		if earlier := findLastChange(span{c.known.from, last.at}, reads); earlier.rates(reads).Direction < 0 {
			p.ChangedAt = earlier.at
		}
	}
	p.MayHaveJumped = true
	p.Reads = unknownRates
	p.Unknown = append(p.Unknown, "its reads: retention has reached its unread records, and a jump over them looks like reading")
}

// mayHaveJumped reports whether the commits of a partition advance where retention deletes records.
func (c *comparison) mayHaveJumped(f *flow) bool {
	written := f.writes.TimeOf(f.row.Committed)
	isAmongOldest := !written.IsZero() && written.Sub(f.writes[0].At) < finestStep
	isOverdue := !f.row.DeletedAt.IsZero() && f.row.DeletedAt.Before(c.At)
	isNearUnknownStart := len(f.writes) == 0 && !f.row.DeletedAt.IsZero() && f.row.DeletedAt.Sub(c.At) < nowSpan
	return (f.row.Missed > 0 || isAmongOldest && isOverdue || isNearUnknownStart) && f.read(span{c.At.Add(-leastSpan), c.At}) > 0
}

// findChange returns the change that explains the late partitions, or else the last one in those that are shown.
func (c *comparison) findChange(shown, late flows) split {
	var onset time.Time
	if len(late) > 0 && c.knowsReads {
		onset = c.findOnset(late)
	}
	hasStopped := len(late) > 0 && c.reads(late)(span{c.At.Add(-leastSpan), c.At}) == 0
	if at := c.past.InterruptedAt; !at.IsZero() && hasStopped {
		onset = at
	}
	if onset.IsZero() {
		return findLastChange(c.known, shown.written, c.reads(shown))
	}
	return split{c.known, onset}
}

// findInterruption returns the last steady commit if only brief progress has followed it, as at a restart. Otherwise it returns zero.
func (c *comparison) findInterruption() (at time.Time) {
	if c.past.CommitEvery == 0 || c.past.Period > 0 {
		return at
	}
	var before, resumed time.Time
	for e := range c.Logs[c.group.ID].Moves {
		wasLate := func(f *flow) bool { return c.isLate(f, e.At.Add(-time.Millisecond)) }
		isPause := !before.IsZero() && e.At.Sub(before) > max(finestStep, 3*c.past.CommitEvery)
		switch {
		case isPause && slices.ContainsFunc(c.all, wasLate):
			at = cmp.Or(at, before)
			resumed = e.At
		case e.At.Sub(resumed) >= finestStep:
			at = time.Time{}
		}
		before = e.At
	}
	return at
}

// withChangedWrites returns the partitions whose input has changed. One of them can delay the others of its member.
func (c *comparison) withChangedWrites(s split, late flows) flows {
	if len(late) > 0 && s.rates(c.all.written).Direction <= 0 { // the records have shifted between partitions
		return s.changedWrites(late)
	}
	return s.changedWrites(c.all)
}

// reads returns the meter for some partitions. A group that mostly pauses is measured over whole periods.
func (c *comparison) reads(some flows) meter {
	return func(in span) float64 {
		p := c.past
		if isOnTime := c.At.Sub(p.LastCommit) < 2*p.Period; isOnTime && p.CommitEvery < p.Period/2 {
			return some.read(span{p.LastCommit.Add(-p.Period), p.LastCommit})
		}
		if !c.knowsReads {
			return -1
		}
		return some.read(in)
	}
}

// toleratedWait is how long the records of a group that keeps up may have waited at a commit.
const toleratedWait = 10 * time.Second

// isLate reports whether records waited longer at a time than the group's rhythm explains.
func (c *comparison) isLate(f *flow, at time.Time) bool {
	limit := toleratedWait + max(c.past.CommitEvery, c.past.Period)
	if !f.writes.Covers(at) {
		return f.row.Waited()-c.At.Sub(at) >= limit
	}
	return f.writes.WaitAt(at, f.progressAt(at).offset) >= limit
}

// diverges reports whether the writes exceed the reads until the present. A burst that has ended does not count.
func (c *comparison) diverges(late flows, now span) bool {
	const margin = 1.1
	lately := span{now.to.Add(-finestStep), now.to}
	reads := c.reads(late)
	return reads(now) > 0 && min(late.written(now), late.written(lately)) > margin*max(reads(now), reads(lately))
}

// busiest returns a late partition that gets several times the records of each other one of its topic, or "".
func (c *comparison) busiest(late flows, now span) string {
	const times = 3
	for _, f := range late {
		own := flows{f}.written(now)
		isClose := func(other *flow) bool {
			return other != f && other.Topic == f.Topic && times*(flows{other}).written(now) > own
		}
		if own > 0 && len(c.group.Of(f.Topic)) > 1 && !slices.ContainsFunc(c.all, isClose) {
			return f.String()
		}
	}
	return ""
}

// addMembers counts the changes of the members.
func addMembers(past *admin.GroupPast, log *Log, current []admin.Member) {
	members := log.FirstMembers(current)
	isKnown := false // the first generation does not show the one before it
	for _, e := range log.Entries {
		if e.Kind == Commit {
			continue
		}
		next := e.Apply(members)
		left, joined := admin.MemberChanges(members, next)
		isKnown = isKnown || e.Kind != Generation
		if isKnown && past.MembersBefore == 0 && e.At.Sub(past.ChangedAt).Abs() <= time.Minute {
			past.MembersBefore = len(members)
		}
		switch {
		case e.IsRestart && e.Kind == Leave:
		case e.IsRestart:
			past.Restarts++
			past.LastRestart = admin.Rebalance{At: e.At, IsRestart: true}
			if isKnown {
				past.LastRestart.Joined = admin.Labels(joined)
			}
		case len(left)+len(joined) > 0, e.Kind == Generation && len(next) > 0:
			past.Rebalances++
			past.LastRebalance = admin.Rebalance{
				At: e.At, Left: admin.Labels(left), Joined: admin.Labels(joined), Members: len(next), LacksFormer: !isKnown,
			}
		}
		members = next
		isKnown = true
	}
}
