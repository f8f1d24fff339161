package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// silentStaticMember allows for the longer sessions of static members, in which they may be restarting.
const silentStaticMember = 5*time.Minute + admin.SilentMember

var stuck = Rule{
	Kind: admin.Stuck, group: findStuck,
	When: when("A group is `stuck` if a partition has a member and unread records, but no commit for %s. That must also be twice "+
		"as long as the partition's records usually wait. The problem stays a risk unless other partitions keep up, or the "+
		"group had been committing in this partition for %s. If either is true, the problem becomes urgent:\n"+
		"- at once, if the same member still commits in other partitions\n"+
		"- after %s, if members keep crashing, or several members stopped at the same time\n"+
		"- after %s in other cases", admin.StuckAfter, admin.RhythmAfter, admin.SilentMember, admin.LongestJob),
	Twin: "rare commits, once one was seen; commits by size; markers and aborted records; a member in another backlog; own changelogs. " +
		"A long job and a sink that drops records are risks. So is a group without any commit, until its members have outlasted a job",
}

func findStuck(out *Report, s *admin.Snapshot, g *admin.Group) {
	members := g.MemberWork()
	all, excused := findStandstills(out, s, g, members)
	isWeak := len(all) == 0
	if isWeak {
		all = excused
	}
	if len(all) == 0 {
		return
	}
	together := haveAllStoppedTogether(all, members)
	for i := range all {
		still := &all[i]
		still.mayDrop = isSink(g) && commitsBeside(g, still)
		still.urgent = !isWeak && !still.mayDrop && still.contradictsHabits(g) && still.Trend.Held >= graceOf(g, still, members, together)
	}
	slices.SortStableFunc(all, func(a, b standstill) int {
		return cmp.Or(compareBools(b.urgent, a.urgent), cmp.Compare(b.duration()/time.Minute, a.duration()/time.Minute))
	})
	signal := describeStandstill(out, s, g, all)
	signal.IsWeak = isWeak
	signal.IsUnchanged = func(at *admin.Position) bool {
		return slices.ContainsFunc(slices.Concat(all, excused), func(still standstill) bool { return still.standsAt(at) })
	}
	if noteLargeRecord(signal, s, &all[0]) || noteStaticMember(signal, g, &all[0], members) || isSink(g) {
		return
	}
	// The members must stop before the record can be skipped, and the remedy has to outlast that.
	signal.KeepsRemedy = !slices.ContainsFunc(all[1:], func(still standstill) bool { return still.observed })
	if isOneRecord(g, all, members) {
		signal.Remedy = admin.RemedySkip
		signal.Advice = "Restart the member: its code may have called pause(). " +
			"If the group stays stuck, check the record before you skip it: " + showRecord(signal.Record)
	}
}

// noteStaticMember reports whether a partition belongs to a static member without any sign of life, and then adds that to a signal.
// Such a member sends no request to leave when it ends.
func noteStaticMember(signal *Signal, g *admin.Group, still *standstill, members admin.MemberWork) bool {
	m := members.ByID[still.Member]
	if m == nil || m.InstanceID == "" {
		return false
	}
	commitsElsewhere := members.KeepsUp[m.ID] || members.Busy[m.ID]
	hasRestarted := g.HasJustJoined(m.ID, still.Trend.Held-admin.TrendOver/2)
	if !m.IsAway() && (commitsElsewhere || hasRestarted) {
		return false
	}

	timeout := describeSessionTimeout(g, m)
	remove := shell.Command("kdrill group remove-members", g.ID, m.InstanceID).String()
	if m.IsAway() {
		signal.Summary = "its static member " + m.InstanceID + " has closed; " + signal.Summary
		signal.Excuse, signal.Caveat = "harmless if it is restarting", ""
		signal.Advice = "Start it again. It keeps its partitions until " + timeout + ". To reassign them now: " + remove
		return true
	}
	keeps := m.InstanceID + " is a static member. If it has ended, it keeps its partitions until " + timeout + "."
	signal.Evidence = append(signal.Evidence, keeps)
	signal.Advice = "Check that " + m.InstanceID + " runs, and look at its log. If it has ended, start it again, " +
		"or reassign its partitions before the session timeout: " + remove
	return true
}

