package listing

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
)

// MostAlike is the number of risks with one [admin.Finding.Alias] that get a line each.
const MostAlike = 3

// mostFolded is the number of findings that the evidence of a shared line names.
const mostFolded = 5

// Fold returns the lines that show findings: an effect becomes evidence of its cause, and many risks with one alias share a line.
// It follows the mutes, so the effect of a muted cause has its own line. It changes none of the findings.
func Fold(unmuted []*admin.Finding) []*admin.Finding { return foldAlike(foldEffects(unmuted)) }

// Lines is [Fold] without mutes.
func Lines(j *admin.Judgement) []*admin.Finding {
	all := make([]*admin.Finding, len(j.Findings))
	for i := range all {
		all[i] = &j.Findings[i]
	}
	return Fold(all)
}

func foldEffects(all []*admin.Finding) []*admin.Finding {
	effects := map[string][]*admin.Finding{}
	for _, f := range all {
		if f.CausedBy != "" {
			effects[f.CausedBy] = append(effects[f.CausedBy], f)
		}
	}
	if len(effects) == 0 {
		return all
	}
	lines := slices.Clone(all)
	isShown := map[string]bool{}
	for i, f := range all {
		if results := effects[f.Key()]; len(results) > 0 {
			cause := *f
			cause.Evidence = slices.Concat(f.Evidence, listFindings("Effect on ", results, len(results)))
			lines[i] = &cause
			isShown[f.Key()] = true
		}
	}
	return slices.DeleteFunc(lines, func(f *admin.Finding) bool { return isShown[f.CausedBy] })
}

func foldAlike(all []*admin.Finding) []*admin.Finding {
	alike := map[string][]*admin.Finding{}
	for _, f := range all {
		if f.Alias != "" && !f.Urgent {
			alike[f.Alias] = append(alike[f.Alias], f)
		}
	}
	var lines []*admin.Finding
	for _, f := range all {
		switch others := alike[f.Alias]; {
		case f.Urgent || len(others) <= MostAlike:
			lines = append(lines, f)
		case f == others[0]:
			lines = append(lines, sharedLine(others))
		}
	}
	return lines
}

func sharedLine(all []*admin.Finding) *admin.Finding {
	first := all[0]
	kind, subject, _ := strings.Cut(first.Alias, ":")
	line := &admin.Finding{Kind: admin.FindingKind(kind), Subject: subject, Alias: first.Alias, Since: first.Since, Advice: first.Advice}
	count := human.Plural(countSubjects(all), string(first.Kind.Subject()))
	line.Summary = fmt.Sprintf("%s, such as %s: %s", count, first.Subject, first.Summary)
	line.Evidence = listFindings("", all, mostFolded)
	return line
}

// countSubjects counts the different subjects. Findings of one kind have one each.
func countSubjects(all []*admin.Finding) int {
	if !slices.ContainsFunc(all, func(f *admin.Finding) bool { return f.Kind != all[0].Kind }) {
		return len(all)
	}
	subjects := make(map[string]bool, len(all))
	for _, f := range all {
		subjects[f.Subject] = true
	}
	return len(subjects)
}

// IsShared reports whether a line of [Fold] stands for many findings.
func IsShared(f *admin.Finding) bool {
	return strings.HasSuffix(f.Alias, f.Subject) && f.Alias == f.Key()
}

func listFindings(prefix string, all []*admin.Finding, most int) (lines []string) {
	for i, f := range all {
		if more := len(all) - i; i == most && more > 1 {
			return append(lines, "and "+human.More(more, ""))
		}
		lines = append(lines, fmt.Sprintf("%s%s (%s): %s", prefix, f.Subject, f.Kind, f.Summary))
	}
	return lines
}
