package timelines

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/admin/predict"
	"kdrill/admin/verdict"
)

// findContradictions returns where the findings, the reader states and the trends of a snapshot disagree.
func findContradictions(s *admin.Snapshot) (mistakes []string) {
	for i := range s.Groups {
		g := &s.Groups[i]
		for _, contradiction := range slices.Concat(compareFindings(s, g), compareTrends(g)) {
			mistakes = append(mistakes, "contradiction in "+g.ID+": "+contradiction)
		}
	}
	return mistakes
}

func compareFindings(s *admin.Snapshot, g *admin.Group) (contradictions []string) {
	isNamed := len(listing.ConcerningEachGroup(&s.Judgement)[g.ID]) > 0
	for i := range s.Judgement.Findings {
		f := &s.Judgement.Findings[i]
		isAboutWait := f.Kind == admin.Stuck || f.Kind == admin.Unconsumed
		if !isAboutWait || f.Subject != g.ID || f.Record == nil || !f.OutdatedAt.IsZero() {
			continue
		}

		for _, p := range g.Of(f.Record.Topic) {
			state := g.ReaderStateOf(&p)
			// A risk may be about a group that is abandoned, or that was not watched yet.
			isRisk := !f.Urgent && (state == admin.ReaderInactive || state == admin.ReaderUnknown) && g.OverdueOf(&p).IsOverdue()
			if p.Partition == f.Record.Partition && state.Activity() != admin.GroupInTrouble && !isRisk {
				contradictions = append(contradictions, fmt.Sprintf("it is %s in a partition whose reader is %s", f.Kind, state))
			}
		}
	}

	isExplained := isNamed || verdict.RestingSinkOf(s, g.ID) != nil // the screens show "sink paused" instead of a finding
	if g.Activity() == admin.GroupInTrouble && !isExplained {
		contradictions = append(contradictions, fmt.Sprintf("its reader is %s without a finding", g.ReaderState()))
	}
	return contradictions
}

func compareTrends(g *admin.Group) (contradictions []string) {
	compare := func(o predict.Outlook, state admin.ReaderState) {
		word, isWorse := o.Word()
		isInTrouble := state.Activity() == admin.GroupInTrouble
		missesCommit := isWorse && slices.Contains([]string{"no commit", "no first commit", "overdue"}, word)
		if (isInTrouble && !isWorse) || (missesCommit && !isInTrouble) {
			contradictions = append(contradictions, fmt.Sprintf("the trend is %q, and the reader %s", word, state))
		}
	}

	compare(predict.OutlookOfGroup(g), g.ReaderState())
	for i := range g.Partitions {
		p := &g.Partitions[i]
		compare(predict.OutlookOfPartition(g, p), g.ReaderStateOf(p))
	}
	return contradictions
}
