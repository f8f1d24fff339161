// Package findings draws conclusions from a snapshot: which groups lose records or are stuck, which topics would not
// survive a broker, and so on.
//
// [Judge] is a pure function. The history that it needs is part of the snapshot, where an observer has summarised it. So
// the console, the timeline, a recording and "kdrill status" agree.
//
// A false alarm costs more than a late one. Each rule therefore names the healthy behaviour that it must tolerate, and
// missing evidence goes to [admin.Judgement.Unjudged] instead of a finding.
package findings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits of a judgement.
const (
	mostOfKind   = 100 // findings
	mostEvidence = 12  // lines of a list
)

// Judge returns the findings of a snapshot. before is the previous judgement, or zero. It supplies the beginning of each
// finding, and keeps those whose evidence cannot be read at the moment.
func Judge(s *admin.Snapshot, before admin.Judgement) admin.Judgement {
	j := &judge{s: s, before: &before, doubts: map[string][]string{}}
	if s.Problem != "" || s.TopicsAt.IsZero() {
		return admin.Judgement{At: s.At, Findings: withSafeAdvice(s, before.Findings), Unjudged: []string{"everything: no broker answers"}}
	}
	j.findUnavailable()
	j.groups()
	j.hanging()
	j.hot()
	j.findTruncations()
	j.findSickBrokers()
	j.findFullDisks()
	j.judgePlacement()
	j.surveyed()
	j.foldEffects()
	j.found = withSafeAdvice(s, j.found)
	j.unjudged = append(j.unjudged, s.WhyUnread(admin.UnreadZnodes)...)
	if s.ConfigsRefused != "" {
		j.unjudged = append(j.unjudged, "changes of configs: "+s.ConfigsRefused)
	}
	return j.result()
}

// Unjudged returns what cannot be judged about one group.
func Unjudged(s *admin.Snapshot, g *admin.Group) []string {
	j := &judge{s: s, before: &s.Judgement, doubts: map[string][]string{}}
	j.group(g)
	return j.result().Unjudged
}

// judge collects the conclusions about one snapshot.
type judge struct {
	s        *admin.Snapshot
	before   *admin.Judgement
	found    []admin.Finding
	causes   []cause // of some of these findings
	unjudged []string
	doubts   map[string][]string // subjects by sentence, which has a %s for them
}

// add adds a finding. One that continues keeps its beginning.
func (j *judge) add(f admin.Finding) {
	if was := j.before.Find(f.Kind, f.Subject); was != nil {
		f.Since = was.Since
	} else if f.Since.IsZero() {
		f.Since = j.s.At
	}
	f.Evidence = slices.Insert(f.Evidence, min(len(f.Evidence), 1), j.describeChanges(&f)...)
	if more := len(f.Evidence) - mostEvidence; more > 1 {
		f.Evidence = append(f.Evidence[:mostEvidence], fmt.Sprintf("and %s more", human.Count(int64(more))))
	}
	j.found = append(j.found, f)
}

// keep takes over earlier findings.
func (j *judge) keep(which func(*admin.Finding) bool) {
	for i := range j.before.Findings {
		if f := &j.before.Findings[i]; which(f) {
			j.found = append(j.found, *f)
		}
	}
}

// doubt notes that a subject cannot be judged. Subjects with the same sentence share a line.
func (j *judge) doubt(sentence, subject string) {
	if all := j.doubts[sentence]; len(all) == 0 || all[len(all)-1] != subject {
		j.doubts[sentence] = append(all, subject)
	}
}

// observed returns the length of the history.
func (j *judge) observed() time.Duration {
	if j.s.Observed.IsZero() {
		return 0
	}
	return j.s.At.Sub(j.s.Observed)
}

func (j *judge) result() admin.Judgement {
	slices.SortStableFunc(j.found, func(a, b admin.Finding) int {
		if a.Urgent != b.Urgent {
			if a.Urgent {
				return -1
			}
			return 1
		}
		return cmp.Or(slices.Index(admin.FindingKinds, a.Kind)-slices.Index(admin.FindingKinds, b.Kind), cmp.Compare(a.Subject, b.Subject))
	})
	counts := map[admin.FindingKind]int{}
	found := slices.DeleteFunc(j.found, func(f admin.Finding) bool {
		counts[f.Kind]++
		if counts[f.Kind] > mostOfKind {
			j.doubt(fmt.Sprintf("%s: only the first %d findings are listed, not %%s", f.Kind, mostOfKind), f.Subject)
		}
		return counts[f.Kind] > mostOfKind
	})
	var shared []admin.SharedDoubt
	for _, sentence := range slices.Sorted(maps.Keys(j.doubts)) {
		line := fmt.Sprintf(sentence, some(j.doubts[sentence]))
		shared = append(shared, admin.SharedDoubt{Line: line, Sentence: sentence, Subjects: j.doubts[sentence]})
		j.unjudged = append(j.unjudged, line)
	}
	slices.Sort(j.unjudged)
	return admin.Judgement{At: j.s.At, Findings: found, Unjudged: j.unjudged, Shared: shared}
}

// some joins the first names, and counts the others.
func some(names []string) string {
	const most = 3
	if len(names) > most+1 {
		return strings.Join(names[:most], ", ") + " and " + human.Count(int64(len(names)-most)) + " more"
	}
	return human.And(names)
}

func records(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return human.Count(n) + " records"
}
