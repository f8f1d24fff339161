package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a group that keeps rebalancing.
const (
	briefMembers   = 3
	idleRebalances = 10
	calmAfter      = 2 * time.Minute
)

var restless = Rule{
	Kind: admin.Restless, group: findRestless,
	When: when("A group is `restless` if it rebalances again and again. The problem is urgent if a partition is stuck as well, "+
		"or if one member keeps disturbing members that stay. Any of these signs is enough:\n"+
		"- A member joined and left %d times within %s.\n"+
		"- The group rebalanced %d times without a change of its members.\n"+
		"- Members keep restarting and taking the same partition, but never commit in it, as in a crash loop.\n"+
		"- The members changed, and nothing was committed for %s. kdrill uses this sign only while it has watched the group "+
		"for less than %s, and reports it as a suspicion.",
		briefMembers, admin.RebalancesKept, idleRebalances, admin.StuckAfter, ObserveFor),
	Twin: "scaling; a deployment and its rollback; members that keep up, and are all replaced in turn after half a minute or more; " +
		"jobs whose members come and go, as long as they commit",
}

// churn summarises the rebalances of a group.
type churn struct {
	worst   string // the member that has left most often soon after joining
	ofWorst int
	brief   int // rebalances in which such members left
	changes int
	unseen  int
	members int // the most after any rebalance
	emptied bool

	firstBrief, lastBrief time.Time
}

func churnOf(all []admin.Rebalance) (c churn) {
	counts := map[string]int{}
	for _, r := range all {
		c.changes += len(r.Left) + len(r.Joined)
		c.unseen += r.Unseen
		c.members = max(c.members, r.Members)
		c.emptied = c.emptied || r.Members == 0
		for _, name := range slices.Compact(slices.Sorted(slices.Values(r.Brief))) { // members that leave together cause one rebalance
			counts[name]++
			if counts[name] > c.ofWorst {
				c.worst = name
				c.ofWorst = counts[name]
			}
		}
		if len(r.Brief) > 0 {
			c.brief++
			c.firstBrief = cmp.Or(c.firstBrief, r.At)
			c.lastBrief = r.At
		}
	}
	return c
}

func findRestless(out *Report, s *admin.Snapshot, g *admin.Group) {
	all := g.History.Rebalances
	if len(all) == 0 || s.At.Sub(all[len(all)-1].At) > calmAfter {
		return
	}
	c := churnOf(all)
	over := human.Age(max(s.At.Sub(all[0].At), time.Second))
	stalled := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Waits() && p.WasStuck() })
	f := admin.Finding{
		Kind: admin.Restless, Subject: g.ID, Since: churnBegan(g), Stopped: stalled,
		Advice: "Look at the member's log. It may crash, or take longer than max.poll.interval.ms for its records.",
	}
	loop, isLooping := findCrashLoop(g)
	switch {
	case isLooping:
		loop.describe(&f, g)
		all = all[max(0, len(all)-shownOfLoop):]
	case c.emptied && !stalled && !mayChurnUnseen(s, g), isRecycled(g, c):
		return
	case returns(all, c.worst) >= briefMembers && c.ofWorst >= briefMembers*replacedMembers(g, c.worst, stalled):
		f.Summary = fmt.Sprintf("%s left and joined %d times in %s", c.worst, c.ofWorst, over)
		f.Urgent = hasLastingMember(g) && !c.emptied
	case c.brief >= briefMembers*max(2, replacedMembers(g, "", stalled)) && returns(all, "") >= 2*briefMembers:
		f.Summary = fmt.Sprintf("new members left again %d times in %s, such as %s", c.brief, over, c.worst)
	case c.changes == 0 && len(all) >= idleRebalances:
		f.Summary = fmt.Sprintf("rebalanced %d times in %s, with the same members", len(all)+c.unseen, over)
		f.Advice = "Look for a member that keeps changing its subscription, or that misses its heartbeats."
	case c.unseen >= idleRebalances+c.changes:
		f.Summary = "its epoch shows about " + human.Plural(len(all)+c.unseen, "rebalance") + " within minutes"
	case mayChurnUnseen(s, g) && hasOnlyStarted(all):
		f.Kind = admin.Unconsumed
		f.Summary = "it had no members until now, and has not committed yet"
		f.Advice += observeLonger(s)
		f.Stopped = true
	case mayChurnUnseen(s, g) && !hasOnlyStopped(g):
		f.Summary = "its members change, and records have waited for " + human.Age(longestStandstill(g).Waited())
		f.Advice += observeLonger(s)
		f.Stopped = true
	case isFirstCall(s, g) && replacedInstance(g) != "" && !hasRestartedOnce(g):
		f.Summary = "its static member " + replacedInstance(g) + " was replaced during this call; harmless if it has restarted once"
		f.Advice += observeLonger(s)
	default:
		return
	}
	if id := replacedInstance(g); id != "" {
		f.Advice = "Check that only one process has the group.instance.id " + id + ": two would keep fencing each other. " + f.Advice
	}
	f.Urgent = f.Urgent || stalled && g.Trend.Span >= admin.RhythmAfter
	for _, r := range slices.Backward(all) {
		f.Evidence = append(f.Evidence, human.Age(s.At.Sub(r.At))+" ago: "+r.String())
	}
	signal := out.add(f)
	if isLooping {
		signal.Reach.Groups = []string{g.ID}
	}
	if f.Kind == admin.Unconsumed {
		signal.excuseByHabit(g, "is a scheduled job")
	}
}

