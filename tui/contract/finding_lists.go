package contract

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/listing"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/shared/failover"
)

// FindingLists has the findings of a judgement after the user's mutes, the worst first. Screens share the lists, and must not change them.
type FindingLists struct {
	Shown, Muted []*admin.Finding
	Folded       []*admin.Finding // see [listing.Fold]
	// ByGroup and ByBroker have the shown findings by subject.
	ByGroup, ByBroker map[string][]*admin.Finding
}

// FindingCache keeps the last result of [Data.Findings]. Many frames share a judgement, which may have thousands of findings.
type FindingCache struct {
	hasHarmed bool
	all       []admin.Finding
	mutes     listing.Mutes
	lists     FindingLists
}

// Findings returns the findings of the snapshot.
func (d Data) Findings() FindingLists {
	if d.Snapshot == nil || len(d.Snapshot.Judgement.Findings) == 0 {
		return FindingLists{}
	}
	all := d.Snapshot.Judgement.Findings
	mutes := slices.Concat(d.Muted, d.SharedMutes)
	hasHarmed := d.hasUserHarmedBroker()
	cache := d.FindingCache
	if cache == nil {
		return listFindings(all, mutes, hasHarmed)
	}
	isSameJudgement := len(all) == len(cache.all) && &all[0] == &cache.all[0]
	if !isSameJudgement || !slices.Equal(mutes, cache.mutes) || hasHarmed != cache.hasHarmed {
		*cache = FindingCache{all: all, mutes: mutes, hasHarmed: hasHarmed, lists: listFindings(all, mutes, hasHarmed)}
	}
	return cache.lists
}

// hasUserHarmedBroker reports whether the user has caused a fault of a broker in the shown story.
func (d Data) hasUserHarmedBroker() bool {
	return slices.ContainsFunc(failure.TargetsOf(cmp.Or(d.Story, &failover.Story{}).Faults), func(t *failure.Target) bool {
		return t.Event.Broker() >= 0 && !impact.IsMarked(t) && t.Event.By != cluster.Itself
	})
}

// isExpected reports whether a risk is only about the leaders that the faults of the user have moved.
func isExpected(f *admin.Finding, hasHarmed bool) bool {
	return !f.Urgent && f.Kind == admin.Skewed && f.Remedy == admin.RemedyElect && hasHarmed
}

func listFindings(all []admin.Finding, mutes listing.Mutes, hasHarmed bool) FindingLists {
	l := FindingLists{
		Shown:    make([]*admin.Finding, 0, len(all)),
		ByGroup:  map[string][]*admin.Finding{},
		ByBroker: map[string][]*admin.Finding{},
	}
	for i := range all {
		f := &all[i]
		if isExpected(f, hasHarmed) {
			continue
		}
		if mutes.Match(f) != "" {
			l.Muted = append(l.Muted, f)
			continue
		}
		l.Shown = append(l.Shown, f)
		switch SubjectTypeOf(f) {
		case admin.OfGroup:
			l.ByGroup[f.Subject] = append(l.ByGroup[f.Subject], f)
		case admin.OfBroker:
			l.ByBroker[f.Subject] = append(l.ByBroker[f.Subject], f)
		}
	}
	l.Folded = listing.Fold(l.Shown)
	return l
}

// Worst returns the first finding of a list, or nil.
func Worst(findings []*admin.Finding) *admin.Finding {
	if len(findings) == 0 {
		return nil
	}
	return findings[0]
}

// SubjectTypeOf returns what a finding is about. A partition counts as its topic.
func SubjectTypeOf(f *admin.Finding) admin.SubjectType {
	switch {
	case listing.IsShared(f), f.Kind == admin.Expiring && f.Subject == admin.Login:
		return admin.OfCluster
	case f.Kind.Subject() == admin.OfPartition:
		return admin.OfTopic
	}
	return f.Kind.Subject()
}
