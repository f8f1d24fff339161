package rules

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// Detect applies all rules to a snapshot.
func Detect(s *admin.Snapshot) *Report {
	out := &Report{}
	for _, line := range s.Bugs {
		out.noteBug(line)
	}
	if s.Problem != "" || s.TopicsAt.IsZero() {
		noBroker.cluster(out, s)
		out.note("everything: no broker answers")
		out.cannotCheck(func(*admin.Finding) bool { return true })
		return out
	}
	out.stopped = health.Stopped(s)
	written := writtenTopics(s)
	for _, r := range All {
		if err := background.Contain("a rule for findings", func() { r.apply(out, s, written) }); err != nil {
			out.noteBug(err.Error())
			out.cannotCheck(func(f *admin.Finding) bool { return f.Kind == r.Kind })
		}
	}
	detectInGroups(out, s)
	noteUnknownConnectors(out, s)
	for _, gap := range s.Survey.Gaps {
		out.doubtBecause(gap.Kind, gap.Subject, gap.Reason)
	}
	out.note(s.FailedReads...)
	out.note(s.WhyUnread(admin.UnreadZnodes)...)
	if s.ConfigsRefused != "" {
		out.note("changes of configs: " + s.ConfigsRefused)
	}
	return out
}

// DetectInGroup applies the rules for groups to one.
func DetectInGroup(s *admin.Snapshot, g *admin.Group) *Report {
	out := &Report{}
	applyToGroup(out, s, g)
	return out
}

// apply calls a rule for each of its subjects, except for groups.
func (r *Rule) apply(out *Report, s *admin.Snapshot, written []*admin.Topic) {
	if r.needsSurvey && s.Survey.At.IsZero() {
		out.cannotCheck(func(f *admin.Finding) bool { return f.Kind == r.Kind })
	}
	switch {
	case r.cluster != nil:
		r.cluster(out, s)
	case r.broker != nil:
		for i := range s.Brokers {
			r.broker(out, s, &s.Brokers[i])
		}
	case r.topic != nil:
		for _, t := range s.Topics {
			r.topic(out, s, t)
		}
	case r.writes != nil:
		for i, t := range written {
			if t != nil {
				r.writes(out, s, t, &s.Survey.Writes[i])
			}
		}
	}
}

// writtenTopics returns the topic of each entry of the survey, or nil if it was deleted since.
func writtenTopics(s *admin.Snapshot) []*admin.Topic {
	all := make([]*admin.Topic, len(s.Survey.Writes))
	for i := range all {
		w := &s.Survey.Writes[i]
		if t, exists := s.Topic(w.Topic); exists && t.ID == w.ID {
			all[i] = t
		}
	}
	return all
}

func detectInGroups(out *Report, s *admin.Snapshot) {
	reasons := s.WhyUnread("groups")
	out.note(reasons...)
	if slices.Contains(s.Hidden, admin.HiddenGroups) {
		out.note("topics and groups that you are not allowed to describe")
	}
	if s.GroupsAt.IsZero() && len(reasons) == 0 {
		out.note("groups: they were not read yet")
	}
	if s.PastsSkipped > 0 {
		out.note("the past of " + human.More(s.PastsSkipped, "group") + " with old unread records: the next reading continues")
	}
	hasSilentBroker := slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.Registered && !b.Answers() })
	mayLackGroups := s.GroupsAt.IsZero() || len(reasons) > 0 || hasSilentBroker
	for i := range s.Groups {
		applyToGroup(out, s, &s.Groups[i])
	}
	out.cannotCheck(func(f *admin.Finding) bool {
		g, isListed := s.Group(f.Subject)
		return f.Kind.OfGroup() && (isListed && hasUnknownLag(s, g) || !isListed && mayLackGroups && f.Kind != admin.Rewound)
	})
}

func applyToGroup(out *Report, s *admin.Snapshot, g *admin.Group) {
	if err := background.Contain("a rule for groups", func() { checkGroup(out, s, g) }); err != nil {
		out.noteBug(err.Error())
		out.doubt("%s: a rule has failed", g.ID)
		out.cannotCheck(func(f *admin.Finding) bool { return f.Kind.OfGroup() && f.Subject == g.ID })
	}
}

func checkGroup(out *Report, s *admin.Snapshot, g *admin.Group) {
	if hasUnknownLag(s, g) {
		out.doubt("%s: the lag is unknown", g.ID)
		return
	}
	if len(g.Members) == 0 && admin.IsThrowawayGroup(g.ID) && !g.HasReaders() {
		return
	}
	if slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Next.State == admin.NextForbidden }) {
		out.doubt("the age of the older unread records of %s: reading records for findings is turned off", g.ID)
	}
	noteUnknownPast(out, g)
	g = withoutOwnState(g)
	isResting := noteRestingSink(out, s, g)
	for _, r := range All {
		isExplained := isResting && slices.Contains(explainedByRest, r.Kind)
		if r.group != nil && !isExplained {
			r.group(out, s, g)
		}
	}
}

// outdated is the age at which the reading of a group no longer supports a conclusion.
const outdated = 30 * time.Second

func hasUnknownLag(s *admin.Snapshot, g *admin.Group) bool {
	return g.Error != "" || s.At.Sub(g.At) > outdated+s.GroupsEvery || slices.ContainsFunc(g.Partitions, lagUnknown)
}

// lagUnknown reports whether a lag is missing. A commit just beyond the end has the lag -1, too.
func lagUnknown(p admin.GroupLag) bool {
	return p.Committed >= 0 && !p.Gone && p.Lag == -1 && (p.End < 0 || p.Committed != p.End+1)
}
