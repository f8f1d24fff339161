package lookback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Log has all entries of a group from a time on, the oldest first.
type Log struct {
	From    time.Time // zero if nothing is known
	Entries []Entry
	Aborted []time.Time // of the commits in aborted transactions, in any order
	Err     error       // why it is unknown, or shorter than [admin.PastWindow]

	neededFrom time.Time   // the group may have taken over from another one since then
	ownChanges []time.Time // when the user's kdrill has reset or deleted its offsets
}

// unnamed is the label of a member that joined before a log begins.
const unnamed = "a member"

// beginning returns the time of the first entry if the group began with it: a classic group has its first generation then, and a newer
// one gets a member after a silence. Otherwise it returns zero.
func (l *Log) beginning() time.Time {
	for i, e := range l.Entries {
		isFirstJoin := i == 0 && e.Kind == Join && e.At.Sub(l.From) > time.Minute
		if isFirstJoin || e.generation == 1 && e.At.Sub(l.Entries[0].At) < time.Minute {
			return l.Entries[0].At
		}
	}
	return time.Time{}
}

// FirstMembers returns the members before the first entry. current are those after the last one.
func (l *Log) FirstMembers(current []admin.Member) []admin.Member {
	members := current
	for i, e := range slices.Backward(l.Entries) {
		switch {
		case e.Kind == Join:
			members = Entry{Kind: Leave, Members: e.Members}.Apply(members)
		case e.Kind == Leave:
			left := admin.Member{ID: e.Members[0].ID, ClientID: unnamed, InstanceID: e.Members[0].InstanceID}
			members = Entry{Kind: Join, Members: []admin.Member{left}}.Apply(members)
		case e.Kind != Generation:
		case i == 0:
			members = nil
		case len(e.Members) == 0:
			members = []admin.Member{{ID: unnamed}}
		default: // the generation before is unknown, so no member counts as new
			members = e.Members
		}
	}
	return members
}

// Apply returns the members after the entry. It does not change its argument.
func (e Entry) Apply(members []admin.Member) []admin.Member {
	switch e.Kind {
	case Commit:
		return members
	case Generation:
		return e.Members
	}
	i, isMember := slices.BinarySearchFunc(members, e.Members[0], byID)
	switch {
	case e.Kind == Join && !isMember:
		return slices.Insert(slices.Clone(members), i, e.Members[0])
	case e.Kind == Leave && isMember:
		return slices.Delete(slices.Clone(members), i, i+1)
	}
	return members
}

// Moves yields the commits of consumers that change an offset, with the change. That is 0 for the first one of a partition. Java's
// consumer also commits while it is idle.
func (l *Log) Moves(yield func(Entry, int64) bool) {
	last := map[admin.TopicPartition]int64{}
	for _, e := range l.Entries {
		if e.Kind != Commit {
			continue
		}
		if e.Offset < 0 { // the group has not read the records between a lost offset and its next commit
			delete(last, e.TopicPartition)
			continue
		}
		before, isKnown := last[e.TopicPartition]
		last[e.TopicPartition] = e.Offset
		if !isKnown {
			before = e.Offset
		}
		isMove := (!isKnown || before != e.Offset) && !e.IsJump
		if isMove && !yield(e, e.Offset-before) {
			return
		}
	}
}

// LastMove returns the time of the last commit that is known to have changed an offset, or zero.
func (l *Log) LastMove() (at time.Time) {
	for e, step := range l.Moves {
		if step != 0 {
			at = e.At
		}
	}
	return at
}

// LastCommits returns when each offset was last committed, with or without a change.
func (l *Log) LastCommits() map[admin.TopicPartition]time.Time {
	all := map[admin.TopicPartition]time.Time{}
	for _, e := range l.Entries {
		if e.Kind == Commit && e.Offset >= 0 {
			all[e.TopicPartition] = e.At
		}
	}
	return all
}

// LastDeparture returns when a classic group last became empty, or zero.
func (l *Log) LastDeparture() time.Time {
	for _, e := range slices.Backward(l.Entries) {
		if e.Kind == Generation && len(e.Members) == 0 {
			return cmp.Or(e.stateChangedAt, e.At)
		}
	}
	return time.Time{}
}

