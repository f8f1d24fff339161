package timelines

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/admin/operate"
)

// nothing is the label of an expectation that a call shows no line.
const nothing = "nothing"

// expectation is a line with "want" or "may", for one way.
type expectation struct {
	source         string
	isRequired     bool
	way            string
	at, until      time.Duration
	label, subject string
	texts          []string
}

// destructive matches the commands that destroy records, offsets or transactions.
var destructive = regexp.MustCompile(`group (skip|reset|delete)|transaction (abort|terminate)|topic (truncate|delete)|--unclean`)

func labelOf(f *admin.Finding) string {
	if f.Urgent {
		return strings.ToUpper(string(f.Kind))
	}
	return string(f.Kind)
}

func commandOf(f *admin.Finding) string {
	if remedy := operate.RemedyFor(f); remedy != nil {
		return remedy.Line().String()
	}
	return ""
}

func describe(f *admin.Finding) string {
	head := labelOf(f) + " " + f.Subject + ": " + f.Summary
	return strings.TrimSpace(strings.Join(slices.Concat([]string{head}, f.Evidence, []string{f.Advice, commandOf(f)}), "\n  "))
}

func (e expectation) isMetBy(j *admin.Judgement) bool {
	lines := listing.Lines(j)
	if e.label == nothing {
		return len(lines) == 0 && e.matches(strings.Join(j.Unjudged, "\n"), false)
	}
	return slices.ContainsFunc(lines, func(f *admin.Finding) bool {
		return labelOf(f) == e.label && f.Subject == e.subject && e.matches(describe(f), f == lines[0])
	})
}

func (e expectation) matches(shown string, isOnTop bool) bool {
	return !slices.ContainsFunc(e.texts, func(text string) bool {
		if text == "on-top" {
			return !isOnTop
		}
		text, isForbidden := strings.CutPrefix(text, "!")
		return strings.Contains(shown, strings.Trim(text, `"`)) == isForbidden
	})
}

func (e expectation) tolerates(f *admin.Finding, at time.Duration) bool {
	from := e.at
	if e.isRequired {
		from = min(from, 0)
	}
	isSame := f.Subject == e.subject && (labelOf(f) == e.label || labelOf(f) == strings.ToLower(e.label))
	command := destructive.FindString(commandOf(f))
	namesCommand := func(text string) bool { return text[0] != '!' && strings.Contains(text, command) }
	isHarmless := command == "" || slices.ContainsFunc(e.texts, namesCommand)
	return from <= at && at <= e.until && isSame && isHarmless
}

// findUnexpected returns the lines that no expectation tolerates.
func findUnexpected(expected []expectation, s *admin.Snapshot, at time.Duration) (mistakes []string) {
	hasUrgent := false
	for _, f := range listing.Lines(&s.Judgement) {
		hasUrgent = hasUrgent || f.Urgent
		if !slices.ContainsFunc(expected, func(e expectation) bool { return e.tolerates(f, at) }) {
			mistakes = append(mistakes, "unexpected: "+titleOf(f))
		}
	}
	if checked := health.Check(s); checked.Level == health.Broken && !hasUrgent {
		mistakes = append(mistakes, "broken without an urgent line: "+checked.Why)
	}
	return mistakes
}

// findMistakes returns what is wrong with a call. previous is the time of the call before it.
func findMistakes(expected []expectation, s *admin.Snapshot, previous, at time.Duration) []string {
	mistakes := append(findUnexpected(expected, s, at), findContradictions(s)...)
	for _, e := range expected {
		isDue := e.isRequired && previous < e.at && e.at <= at
		if isDue && !e.isMetBy(&s.Judgement) {
			mistakes = append(mistakes, "not met: "+e.source)
		}
	}
	return mistakes
}

// titleOf returns the parts of a line that do not change with time.
func titleOf(f *admin.Finding) string {
	return strings.TrimSpace(labelOf(f) + " " + f.Subject + " " + destructive.FindString(commandOf(f)))
}
