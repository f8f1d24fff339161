package diff

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/admin/phrases"
)

// diffFindings adds the beginning and the end of findings.
func diffFindings(prev, next *admin.Judgement, add func(admin.Event)) {
	if prev.At.IsZero() || !next.At.After(prev.At) {
		return
	}
	before, wasRecorded := recordedFindings(prev)
	after, isRecorded := recordedFindings(next)
	for _, f := range after {
		if isRecorded[f.Key()] && !wasRecorded[f.Key()] {
			note := phrases.DatedSummary(f)
			if f.Kind == admin.Down { // its summary reads like an event, but the row comes half a minute later
				note = "for " + phrases.Lasted(f.Beginning(), next.At) + " now; " + note
			}
			add(admin.Event{Subject: f.Subject, Detail: admin.Found{Kind: f.Kind, Text: note}})
		}
	}
	for _, f := range before {
		if _, continues := isRecorded[f.Key()]; wasRecorded[f.Key()] && !continues && !hasReplaced(next, f, prev) {
			add(admin.Event{
				Subject: f.Subject,
				Detail:  admin.Found{Kind: f.Kind, HasEnded: true, Text: "after " + phrases.Lasted(f.Beginning(), next.At)},
			})
		}
	}
}

// hasReplaced reports whether a new finding describes the standstill of a group in another way. That is no end of the trouble.
func hasReplaced(j *admin.Judgement, ended *admin.Finding, prev *admin.Judgement) bool {
	return ended.Kind.OfGroup() && slices.ContainsFunc(j.Findings, func(f admin.Finding) bool {
		return f.Subject == ended.Subject && f.Kind.OfGroup() && f.Stopped && prev.Find(f.Kind, f.Subject) == nil
	})
}

// recordedFindings returns the lines of a judgement, and for each key whether it has a line that is old enough for the timeline.
func recordedFindings(j *admin.Judgement) (lines []*admin.Finding, isRecorded map[string]bool) {
	isRecorded = map[string]bool{}
	for i := range j.Findings {
		isRecorded[j.Findings[i].Key()] = false
	}
	lines = listing.Lines(j)
	for _, f := range lines {
		isRecorded[f.Key()] = f.IsRecordedAt(j.At)
	}
	return lines, isRecorded
}