// recycledAfter is the lifetime from which members seem to be replaced on purpose, if their group keeps up.
const recycledAfter = 30 * time.Second

// isRecycled reports whether all members are replaced in turn, as in repeated deployments. By Little's law, their mean lifetime is
// their number times the mean time between two departures.
func isRecycled(g *admin.Group, c churn) bool {
	if c.brief < 2 || g.LongestWait() >= admin.TrendOver || hasLastingMember(g) {
		return false
	}
	return time.Duration(c.members)*c.lastBrief.Sub(c.firstBrief)/time.Duration(c.brief-1) >= recycledAfter
}

// churnBegan returns the first of the rebalances that follow each other at the present pace, or zero if the history may lack it.
func churnBegan(g *admin.Group) time.Time {
	all := g.History.Rebalances
	first := len(all) - 1
	var longest time.Duration
	for ; first > max(0, len(all)-2*briefMembers); first-- { // these set the pace, unless one belongs to an earlier deployment
		gap := all[first].At.Sub(all[first-1].At)
		if len(all)-first >= briefMembers && gap > max(2*longest, time.Minute) {
			break
		}
		longest = max(longest, gap)
	}
	for first > 0 && all[first].At.Sub(all[first-1].At) <= 2*longest {
		first--
	}
	mayLackFirst := g.At.Sub(all[0].At)+longest > admin.RebalancesKept || len(all) >= admin.MostRebalances
	if first == 0 && mayLackFirst {
		return time.Time{}
	}
	return all[first].At
}

// replacedInstance returns the instance id of a static member that another process has just taken over, or "".
func replacedInstance(g *admin.Group) string {
	last := g.History.Rebalances[len(g.History.Rebalances)-1]
	for i := range g.Members {
		if id := g.Members[i].InstanceID; id != "" && slices.Contains(last.Left, id) {
			return id
		}
	}
	return ""
}

// hasRestartedOnce reports whether the group's log shows that the replaced static member had run for a while.
func hasRestartedOnce(g *admin.Group) bool {
	all := g.History.Rebalances
	from := all[len(all)-1].At.Add(-time.Minute)
	if past := g.History.Past; past == nil || past.CommitsFrom.IsZero() || past.CommitsFrom.After(from) {
		return false
	}
	id := replacedInstance(g)
	return !slices.ContainsFunc(all[:len(all)-1], func(r admin.Rebalance) bool { return r.At.After(from) && slices.Contains(r.Left, id) })
}

// replacedMembers counts the recent members with a label, or with any for "". Replicas of a service share their client id, so a
// deployment replaces one label several times. Without commits, every replacement counts.
func replacedMembers(g *admin.Group, label string, stalled bool) int {
	n := 0
	for i := range g.Members {
		if m := &g.Members[i]; !stalled && (label == "" || m.Label() == label) && g.HasJustJoined(m.ID, admin.RebalancesKept) {
			n++
		}
	}
	// During a rebalance, the group still lists a crashed member beside its successor.
	last := g.History.Rebalances[len(g.History.Rebalances)-1]
	if g.Rebalancing() && len(last.Left) == 0 && slices.Contains(last.Joined, label) {
		n--
	}
	return max(n, 1)
}

// mayChurnUnseen reports whether a short history has a change of the members, and no commit in spite of old records. A member that
// leaves on purpose commits first, and the first member of a job may still be starting.
func mayChurnUnseen(s *admin.Snapshot, g *admin.Group) bool {
	hasCommitted := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Rhythm.Commits > 0 })
	p := longestStandstill(g)
	if hasCommitted || p == nil || p.Waited() < admin.StuckAfter || p.Trend.Still >= ObserveFor {
		return false
	}
	return slices.ContainsFunc(g.History.Rebalances, func(r admin.Rebalance) bool {
		leftWork := len(r.Left) > 0 && p.Waited()-g.At.Sub(r.At) > admin.CommitsWithin
		return leftWork || len(r.Joined) > 0 && s.Observed.IsZero()
	})
}

// hasOnlyStarted reports whether the only change of a group was that its first members joined.
func hasOnlyStarted(all []admin.Rebalance) bool {
	return len(all) == 1 && len(all[0].Left) == 0 && all[0].Members == len(all[0].Joined)
}

// hasOnlyStopped reports whether the group's log shows that members have left, and that none has joined since.
func hasOnlyStopped(g *admin.Group) bool {
	all := g.History.Rebalances
	first := slices.IndexFunc(all, func(r admin.Rebalance) bool { return len(r.Left) > 0 })
	if past := g.History.Past; first < 0 || past == nil || past.CommitsFrom.IsZero() || all[first].At.Sub(past.CommitsFrom) < time.Minute {
		return false
	}
	return !slices.ContainsFunc(all[first:], func(r admin.Rebalance) bool { return len(r.Joined) > 0 })
}

// hasLastingMember reports whether a member has stayed through all recent rebalances.
func hasLastingMember(g *admin.Group) bool {
	return slices.ContainsFunc(g.Members, func(m admin.Member) bool { return !g.HasJustJoined(m.ID, admin.RebalancesKept) })
}

// returns counts how often a member joined after one with its name had left, plus one. For the empty name, any member
// counts. A group that grows and then shrinks has no returns.
func returns(all []admin.Rebalance, name string) int {
	has := func(names []string) bool { return len(names) > 0 && (name == "" || slices.Contains(names, name)) }
	n, away := 1, false
	for _, r := range all {
		if away = away || has(r.Brief); away && has(r.Joined) {
			n, away = n+1, false
		}
	}
	return n
}