// describeSessionTimeout names the session timeout of a static member. With the classic protocol, its client chooses it, also in a
// KIP-848 group.
func describeSessionTimeout(g *admin.Group, m *admin.Member) string {
	switch past := g.History.Past; {
	case past != nil && past.SessionTimeouts[m.InstanceID] > 0:
		return "its session timeout of " + human.Age(past.SessionTimeouts[m.InstanceID])
	case g.Type == admin.Classic, m.IsClassic:
		return "its session timeout (session.timeout.ms)"
	}
	return "its session timeout (group." + g.Type + ".session.timeout.ms)"
}

// showRecord returns the command that prints a record.
func showRecord(at *admin.Position) string {
	return shell.Command("kdrill tail", at.Topic).With("--record", fmt.Sprint(at.Partition, "/", at.Offset)).String()
}

// graceOf returns for how long a healthy member may leave a partition alone.
func graceOf(g *admin.Group, still *standstill, members admin.MemberWork, together bool) time.Duration {
	member := members.ByID[still.Member]
	switch {
	case members.KeepsUp[still.Member]:
		return 0
	case together, hasOutlastedMembers(g, still):
		return admin.SilentMember
	case member != nil && member.InstanceID != "":
		return silentStaticMember
	}
	return admin.LongestJob
}

// haveAllStoppedTogether reports whether several members stopped at the same time, and none works. Restarts and jobs take turns.
func haveAllStoppedTogether(all []standstill, members admin.MemberWork) bool {
	silence := map[string]time.Duration{}
	for i := range all {
		silence[all[i].Member] = max(silence[all[i].Member], all[i].Waited())
	}
	times := slices.Collect(maps.Values(silence))
	return len(times) > 1 && len(members.KeepsUp)+len(members.Busy) == 0 && slices.Max(times)-slices.Min(times) < admin.TrendOver/2
}

// hasOutlastedMembers reports whether members have come and gone during a standstill, and one of their successors has the partition.
func hasOutlastedMembers(g *admin.Group, still *standstill) bool {
	departures := 0
	for _, r := range g.History.Rebalances {
		if len(r.Brief) > 0 && g.At.Sub(r.At) < still.Trend.Still {
			departures++
		}
	}
	return departures > 1 && g.HasJustJoined(still.Member, still.Trend.Still)
}

// isOneRecord reports whether the evidence singles out the next record of the first partition. If a member is silent in all its
// partitions, a long job or a failure of its database looks the same, and a skip would destroy a good record.
func isOneRecord(g *admin.Group, all []standstill, members admin.MemberWork) bool {
	first := &all[0]
	if !first.urgent || first.Committed < 0 || first.Next.State != admin.NextFound || first.topic.KeepsUp == 0 {
		return false
	}
	stoppedWithIt := func(other standstill) bool {
		return other.Member == first.Member && (other.duration()-first.duration()).Abs() < admin.TrendOver/2
	}
	if slices.ContainsFunc(all[1:], stoppedWithIt) { // a member that neglects several partitions is more likely than bad records in each
		return false
	}
	return members.KeepsUp[first.Member] || len(all) == 1 && hasOutlastedMembers(g, first)
}

// commitsBeside reports whether the group has committed in another partition of the topic during a standstill.
func commitsBeside(g *admin.Group, s *standstill) bool {
	return slices.ContainsFunc(g.Of(s.Topic), func(p admin.GroupLag) bool {
		waitsBriefly := p.Lag > 0 && p.Rhythm.Commits > 0 && p.Trend.Held < s.Trend.Held/2
		return p.Partition != s.Partition && (p.IsMoving() || waitsBriefly)
	})
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
