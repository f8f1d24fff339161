// Package findings draws conclusions from a snapshot. A finding needs attention, as a stuck group does, and has its evidence and
// the operation that helps. Every finding takes the same steps:
//
//  1. Package rules detects signals in the snapshot.
//  2. The tracker continues the findings of the judgement before: their beginnings and their urgency.
//  3. One table relates effects to their causes, and deletes nothing.
//  4. They are ranked.
//
// Each reader then applies its [listing.Mutes], and only then [listing.Fold]. [Judge] is a pure function, and the history that it needs is
// part of the snapshot. So the console, the timeline, a recording and "kdrill status" agree.
package findings

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
	"kdrill/internal/background"
)

// Judge returns the findings of a snapshot. before is the previous judgement, of any age, or zero.
func Judge(s *admin.Snapshot, before admin.Judgement) (j admin.Judgement) {
	err := background.Contain("the findings", func() { j = judge(s, before) })
	if err == nil {
		return j
	}
	lines := []string{err.Error()}
	j = admin.Judgement{At: s.At, Findings: slices.Clone(before.Findings), Unchecked: before.Unchecked, Unjudged: lines, Bugs: lines}
	for i := range j.Findings { // nothing shows that they have ended
		j.Findings[i].OutdatedAt = cmp.Or(j.Findings[i].OutdatedAt, s.At)
	}
	return j
}

func judge(s *admin.Snapshot, before admin.Judgement) admin.Judgement {
	report := rules.Detect(s)
	signals, unchecked := track(s, report, &before)
	relate(s, signals, before.At)
	j := admin.Judgement{At: s.At, Unchecked: unchecked, Undecided: report.Undecided, Bugs: report.Bugs}
	j.Findings = slices.Grow(j.Findings, len(signals))
	readers := sync.OnceValue(s.TopicLags)
	isOutage := s.Failover().IsOutage()
	cut := slices.IndexFunc(s.Brokers, func(b admin.Broker) bool { return s.IsCutFromController(b.ID) })
	for _, signal := range signals {
		f := withExcuse(signal)
		if !f.Kind.OfGroup() && f.Groups == nil {
			f.Groups = signal.Reach.Groups
		}
		f.Harm = harmOf(s, &f, readers)
		if isOutage {
			withholdUnsafeAdvice(s, &f)
		} else if cut >= 0 && (f.Kind == admin.Slow || slices.Contains(remediesThatNeedFailover, f.Remedy)) {
			f.Advice = admin.NodeName(s.Brokers[cut].ID) + " is cut off from the controller, and would not hear of an election. " +
				"First end that fault with kdrill heal."
			f.Remedy = ""
		} else if f.Kind == admin.Skewed && !f.OutdatedAt.IsZero() { // an election or a move would fail on the missing replicas
			f.Advice, f.Remedy = "This can be checked again when the cluster is healthy.", ""
		}
		j.Findings = append(j.Findings, f)
	}
	holdAfterReturn(s, j.Findings, &before)
	rank(j.Findings, s.At)
	j.Unjudged, j.Shared = report.Unjudged()
	j.NeededHistory = report.NeededHistory
	return j
}

// Unjudged returns what cannot be judged about one group. For neededHistory, see [admin.Judgement.NeededHistory].
func Unjudged(s *admin.Snapshot, g *admin.Group) (lines []string, neededHistory time.Duration) {
	report := rules.DetectInGroup(s, g)
	lines, _ = report.Unjudged()
	return lines, report.NeededHistory
}

// withExcuse returns the finding of a signal. A risk names the healthy behaviour that looks the same.
func withExcuse(signal *rules.Signal) admin.Finding {
	f := signal.Finding
	if !f.Urgent && signal.Excuse != "" {
		f.Summary += "; " + signal.Excuse
		f.IsExcused = true
	}
	if !f.Urgent && signal.Gap != "" {
		f.Summary += "; " + signal.Gap
	}
	if !f.Urgent && signal.Caveat != "" {
		f.Evidence = append([]string{signal.Caveat}, f.Evidence...)
	}
	return f
}

// The findings whose advice stops a broker or needs a controller.
var (
	kindsThatNeedFailover    = kinds{admin.Down, admin.Slow, admin.Flapping, admin.Uncompacted, admin.Damaged, admin.Uncreatable}
	remediesThatNeedFailover = []admin.Remedy{admin.RemedyElect, admin.RemedyElectAway, admin.RemedyElectUnclean, admin.RemedyBalance}
)

// withholdUnsafeAdvice replaces advice that would fail during an outage of the metadata, or make it worse.
func withholdUnsafeAdvice(s *admin.Snapshot, f *admin.Finding) {
	if slices.Contains(kindsThatNeedFailover, f.Kind) || slices.Contains(remediesThatNeedFailover, f.Remedy) {
		f.Advice = "Check " + s.MetadataStore() + " first. " + s.RestartWarning()
		f.Remedy = ""
	}
	if f.Kind == admin.Down && s.HasMissingNodes() { // healing begins with the quorum
		f.Advice = rules.AdviseHeal(s)
	}
}
