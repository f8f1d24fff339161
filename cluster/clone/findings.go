package clone

import (
	"math"
	"slices"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// The findings of status are the second general witness of what a copy lacks. A finding counts as a difference unless one of these lists
// has its kind, or [Shape.lacks] knows better. So a new kind is a difference until somebody has judged it.
var (
	// copiedFindings follow from the replicas, leaders, configs and weaknesses that the copy has.
	copiedFindings = []admin.FindingKind{
		admin.Down, admin.Damaged, admin.Isolated, admin.Offline, admin.Fragile, admin.Skewed, admin.Uncreatable, admin.Unmoved,
	}
	// unrelatedFindings are about applications and records. The failure of a node does not make them worse.
	unrelatedFindings = []admin.FindingKind{
		admin.Truncated, admin.Failed, admin.Idle, admin.Denied, admin.Refused, admin.Misdated, admin.Losing, admin.Aborted,
		admin.Rebalancing, admin.Limited, admin.Unconsumed, admin.Stuck, admin.Hanging, admin.Failing, admin.Behind, admin.Restless,
		admin.Rewound, admin.Silent, admin.Undeleted, admin.Multiplying, admin.Hot,
	}
)

// lacks reports whether a failure can make a finding worse, and the copy does not have its cause.
func (s *Shape) lacks(f admin.Finding) bool {
	switch f.Kind {
	case admin.Unreachable: // a risk is about kdrill's own route, or about Connect
		return f.Urgent && f.Subject == rules.Addresses
	case admin.Expiring: // open connections outlive a certificate, but not a restart
		return f.Urgent && f.Subject != admin.Login
	case admin.Unavailable: // an unread quorum has its own differences
		return f.Urgent && !slices.ContainsFunc(s.Quorum, s.isDown)
	case admin.Slow:
		return !s.isLagging(f.Subject)
	}
	return !slices.Contains(copiedFindings, f.Kind) && !slices.Contains(unrelatedFindings, f.Kind)
}

func (s *Shape) isLagging(broker string) bool {
	for id := range s.lagging(true) {
		if admin.NodeName(id) == broker {
			return true
		}
	}
	return false
}

// noteFindings adds the findings that the copy lacks. It names only their kinds and subjects, because a summary may have addresses.
func (s *Shape) noteFindings(from *admin.Snapshot) {
	const remedy = "Repair that in the original, whose status has the advice."
	var found []admin.Finding
	if err := background.Contain("the findings of the original", func() { found = findingsOf(from) }); err != nil {
		s.doubt(fidelity.UncopiedFinding, "The findings of the original are unknown, because of a bug in kdrill.", "")
	}
	if rate, isHigh := highThrottle(from); isHigh {
		found = slices.DeleteFunc(found, func(f admin.Finding) bool { return f.Kind == admin.Throttled })
		throttle := "the throttle of " + human.Bytes(rate) + " a second"
		s.add(fidelity.Difference{
			Kind: fidelity.HighThrottle, Text: "The copy lacks " + throttle + ", which is far above the traffic.",
			Assumption: throttle + " stays far above the traffic",
		})
	}
	var lacking []string
	for _, f := range found {
		if name := f.Subject + " (" + string(f.Kind) + ")"; s.lacks(f) && !slices.Contains(lacking, name) {
			lacking = append(lacking, name)
		}
	}
	s.doubtFor(fidelity.UncopiedFinding, lacking, "The copy lacks these findings, which a failure can make worse", remedy)
	isThrottleUnread := slices.ContainsFunc(from.Survey.Gaps, func(g admin.SurveyGap) bool { return g.Kind == admin.Throttled })
	isReported := slices.ContainsFunc(s.Differences, func(d fidelity.Difference) bool { return d.Kind == fidelity.UnreadConfigs })
	if isThrottleUnread && !isReported {
		s.doubt(fidelity.UnreadConfigs, "The throttles were not read.", remedyForConfigs("the cluster and the topics", Options{}))
	}
}

// findingsOf returns the findings that a recording has for a snapshot, and those that the snapshot alone shows.
func findingsOf(s *admin.Snapshot) []admin.Finding {
	found := slices.Clone(s.Judgement.Findings)
	for _, signal := range rules.Detect(s).Signals {
		if !signal.IsWeak {
			found = append(found, signal.Finding)
		}
	}
	for _, t := range s.Survey.Throttles { // no finding during a move, but they slow a returning broker down, too
		found = append(found, admin.Finding{Kind: admin.Throttled, Subject: t.Topic})
	}
	return found
}

// highThrottle returns the lowest throttle, and whether a returning broker would catch up under it.
//
// A replica catches up if the rate exceeds the writes to all throttled replicas of its broker, and a leader must serve all its followers
// within the same rate. The sum over all followers bounds both. The traffic is known for a few seconds only, so it needs a wide margin,
// and a low rate never counts as enough.
func highThrottle(s *admin.Snapshot) (rate int64, isHigh bool) {
	const margin, minRate = 10, 1e6
	if len(s.Survey.Throttles) == 0 {
		return 0, false
	}
	rate = s.Survey.Throttles[0].Rate
	traffic := 0.0
	for _, throttle := range s.Survey.Throttles {
		rate = min(rate, throttle.Rate)
		t, exists := s.Topic(throttle.Topic)
		if !exists {
			return 0, false
		}
		for _, p := range t.Partitions {
			traffic += bytesPerSecond(p) * float64(len(p.Replicas)-1)
		}
	}
	return rate, rate >= minRate && float64(rate) >= margin*traffic
}

// bytesPerSecond returns NaN if the rate or the size of the records is unknown.
func bytesPerSecond(p admin.Partition) float64 {
	switch {
	case p.PerSecond == 0:
		return 0
	case p.PerSecond < 0, p.Size <= 0, p.Start < 0, p.End <= p.Start:
		return math.NaN()
	}
	return p.PerSecond * float64(p.Size) / float64(p.End-p.Start)
}
