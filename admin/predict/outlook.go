package predict

import (
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Outlook has the facts from which the future of a lag follows, for a group or one partition. A trend describes the last minute, and
// the present facts keep its words from contradicting the figures beside them.
type Outlook struct {
	admin.Trend
	Lag       int64
	PerSecond float64       // consumed records, -1 unknown
	Delay     time.Duration // -1 unknown

	// Untracked counts the unread records that the trend leaves out, because their partitions have no commit.
	Untracked int64
	IsPartial bool // further records may be unread
	IsOverdue bool // records wait in a partition that is not being read, see [admin.Group.PartitionsInTrouble]
	IsBlocked bool // an open transaction hides a record that has waited for [admin.TrendOver]
}

// OutlookOfPartition returns the outlook of one partition.
func OutlookOfPartition(g *admin.Group, p *admin.GroupLag) Outlook {
	return Outlook{
		Trend: p.Trend, Lag: p.Lag, PerSecond: p.PerSecond, Delay: p.Delay(), IsBlocked: isBlockedForLong(p),
		IsOverdue: g.ReaderStateOf(p).Activity() == admin.GroupInTrouble,
	}
}

func isBlockedForLong(p *admin.GroupLag) bool {
	return p.Trend.Blocked && p.Delay() >= admin.TrendOver
}

// OutlookOfGroup returns the outlook of the partitions that the group still reads.
func OutlookOfGroup(g *admin.Group) Outlook {
	o := Outlook{Trend: g.Trend, Lag: g.Lag, PerSecond: g.PerSecond, Delay: -1, IsPartial: g.MaybeUnread > 0}
	o.IsOverdue = g.Activity() == admin.GroupInTrouble
	for i := range g.Partitions {
		if p := &g.Partitions[i]; !p.GivenUp {
			o.Delay = max(o.Delay, p.Delay())
			o.Untracked += p.Uncommitted
			o.IsBlocked = o.IsBlocked || isBlockedForLong(p)
		}
	}
	return o
}

// Words for a lag that the console replaces.
const (
	SteadyLag  = "steady" // it neither rises nor falls
	BlockedLag = "open transaction"

	keepsUp       = "keeps up"
	commitsRarely = "commits rarely"
	falling       = "falling"
	noCommit      = "no commit"
	noFirstCommit = "no first commit"
	noTraffic     = "-"
)

// Words describes the future of the lag. worse reports that the lag will not disappear on its own.
func (o Outlook) Words() (words string, worse bool) {
	before, word, after, worse := o.describe()
	return before + word + after, worse
}

// Word is a shorter version of Words: done in 4s, no commit, rising. It states a fact: only a finding calls a standstill stuck.
func (o Outlook) Word() (word string, worse bool) {
	_, word, _, worse = o.describe()
	return word, worse
}

// KeepsUp reports whether a group has read all records, or all but the newest.
func (o Outlook) KeepsUp() bool {
	word, _ := o.Word()
	return word == keepsUp || word == noTraffic
}

// NeedsTime reports whether a lag is known, but was not observed for long enough to have a trend.
func (o Outlook) NeedsTime() bool {
	word, _ := o.Word()
	return word == human.Unknown && o.Lag > 0
}

// LacksCommit reports whether records have waited for clearly longer than the usual pause between two commits.
func (o Outlook) LacksCommit() bool {
	word, _ := o.Word()
	return word == noCommit
}

// usualPause returns the least time without a commit that deserves words. A group whose rhythm was seen needs less.
func (o Outlook) usualPause() time.Duration {
	const margin = 1500 * time.Millisecond
	if o.Longest > 0 || o.Span > 0 { // a prompt group commits before any reading finds a record waiting
		return admin.CommitsWithin + margin
	}
	return admin.TrendOver
}

// hasJustStopped reports whether a group that kept up has missed its commits, and records have waited for long. Still alone is too short
// after the failure of a coordinator, because it counts from the first reading that shows the last commit.
func (o Outlook) hasJustStopped() bool {
	return o.Still >= 2*max(o.Longest, time.Second) && o.Delay >= o.usualPause()
}

// describe returns the short description of a lag, and the words that the long one has before and after it. The figures choose the
// words, but only [Outlook.IsOverdue] makes a missing commit a warning.
func (o Outlook) describe() (before, word, after string, worse bool) {
	before, word, after, worse = o.describeFigures()
	switch {
	case word == noCommit, word == noFirstCommit:
		worse = o.IsOverdue
	case o.IsOverdue && !worse:
		return "", "overdue", "", true
	}
	return before, word, after, worse
}

func (o Outlook) describeFigures() (before, word, after string, worse bool) {
	isRare := o.CommitWait > 0
	isBlocked := o.IsBlocked || (o.Blocked && o.Still >= admin.TrendOver)
	drainsPart := o.IsPartial && o.PerSecond > 0 && o.Change <= -o.PerSecond/2 // other partitions may be next
	switch {
	case o.Missed > 0: // deleted records lower the lag, which is no recovery
		return "", human.Count(o.Missed) + " missed", "", true
	case o.Uncommitted:
		return "", noFirstCommit, "", true
	case drainsPart && !isBlocked && o.Still < admin.TrendOver:
		return "", falling, "", false
	case o.Lag == 0 && isRare:
		return "", commitsRarely, "", false
	case o.Lag == 0 && o.PerSecond <= 0:
		return "", noTraffic, "", false
	case o.Lag == 0:
		return "", keepsUp, "", false
	case isBlocked:
		return "", BlockedLag, "", true
	case o.Lag < 0 || o.Over == 0:
		return "", human.Unknown, "", false
	case o.Still >= max(o.usualPause(), 2*o.Longest, 2*o.CommitWait):
		return "", noCommit, " for " + human.Age(o.Still), true
	case o.Still >= admin.TrendOver && !isRare:
		return "", commitsRarely, "", false
	}
	before, word, worse = o.describeDirection()
	if word == keepsUp && o.hasJustStopped() {
		return "", noCommit, " for " + human.Age(o.Still), true
	}
	return before, word, "", worse
}

// describeDirection is describe for a group that commits in its rhythm.
func (o Outlook) describeDirection() (before, word string, worse bool) {
	written := max(0, o.PerSecond+o.Change)
	steady := max(written/15, 0.05) // a measurement may be up to a second later than the commit
	isNear := float64(o.Least) <= 2*written && float64(o.Untracked) <= written*admin.TrendOver.Seconds()
	isRare := o.CommitWait > 0
	isWithinOneCommit := o.PerSecond < 0 || float64(o.Least) <= written*o.CommitWait.Seconds()
	isSettled := o.Turn <= steady-o.Change/2 // it fell at least half as fast before

	switch {
	case isNear && isRare:
		return "", commitsRarely, false
	case isNear && o.Delay < admin.TrendOver:
		return "", keepsUp, false
	case o.Change > steady:
		return "", "rising", true
	case o.Change < -steady && (o.IsPartial || o.Untracked > 0 || !isSettled):
		return "", falling, false
	case o.Change < -steady:
		return "falling, ", "done in " + human.Age(max(time.Second, o.Done().Round(time.Second))), false
	case isRare && isWithinOneCommit:
		return "", commitsRarely, false
	}
	return "", SteadyLag, false
}
