package admin

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
)

// The types of this file summarise the history of a cluster. They are part of a snapshot, so a recording has them, and
// a new observer continues from the latest recorded moment.

// Rebalance is an observed change of a group's members or assignment.
type Rebalance struct {
	At      time.Time
	Joined  []string // see [Member.Label]
	Left    []string
	Brief   []string // those of Left that had joined within [RebalancesKept]
	Members int      // afterwards
	Unseen  int      // further rebalances since the reading before, according to the group's epoch

	LacksFormer bool // the members before it are unknown
	IsRestart   bool // static members have returned in time, so the generation is the same and no partition has moved
}

// AreRestarts reports whether each member that left was replaced by one with its instance id, and no other has joined.
func AreRestarts(left, joined []*Member) bool {
	isDynamic := func(m *Member) bool { return m.InstanceID == "" }
	if len(left) == 0 || slices.ContainsFunc(left, isDynamic) || slices.ContainsFunc(joined, isDynamic) {
		return false
	}
	return slices.Equal(slices.Sorted(slices.Values(Labels(left))), slices.Sorted(slices.Values(Labels(joined))))
}

// String names the members that left and joined.
func (r Rebalance) String() string {
	if r.LacksFormer && !r.IsRestart {
		return "rebalanced to " + human.Plural(r.Members, "member")
	}
	if r.IsRestart {
		members := "a static member" // the group's log does not name them
		if len(r.Joined) > 0 {
			members = human.Some(r.Joined, 3)
		}
		return members + " restarted without a rebalance"
	}
	var words []string
	add := func(names []string, verb string) {
		if len(names) > 0 {
			words = append(words, human.Some(names, 3)+verb)
		}
	}
	add(r.Left, " left")
	add(r.Joined, " joined")
	return cmp.Or(strings.Join(words, ", "), "rebalanced with the same members")
}

// Label returns a name for a member that stays the same when it joins again.
func (m *Member) Label() string { return cmp.Or(m.InstanceID, m.ClientID, m.ID) }

// MemberChanges returns the members that are only in was, and those that are only in is. Both are sorted by id.
func MemberChanges(was, is []Member) (left, joined []*Member) {
	for len(was) > 0 || len(is) > 0 {
		switch {
		case len(is) == 0 || len(was) > 0 && was[0].ID < is[0].ID:
			left, was = append(left, &was[0]), was[1:]
		case len(was) == 0 || is[0].ID < was[0].ID:
			joined, is = append(joined, &is[0]), is[1:]
		default:
			was, is = was[1:], is[1:]
		}
	}
	return left, joined
}

// Labels returns the label of each member.
func Labels(members []*Member) (labels []string) {
	for _, m := range members {
		labels = append(labels, m.Label())
	}
	return labels
}

// Next is the first record that a group has not committed in a partition.
type Next struct {
	State  NextState
	Offset int64 // for [NextFound] and [NextBlocked]
	Bytes  int64 // of its key, value and headers, without compression; 0 if they are unknown
}

// NextState is what a look at the log behind a committed offset has shown.
type NextState int

// The states of a [Next].
const (
	NextUnknown   NextState = iota
	NextFound               // a record waits
	NextNone                // the lag consists of transaction markers and aborted records
	NextBlocked             // an open transaction hides the following records from readers of committed records
	NextHidden              // the broker refuses to send the records to kdrill
	NextForbidden           // the user has forbidden to read records for findings
)

// Retention is the part of a topic's configs that deletes records.
type Retention struct {
	Known bool
	Time  time.Duration // -1 for no limit
	Bytes int64         // of each partition, -1 for no limit

	Compacts bool // older records of a key are removed, which leaves gaps between the offsets
}

// Spread describes a topic in which one partition got most of the records of the latest period. It is zero otherwise.
type Spread struct {
	Partition int32
	Records   int64 // of this partition
	Others    int64 // of all other partitions together
	Over      time.Duration
	Periods   int       // consecutive periods with the same result
	Since     time.Time // the beginning of the first one
	Total     int64     // records of this partition in all of them
	Shared    int       // the latest consecutive periods in which other partitions got records, too
}

// SpreadOver is the shortest period of a [Spread].
const SpreadOver = 30 * time.Second

// Volume is the fullest file system of a broker's log directories. It is zero if the broker reports none.
type Volume struct {
	Total, Usable int64
	Logs          int64 // bytes of the replicas on it
	Replicas      int   // their number
}

// LogDir is a working log directory of a broker.
type LogDir struct {
	Total, Usable int64 // bytes of its file system; both are 0 if the broker does not report them
	Cordoned      bool  // it is to get no new replicas
}

// LagPoint is the lag of a group at one time, -1 if it was unknown.
type LagPoint struct {
	At  time.Time
	Lag int64
}

// Delay returns how long the oldest unread record has waited, or -1 if that is unknown. A row that has only its offsets
// has 0 for every lag.
func (p *GroupLag) Delay() time.Duration {
	if p.BehindMS < 0 || p.BehindMS == 0 && p.Lag != 0 && p.Next.State != NextNone {
		return -1
	}
	return time.Duration(p.BehindMS) * time.Millisecond
}

// At returns the partition.
func (p *GroupLag) At() TopicPartition { return TopicPartition{p.Topic, p.Partition} }

// Delay returns the greatest delay of the partitions that the group still reads, or -1 if one is unknown.
func (g *Group) Delay() time.Duration {
	most := time.Duration(-1)
	for i := range g.Partitions {
		if p := &g.Partitions[i]; p.Counts() && !p.GivenUp {
			d := p.Delay()
			if d < 0 {
				return -1
			}
			most = max(most, d)
		}
	}
	return most
}

// DelayWords formats a delay: 11 min 52 s, "-" for none, "?" if it is unknown.
func DelayWords(d time.Duration) string {
	switch {
	case d < 0:
		return human.Unknown
	case d == 0:
		return "-"
	case d < time.Second:
		return "<1 s"
	}
	return human.Age(d)
}

// RetentionLeft formats the time until retention may delete the next unread record.
func (p *GroupLag) RetentionLeft(now time.Time) string {
	switch {
	case p.Delay() == 0 || p.Committed < 0:
		return "-"
	case p.Kept:
		return "unlimited"
	case p.DeletedAt.IsZero():
		return human.Unknown
	case !p.DeletedAt.After(now):
		return "none"
	case p.DeletedAt.After(now.AddDate(1, 0, 0)): // a forecast from the rate of writes is not that exact
		return "over a year"
	}
	left := p.DeletedAt.Sub(now)
	if day := 24 * time.Hour; left >= 2*day { // a minute after a write, seven days are not "6 days"
		left = left.Round(day)
	}
	return human.Period(left)
}

// rankOf ranks a partition of a group, 0 if it keeps up. The rank changes rarely, so that sorted rows keep their places.
func (g *Group) rankOf(p *GroupLag) int {
	rank := 0
	if p.GivenUp {
		return rank
	}
	for d := p.Delay(); d >= TrendOver; d /= 2 {
		rank++
	}
	if g.OverdueOf(p).IsOverdue() {
		rank += 100
	}
	if p.Trend.Missed > 0 {
		rank += 200
	}
	return rank
}

// WorstFirst returns the partitions of a group by their trouble, and then by name.
func (g *Group) WorstFirst() []*GroupLag {
	all := make([]*GroupLag, len(g.Partitions))
	for i := range all {
		all[i] = &g.Partitions[i]
	}
	slices.SortStableFunc(all, func(a, b *GroupLag) int { return g.rankOf(b) - g.rankOf(a) })
	return all
}
