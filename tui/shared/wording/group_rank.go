package wording

import (
	"math"
	"math/bits"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
)

// InactiveRank is the least [GroupRank].
const InactiveRank = -2

// unknownRank is the least [GroupRank] of a group with a problem.
const unknownRank = 10_000

// GroupRank is greater for worse groups, and negative for those that are not known to run. Its steps are coarse, so that the rows of
// healthy groups keep their places.
func GroupRank(g *admin.Group, f *admin.Finding) float64 {
	const urgent, risk, trouble, delayStep, undecided = 30_000, 20_000, 15_000, 100, -1
	activity := g.Activity()
	switch {
	case f != nil && f.Urgent:
		return float64(urgent - slices.Index(admin.FindingKinds, f.Kind))
	case activity == admin.GroupInactive && IsCalm(g, f):
		return InactiveRank
	case f != nil:
		return float64(risk - slices.Index(admin.FindingKinds, f.Kind))
	case g.Error != "":
		return unknownRank
	case activity == admin.GroupInTrouble:
		return trouble
	case g.ReaderState() == admin.ReaderUnknown:
		return undecided
	case activity == admin.GroupUnknown: // it ran a moment ago, and the age of its lag may mean nothing
		return 0
	}
	delays := bits.Len64(uint64(max(g.BehindMS, 0) / admin.TrendOver.Milliseconds()))
	return float64(delayStep*delays) + math.Floor(math.Log10(float64(max(g.Lag/1000, 1))))
}

// SteadyRanks has a [GroupRank] for each group id. The lag of a healthy group rises and falls with each commit, and may cross a step
// each time. So such a group keeps its greatest rank for some minutes.
type SteadyRanks map[string]steadyRank

type steadyRank struct {
	rank float64
	at   time.Time // when the group last had it
	lag  int64     // when the group got it
}

// Of returns the rank of a group.
func (r SteadyRanks) Of(id string) float64 { return r[id].rank }

// WithLag is [SteadyRanks.Of] for a list that has no room for all groups. The lag orders equal groups once, when they get their rank.
func (r SteadyRanks) WithLag(id string) float64 {
	return r[id].rank + math.Log1p(float64(max(r[id].lag, 0)))/100
}

// Next returns the ranks for new data.
func (r SteadyRanks) Next(d *contract.Data) SteadyRanks {
	const keptFor = 5 * time.Minute
	next := SteadyRanks{}
	found := d.Findings().ByGroup
	for i := 0; d.Snapshot != nil && i < len(d.Snapshot.Groups); i++ {
		g := &d.Snapshot.Groups[i]
		now := steadyRank{GroupRank(g, contract.Worst(found[g.ID])), d.Now, g.Lag}
		before, isKnown := r[g.ID]
		isHealthy := before.rank < unknownRank && now.rank != InactiveRank
		if isKnown && isHealthy && now.rank < before.rank && d.Now.Sub(before.at).Abs() < keptFor {
			now = before
		}
		if isKnown && now.rank == before.rank && before.lag >= 0 {
			now.lag = before.lag
		}
		next[g.ID] = now
	}
	return next
}
