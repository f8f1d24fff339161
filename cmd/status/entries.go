package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// entry has the findings about one subject, the worst first.
type entry struct {
	findings []Finding
	groups   int // that suffer from them
}

// entriesOf returns an entry for each subject with findings that are not muted, the worst first.
func entriesOf(all []Finding) (entries []entry) {
	type subject struct {
		sort admin.SubjectType
		name string
	}
	suffering := map[string][]string{} // by cause
	for _, f := range all {
		if f.CausedBy != "" && f.Kind.OfGroup() && !f.Muted {
			suffering[f.CausedBy] = append(suffering[f.CausedBy], f.Subject)
		}
	}
	places := map[subject]int{}
	for _, f := range foldFindings(all) {
		key := subject{f.Kind.Subject(), f.Subject}
		if _, isKnown := places[key]; !isKnown {
			places[key] = len(entries)
			entries = append(entries, entry{})
		}
		e := &entries[places[key]]
		e.findings = append(e.findings, f)
		if !f.Kind.OfGroup() {
			e.groups = max(e.groups, len(slices.Compact(slices.Sorted(slices.Values(suffering[f.Key()])))))
		}
	}
	return entries
}

func (e entry) worst() Finding { return e.findings[0] }

func (e entry) severity() string {
	if e.worst().Urgent {
		return "URGENT"
	}
	return "risk  "
}

// summary returns the text after the subject.
func (e entry) summary() string {
	worst := e.worst()
	text := string(worst.Kind) + ": " + phrases.DatedSummary(&worst.Finding)
	if e.groups > 1 {
		text += "; " + human.Plural(e.groups, "group") + " suffer"
	}
	return plain.Line(text)
}

// title returns the subject with its worst finding, and the beginning.
func (e entry) title(now time.Time) string {
	return plain.Line(e.worst().Subject) + "  " + e.summary() + e.worst().describeBeginning(now)
}

// callTakes is the age below which a beginning may only be the moment at which this call first saw the trouble.
const callTakes = 15 * time.Second

func (f Finding) describeBeginning(now time.Time) string {
	age := now.Sub(f.Since)
	switch began := f.Beginning(); {
	case age < callTakes && began.Kind == admin.Before && f.Kind == admin.Down: // it may have been down for hours
		return "  (" + phrases.Since(began, now.Local()) + ")"
	case age < callTakes && began.Kind != admin.Inferred:
		return ""
	case !began.IsExact(), f.Kind == admin.Down:
		return fmt.Sprintf("  (%s, for %s)", phrases.Since(began, now.Local()), phrases.Lasted(began, now))
	case age < callTakes:
		return ""
	}
	clock := "15:04"
	if age >= 12*time.Hour {
		clock = "2006-01-02 15:04"
	}
	return fmt.Sprintf("  (since %s, for %s)", f.Since.Local().Format(clock), human.Age(age))
}

// evidence returns the evidence of all findings, with the summaries of the further ones. Lines that they share appear once.
func (e entry) evidence(now time.Time) (lines []string) {
	for i, f := range e.findings {
		shown := slices.Clone(lines)
		if i > 0 {
			lines = append(lines, f.describeAsFurther(now))
		}
		for _, line := range f.Evidence {
			if line = plain.Line(line); !slices.Contains(shown, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func (f Finding) describeAsFurther(now time.Time) string {
	severity := "a risk"
	if f.Urgent {
		severity = "URGENT"
	}
	return plain.Line(fmt.Sprintf("Also %s, %s: %s", severity, f.Kind, phrases.DatedSummary(&f.Finding))) + f.describeBeginning(now)
}

// advice returns the lines with what helps, in a layout.
func (e entry) advice(l layout, indent string) (lines []string) {
	var given []string
	for _, f := range e.findings {
		if f.Advice != "" && !slices.Contains(given, f.Advice) {
			given = append(given, f.Advice)
			lines = append(lines, l.wrap(indent+"-> ", indent+"   ", plain.Line(f.Advice))...)
		}
		if f.Command != "" { // in one line, so that it can be copied
			lines = append(lines, indent+"   "+plain.Line(f.Command))
		}
	}
	return lines
}

// foldSimilar replaces three or more adjacent lines that differ only in their numbers and durations by the first one.
func foldSimilar(lines []string) (folded []string) {
	const minSimilar = 3
	pattern := func(line string) string {
		return strings.Join(strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune("0123456789,.hms", r) }), "")
	}
	for len(lines) > 0 {
		similar := 1
		for similar < len(lines) && pattern(lines[similar]) == pattern(lines[0]) {
			similar++
		}
		if similar < minSimilar {
			folded = append(folded, lines[:similar]...)
		} else {
			folded = append(folded, fmt.Sprintf("%s (and %d similar)", lines[0], similar-1))
		}
		lines = lines[similar:]
	}
	return folded
}
