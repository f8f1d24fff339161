package listing

import (
	"slices"
	"time"

	"kdrill/admin"
)

// ConcernedGroups returns a function that lists the groups that a finding concerns, each once: its subject, the groups that it names,
// and those whose findings it causes.
func ConcernedGroups(j *admin.Judgement) func(*admin.Finding) []string {
	affected := map[string][]string{} // by the key of the cause
	for i := range j.Findings {
		if effect := &j.Findings[i]; effect.CausedBy != "" && effect.Kind.OfGroup() {
			affected[effect.CausedBy] = append(affected[effect.CausedBy], effect.Subject)
		}
	}
	return func(f *admin.Finding) []string {
		groups := slices.Clone(f.Groups)
		if f.Kind.OfGroup() {
			groups = append(groups, f.Subject)
		} else if len(affected) > 0 && f.Kind.IsIncident() {
			groups = append(groups, affected[f.Key()]...)
		}
		slices.Sort(groups)
		return slices.Compact(groups)
	}
}

// ConcerningEachGroup returns the findings that concern each group, in their order.
func ConcerningEachGroup(j *admin.Judgement) map[string][]*admin.Finding {
	all, concerned := map[string][]*admin.Finding{}, ConcernedGroups(j)
	for i := range j.Findings {
		for _, id := range concerned(&j.Findings[i]) {
			all[id] = append(all[id], &j.Findings[i])
		}
	}
	return all
}

// For how long a judgement describes a group. A group that has not moved from the record of its finding is still stuck later.
const (
	verdictLasts    = 2 * time.Minute
	standstillLasts = 15 * time.Minute
)

// GroupVerdicts returns a function that finds the verdict on a group in an earlier or the same reading, which may be nil. The verdict is
// the kind of the group's worst finding, [Unchecked] if the records of its members wait and nothing has judged them lately, or "".
func GroupVerdicts(judged *admin.Snapshot, now time.Time) func(*admin.Group) admin.FindingKind {
	if judged == nil {
		judged = &admin.Snapshot{}
	}
	j := &judged.Judgement
	age := now.Sub(j.At)
	byGroup, isUndecided := findingsByGroup(judged), map[string]bool{}
	for _, f := range j.Undecided {
		isUndecided[f.Subject] = isUndecided[f.Subject] || f.Kind.OfGroup()
	}
	return func(g *admin.Group) admin.FindingKind {
		for _, f := range byGroup[g.ID] {
			if stillHolds(f, g, age) {
				return f.Kind
			}
		}
		was, wasRead := judged.Group(g.ID)
		isJudged := wasRead && was.Error == "" && age <= verdictLasts && !isUndecided[g.ID] && !mayBeStuckSince(was, g, age)
		waits := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Lag != 0 && p.End != 0 && g.IsOwned(&p) })
		if waits && !isJudged && g.ReaderState() == admin.ReaderAssigned {
			return Unchecked
		}
		return ""
	}
}

// findingsByGroup returns the findings of each group, and the hanging transactions for which it waits, the worst first.
func findingsByGroup(s *admin.Snapshot) map[string][]*admin.Finding {
	all := map[string][]*admin.Finding{}
	for i := range s.Judgement.Findings {
		f := &s.Judgement.Findings[i]
		if f.Kind.OfGroup() {
			all[f.Subject] = append(all[f.Subject], f)
		}
		for j := 0; f.Kind == admin.Hanging && f.Record != nil && j < len(s.Groups); j++ {
			if g := &s.Groups[j]; g.WaitsAt(*f.Record) {
				all[g.ID] = append(all[g.ID], f)
			}
		}
	}
	return all
}

// mayBeStuckSince reports whether a commit has not moved since an earlier reading, and may be overdue by now.
func mayBeStuckSince(was, g *admin.Group, age time.Duration) bool {
	return age > 0 && slices.ContainsFunc(was.Partitions, func(old admin.GroupLag) bool {
		isLate := max(old.Waited(), old.Trend.Held)+age+time.Second >= admin.CommitDeadline(old.Trend.Longest) // the rules round
		return isLate && slices.ContainsFunc(g.Of(old.Topic), func(p admin.GroupLag) bool {
			return p.Partition == old.Partition && p.Committed == old.Committed && p.Lag > 0
		})
	})
}

func stillHolds(f *admin.Finding, g *admin.Group, age time.Duration) bool {
	if f.Record == nil || f.Kind != admin.Stuck && f.Kind != admin.Hanging {
		return age <= verdictLasts
	}
	hasNotMoved := slices.ContainsFunc(g.Of(f.Record.Topic), func(p admin.GroupLag) bool {
		return p.Partition == f.Record.Partition && p.Committed <= f.Record.Offset && g.IsOwned(&p)
	})
	return hasNotMoved && age <= standstillLasts
}
