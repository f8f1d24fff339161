package findings

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"kdrill/admin"
)

// ageSteps separate recent trouble from older one. They are coarse, so that rows rarely change their places.
var ageSteps = []time.Duration{time.Hour, 6 * time.Hour, 24 * time.Hour}

// rank sorts findings: urgent ones first, then recent incidents, lasting conditions, those of unused topics, and abandoned groups.
func rank(all []admin.Finding, now time.Time) {
	slices.SortFunc(all, func(a, b admin.Finding) int {
		order := classOf(&a) - classOf(&b)
		if order == 0 && (a.Kind != b.Kind || a.Kind.IsIncident()) { // thousands of topics may share a condition
			byKind := slices.Index(admin.FindingKinds, a.Kind) - slices.Index(admin.FindingKinds, b.Kind)
			order = cmp.Or(ageStep(&a, now)-ageStep(&b, now), certaintyOf(&a)-certaintyOf(&b), byKind, b.Harm-a.Harm)
		}
		return cmp.Or(order, cmp.Compare(a.Subject, b.Subject))
	})
	for i := range all {
		if isNewOfBroker(&all[i], now) {
			promote(all[:i+1])
		}
	}
}

// The trouble of a broker is new for newFor. It passes findings that began at least muchOlder before it.
const (
	newFor    = 15 * time.Minute
	muchOlder = 5 * time.Minute
)

func isNewOfBroker(f *admin.Finding, now time.Time) bool {
	return slices.Contains(sickBroker, f.Kind) && f.CausedBy == "" && !f.IsExcused && now.Sub(f.Since) < newFor
}

// promote moves the last finding above the much older ones about groups and topics, even if these are urgent. They cannot be its effects,
// and the reader has probably seen them.
func promote(all []admin.Finding) {
	last := len(all) - 1
	f := all[last]
	at := last
	for at > 0 && isOlderOfApplication(&all[at-1], f.Since) {
		at--
	}
	copy(all[at+1:], all[at:last])
	all[at] = f
}

func isOlderOfApplication(f *admin.Finding, than time.Time) bool {
	subject := f.Kind.Subject()
	return subject != admin.OfBroker && subject != admin.OfCluster && than.Sub(f.Since) >= muchOlder
}

func classOf(f *admin.Finding) int {
	const urgent, effect, risk, unused, abandoned = 0, 1, 2, 3, 4
	switch {
	case f.Urgent && f.CausedBy == "":
		return urgent
	case f.Urgent:
		return effect
	case f.Alias == admin.AbandonedGroups:
		return abandoned
	case f.Harm < 0:
		return unused
	}
	return risk
}

func ageStep(f *admin.Finding, now time.Time) int {
	if !f.Kind.IsIncident() {
		return len(ageSteps)
	}
	step, _ := slices.BinarySearch(ageSteps, now.Sub(f.Since))
	return step
}

// certaintyOf puts stopped work before delayed work, and both before what may be harmless.
func certaintyOf(f *admin.Finding) int {
	const stopped, delayed, excused = 0, 1, 2
	switch {
	case f.IsExcused:
		return excused
	case !f.Urgent && !f.Stopped && f.Kind.OfGroup() && f.Kind != admin.Losing:
		return delayed
	}
	return stopped
}

// isOfUnusedTopic reports whether a lasting condition is about a topic in which no writer and no running group was seen.
func isOfUnusedTopic(s *admin.Snapshot, f *admin.Finding, readers func() map[string]admin.TopicLag) bool {
	if f.Kind.IsIncident() || f.Kind == admin.Hot || f.Kind.Subject() != admin.OfTopic {
		return false
	}
	t, exists := s.Topic(f.Subject)
	return exists && !t.Internal && t.PerSecond <= 0 && readers()[t.Name].Running == 0
}

func harmOf(s *admin.Snapshot, f *admin.Finding, readers func() map[string]admin.TopicLag) int {
	if isOfUnusedTopic(s, f, readers) {
		return -1
	}
	if f.Kind != admin.Behind {
		return 0
	}
	g, exists := s.Group(f.Subject)
	if !exists {
		return 0
	}
	return bits.Len(uint(g.LongestWait() / time.Minute))
}
