package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// A member that has ended keeps its partitions until its session times out: after 45 s by default, and later for static
// members, which may be restarting.
const (
	silentMember       = 75 * time.Second
	silentStaticMember = 5*time.Minute + silentMember
)

// standstill is a partition whose commit stands still.
type standstill struct {
	*admin.GroupLag
	topic    *habits
	observed bool // otherwise only the age of the next record suggests it
	urgent   bool
	mayDrop  bool // its member is a sink connector that may drop the records on purpose
}

// habits summarises how a group commits in the partitions of one topic.
type habits struct {
	longest time.Duration // wait for an ordinary commit
	usual   time.Duration // the greatest delay of a last commit
	step    int64         // the typical distance of two commits, 0 if it is unknown
	unit    int64         // it commits after this number of records, 0 if not
	seen    bool          // a commit was observed
	keepsUp int           // partitions
}

// activity is what the members of a group do at the moment.
type activity struct {
	busy    map[string]bool // members that work through a backlog
	keepsUp map[string]bool // members that keep up in a partition
	longest time.Duration   // wait for an ordinary commit, in any topic
	byID    membersByID
}

// stuck finds partitions whose commit stands still. It tolerates:
//   - consumers that commit rarely, once a commit has shown their rhythm
//   - consumers that commit after a number of records, or commit the last offset instead of the next one
//   - slow consumers that work through one partition after the other
//   - lag that consists of transaction markers, or lies behind an open transaction
//   - sink connectors that drop the records of a partition
//
// It is urgent only if the partition's own past, or the other partitions of its topic, rule out such a habit.
func (j *judge) stuck(g *admin.Group) *admin.Finding {
	was := j.before.Find(admin.Stuck, g.ID)
	members := activityOf(g)
	var all []standstill
	for rows := range g.ByTopic {
		topic := habitsOf(rows, members.longest)
		for i := range rows {
			if still, ok := j.standstillOf(g, standstill{GroupLag: &rows[i], topic: &topic}, members, was); ok {
				all = append(all, still)
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	for i := range all {
		all[i].urgent = all[i].urgent || all[i].contradictsHabits(g) && all[i].Trend.Held >= sessionOf(g, all[i].Member, members)
		all[i].mayDrop = isSink(g) && commitsBeside(g, &all[i])
		all[i].urgent = all[i].urgent && !all[i].mayDrop
	}
	slices.SortStableFunc(all, func(a, b standstill) int {
		return cmp.Or(compareBools(b.urgent, a.urgent), cmp.Compare(b.duration()/time.Minute, a.duration()/time.Minute))
	})
	f := describeStandstill(g, all)
	if isOneRecord(all, members, was) && !isSink(g) {
		f.Remedy = admin.RemedySkip
		f.Advice = "Look at the record, and at the member's log. If the member cannot process the record, skip it."
	}
	return f
}

// isSink reports whether a group belongs to a sink connector, by the default names of Kafka Connect. A record that a sink
// cannot process fails its task, which leaves the group. A task that stays decides itself what it commits: one that writes
// files commits nothing for the records that it drops, such as tombstones.
func isSink(g *admin.Group) bool {
	return strings.HasPrefix(g.ID, "connect-") && slices.ContainsFunc(g.Members, func(m admin.Member) bool {
		return strings.Contains(m.ClientID, "connector-consumer-")
	})
}

// commitsBeside reports whether the group has committed in another partition of the topic during a standstill.
func commitsBeside(g *admin.Group, s *standstill) bool {
	return slices.ContainsFunc(g.Of(s.Topic), func(p admin.GroupLag) bool {
		waitsBriefly := p.Lag > 0 && p.Rhythm.Commits > 0 && p.Trend.Held < s.Trend.Held/2
		return p.Partition != s.Partition && (isMoving(&p) || waitsBriefly)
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

func activityOf(g *admin.Group) activity {
	a := activity{byID: indexMembers(g)}
	mark := func(members *map[string]bool, id string) {
		if *members == nil {
			*members = map[string]bool{}
		}
		(*members)[id] = true
	}
	for i := range g.Partitions {
		p := &g.Partitions[i]
		a.longest = max(a.longest, p.Trend.Longest)
		switch {
		case p.Member == "":
		case keepsUp(p):
			mark(&a.keepsUp, p.Member)
		case isMoving(p) && !isNear(p):
			mark(&a.busy, p.Member)
		}
	}
	return a
}

// isMoving reports whether a partition's commits advance.
func isMoving(p *admin.GroupLag) bool {
	return p.Rhythm.Fresh || p.PerSecond > 0 && p.Trend.Held < admin.TrendOver
}

// isNear reports whether the commit of a partition is at its end, and has not only just finished a backlog.
func isNear(p *admin.GroupLag) bool {
	const lately = admin.TrendOver / 2
	if p.PerSecond > 0 && p.Trend.Change <= -p.PerSecond/2 {
		return false
	}
	if p.Delay() < 0 {
		return p.Lag <= max(1, p.Rhythm.Step)
	}
	return p.Delay() < lately+p.Trend.Held && p.Rhythm.Usual <= p.Trend.Longest+lately
}

func keepsUp(p *admin.GroupLag) bool {
	return p.Rhythm.Fresh && p.Rhythm.Commits > 1 && isNear(p) && p.Delay() < admin.TrendOver/2
}

// habitsOf summarises the partitions of a topic. Without a commit in any of them, the longest wait of the group applies.
func habitsOf(rows []admin.GroupLag, longest time.Duration) (h habits) {
	const leastUnit = 5
	var steps []int64
	for i := range rows {
		p := &rows[i]
		h.longest = max(h.longest, p.Trend.Longest)
		h.usual = max(h.usual, p.Rhythm.Usual)
		h.seen = h.seen || p.Rhythm.Commits > 0
		if p.Rhythm.Step > 0 {
			steps = append(steps, p.Rhythm.Step)
		}
		if p.Rhythm.Commits >= admin.EnoughCommits-1 && p.Rhythm.Unit >= leastUnit {
			h.unit = max(h.unit, p.Rhythm.Unit)
		}
		if keepsUp(p) {
			h.keepsUp++
		}
	}
	if len(steps) > 0 {
		slices.Sort(steps)
		h.step = steps[(len(steps)-1)/2]
	}
	if !h.seen {
		h.longest = longest
	}
	return h
}

// unread returns the number of records that the member must have received.
func (s *standstill) unread() int64 {
	if s.Committed < 0 {
		return s.End - s.Rhythm.FirstEnd
	}
	return s.Lag
}

// duration returns for how long the partition has stood still, according to the best evidence.
func (s *standstill) duration() time.Duration {
	unseen := s.Rhythm.Commits == 0 || s.Rhythm.Slack > admin.SteadyWithin
	if unseen && s.Committed >= 0 {
		return max(s.Trend.Held, s.Delay())
	}
	return s.Trend.Held
}

// continues reports whether the partition still stands at the record of an earlier finding.
func (s *standstill) continues(was *admin.Finding) bool {
	return was != nil && was.Record != nil && was.Record.TopicPartition == s.At() && s.Committed <= was.Record.Offset && !s.Rhythm.Fresh
}

// standstillOf reports whether a partition stands still.
func (j *judge) standstillOf(g *admin.Group, s standstill, members activity, was *admin.Finding) (standstill, bool) {
	if s.Committed >= 0 && !s.Waits() || s.Next.State == admin.NextNone || s.Next.State == admin.NextBlocked {
		return s, false
	}
	if members.byID.ignore(s.GroupLag) { // the assignment is at fault, and not the record
		return s, false
	}
	// The members must stop before the record can be skipped, and the finding has to outlast that.
	stopped := len(g.Members) == 0 && j.s.At.Sub(g.History.Since) < admin.RebalancesKept
	limit := max(admin.StuckAfter, 2*s.topic.longest)
	held := s.Trend.Held.Round(time.Second) // a reading that comes a little early must not wait for the next one
	s.observed = held >= limit
	if s.continues(was) && was.Urgent && held >= admin.StuckAfter && (stopped || read(g, s.GroupLag)) { // only a commit ends it
		s.observed = true
		s.urgent = true
		return s, true
	}
	switch {
	case !read(g, s.GroupLag), members.busy[s.Member], s.Committed < 0 && admin.IsThrowawayGroup(g.ID):
		return s, false
	case !s.observed && !j.seemsToStandStill(g, &s, limit):
		return s, false
	case s.Committed >= 0 && s.Lag <= 2 && !g.History.CaughtUp:
		j.doubt("stuck: %s, which is one record behind; it may commit the last offset instead of the next one", g.ID)
		return s, false
	case s.unread() < s.topic.unit:
		j.doubt("stuck: %s in a quiet partition; it seems to commit after a number of records", g.ID)
		return s, false
	}
	// Without a look at the log, a few offsets may be transaction markers.
	return s, s.Next.State == admin.NextFound || s.unread() > 2 && (s.Next.State != admin.NextUnknown || held >= silentMember)
}

// seemsToStandStill reports whether the next record is old, although the history is too short to show a standstill.
func (j *judge) seemsToStandStill(g *admin.Group, s *standstill, limit time.Duration) bool {
	if s.Rhythm.Commits > 0 && s.Rhythm.Slack <= admin.SteadyWithin {
		return false
	}
	waited := s.Waited()
	watched := s.Trend.Held
	if s.Committed < 0 {
		watched = g.At.Sub(g.History.Since)
		// Records that arrive show a standstill by themselves, unless the member begins at the latest offset.
		decided := s.unread() > 0 && watched > 2*limit
		if decided || s.Backlog.Oldest.IsZero() || g.At.Sub(s.Backlog.WrittenAt) > admin.RewindKept {
			return false
		}
		waited = max(waited, g.At.Sub(s.Backlog.Oldest))
	}
	if waited < limit && (s.Delay() >= 0 || s.Committed < 0 || s.Lag <= 1) {
		return false
	}
	if waited < limit || watched < admin.CommitsWithin || s.Member == "" || hasJustJoined(g, "", limit) {
		j.doubt("stuck: %s, with old unread records; that takes 40s of observation", g.ID)
		return false
	}
	return true
}

// knowsRhythm reports whether the partition has had enough commits to show that this wait is unusual.
func (s *standstill) knowsRhythm() bool {
	known := s.Trend.Span >= admin.RhythmAfter && s.Rhythm.Commits >= admin.EnoughCommits
	return known && s.Trend.Held >= 2*(s.topic.longest+s.Rhythm.Slack)
}

// contradictsHabits reports whether no healthy way to commit explains the standstill.
func (s *standstill) contradictsHabits(g *admin.Group) bool {
	beyondSize := s.unread() > 2*s.topic.step
	beyondHold := s.Delay() < 0 || s.Delay() >= s.topic.usual+admin.TrendOver // as for a retry topic
	// Without a look at the log, only new records rule out an aborted transaction at its end.
	real := s.Next.State == admin.NextFound || g.At.Sub(s.Backlog.WrittenAt) < admin.TrendOver
	return s.observed && beyondSize && beyondHold && real && (s.topic.keepsUp > 0 || s.knowsRhythm())
}

// sessionOf returns for how long a member may be absent without losing its partitions, or 0 if it is at work.
func sessionOf(g *admin.Group, id string, members activity) time.Duration {
	if members.keepsUp[id] {
		return 0
	}
	static := slices.ContainsFunc(g.Members, func(m admin.Member) bool { return m.ID == id && m.InstanceID != "" })
	allSilent := len(g.Members) > 1 && len(members.keepsUp)+len(members.busy) == 0 // a restart takes one after the other
	if static && !allSilent {
		return silentStaticMember
	}
	return silentMember
}

// isOneRecord reports whether the evidence singles out the next record of the first partition. If a member stands still
// in several partitions, a failure of its database looks the same, and a skip would destroy a good record.
func isOneRecord(all []standstill, members activity, was *admin.Finding) bool {
	first := &all[0]
	if !first.urgent || first.Committed < 0 || first.Next.State != admin.NextFound {
		return false
	}
	if first.topic.keepsUp > 0 {
		return len(all) == 1 || members.keepsUp[first.Member]
	}
	alone := !slices.ContainsFunc(all[1:], func(s standstill) bool { return s.observed })
	return alone && first.continues(was) && was.Remedy == admin.RemedySkip
}

func describeStandstill(g *admin.Group, all []standstill) *admin.Finding {
	first := &all[0]
	f := &admin.Finding{
		Kind: admin.Stuck, Subject: g.ID, Since: g.At.Add(-first.duration()), Urgent: first.urgent,
		Record: &admin.Position{TopicPartition: first.At(), Offset: max(first.Committed, first.Next.Offset)},
		Advice: "Look at the members' logs, and at the systems that they write to, such as a database.",
	}
	f.Summary = fmt.Sprintf("%s at %d", first.At(), f.Record.Offset)
	if first.Committed < 0 {
		f.Summary = fmt.Sprintf("%s before its first commit", first.At())
	}
	if member := readerOf(g, first.GroupLag); member != "" {
		f.Summary += ", on " + member
	}
	if len(all) > 1 {
		f.Summary += ", and " + human.Plural(len(all)-1, "more partition")
	}
	reason, otherwise := explainStandstill(first)
	if otherwise != "" {
		f.Summary += "; harmless if it " + otherwise
	}
	if len(all) == 1 {
		f.Advice = "Look at the member's log, and at the next record: the member may be unable to process it."
	}
	f.Evidence = append(f.Evidence, reason)
	for i := range all {
		f.Evidence = append(f.Evidence, all[i].describe())
	}
	return f
}

// explainStandstill returns the main evidence, and for a risk what a healthy consumer may be doing instead.
func explainStandstill(s *standstill) (reason, otherwise string) {
	keepsUp := "The group keeps up in " + human.Plural(s.topic.keepsUp, "other partition") + "."
	switch {
	case s.urgent && s.topic.keepsUp > 0:
		return keepsUp, ""
	case s.urgent:
		return "Until then, records waited at most " + human.Age(max(s.Trend.Longest, time.Second)) + " for a commit.", ""
	case s.mayDrop:
		return "It commits in other partitions. A sink connector that drops records, such as tombstones, looks the same.", "drops records"
	case s.Committed < 0:
		return "A member that begins at the latest offset, or keeps its offsets elsewhere, looks the same.", "does not use commits"
	case s.topic.keepsUp > 0 && s.unread() <= 2*s.topic.step:
		return keepsUp + " A consumer that commits after a number of records looks the same.", "commits by size"
	case s.topic.keepsUp > 0 && s.observed, s.knowsRhythm():
		return "The standstill is still short. A member that restarts, or holds records on purpose, looks the same.", "pauses"
	}
	return "Its rhythm is not known yet. A consumer that commits rarely, or holds records, looks the same.", "commits rarely"
}

func (s *standstill) describe() string {
	switch {
	case s.Committed < 0 && s.observed:
		return fmt.Sprintf("%s: no commit for at least %s, in which %s arrived", s.At(), human.Age(s.Trend.Held), records(s.unread()))
	case s.Committed < 0:
		return fmt.Sprintf("%s: no commit, although its records reach offset %d", s.At(), s.End)
	}
	line := fmt.Sprintf("%s: committed %d for at least %s, %s unread", s.At(), s.Committed, human.Age(s.Trend.Held), records(s.Lag))
	if s.Delay() > s.Trend.Held+admin.TrendOver {
		line += ", the oldest for " + human.Age(s.Delay())
	}
	return line
}