// sessionTimeouts returns the latest one of each static member, or nil.
func (l *Log) sessionTimeouts() map[string]time.Duration {
	all := map[string]time.Duration{}
	for _, e := range l.Entries {
		maps.Copy(all, e.sessionTimeouts)
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

// dropUnconfirmed removes the last commits of each partition if they have long been ahead of the group's offset. A commit that times
// out stays in the log, although the coordinator has not applied it. A real step back would be the last commit.
func (l *Log) dropUnconfirmed(g *admin.Group) {
	committed := map[admin.TopicPartition]int64{}
	for i := range g.Partitions {
		if row := &g.Partitions[i]; row.Committed >= 0 {
			committed[row.At()] = row.Committed
		}
	}
	aheadFrom := map[admin.TopicPartition]time.Time{}
	for _, e := range slices.Backward(l.Entries) {
		offset, isOpen := committed[e.TopicPartition]
		switch {
		case e.Kind != Commit || !isOpen || !e.At.Before(g.At):
		case e.Offset > offset:
			aheadFrom[e.TopicPartition] = e.At
		default:
			delete(committed, e.TopicPartition)
		}
	}
	l.Entries = slices.DeleteFunc(l.Entries, func(e Entry) bool {
		from, isAhead := aheadFrom[e.TopicPartition]
		return e.Kind == Commit && isAhead && g.At.Sub(from) >= finestStep && !e.At.Before(from)
	})
}

// countAborts returns the number of aborted transactions after the last commit. The offsets of one have one timestamp.
func (l *Log) countAborts() int {
	later := those(l.Aborted, l.LastMove().Before)
	slices.SortFunc(later, time.Time.Compare)
	return len(slices.CompactFunc(later, time.Time.Equal))
}

// showsRhythm reports whether the commits cover enough time to separate a service from a job.
func (l *Log) showsRhythm() bool {
	const enough = 5 * time.Minute
	i := slices.IndexFunc(l.Entries, func(e Entry) bool { return e.Kind == Commit && !e.At.Before(l.From) })
	if i < 0 {
		return false
	}
	first := l.Entries[i].At
	_, period, _ := l.measureRhythm()
	if period > 0 {
		return l.LastMove().Sub(first) >= 2*period
	}
	return first.Sub(l.From) < time.Minute && l.LastMove().Sub(first) >= enough
}

// rhythm returns the usual time between two commits of a partition, and the period of a group that mostly pauses. 0 means unknown.
func (l *Log) rhythm() (every, period time.Duration) {
	if l.LastMove().IsZero() { // it has only first commits, for example of several partitions
		return 0, 0
	}
	every, period, pauses := l.measureRhythm()
	if isOutage := pauses == 1 && every > 0 && every < admin.StuckAfter; isOutage {
		return every, 0
	}
	return every, period
}

func (l *Log) measureRhythm() (every, period time.Duration, pauses int) {
	var gaps, periods []time.Duration
	var first, before, runBegan time.Time
	var paused, longestRun time.Duration
	last := map[admin.TopicPartition]time.Time{}
	for e := range l.Moves {
		if at, isKnown := last[e.TopicPartition]; isKnown {
			gaps = append(gaps, max(e.At.Sub(at), time.Millisecond))
		}
		switch pause := e.At.Sub(before); {
		case first.IsZero():
			first = e.At
			runBegan = e.At
		case pause >= admin.StuckAfter:
			paused += pause
			longestRun = max(longestRun, before.Sub(runBegan))
			periods = append(periods, e.At.Sub(runBegan))
			runBegan = e.At
		}
		last[e.TopicPartition] = e.At
		before = e.At
	}
	if len(gaps) >= admin.EnoughCommits && before.Sub(first) >= admin.TrendOver {
		every = median(gaps)
	}
	lastRun := before.Sub(runBegan)
	repeats := max(longestRun, lastRun) < admin.SteadyWithin || len(periods) > 1 && lastRun < 2*longestRun // one pause may be an outage
	if 3*paused > before.Sub(first) && repeats {
		period = median(periods)
	}
	return every, period, len(periods)
}

func median(all []time.Duration) time.Duration {
	slices.Sort(all)
	return all[len(all)/2]
}
