package lookback

import (
	"context"
	"math"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
)

// The searches lie further apart the older they are, and a curve is straight between two of them. That is right while the rate is
// steady, but it spreads a change over up to 150 s. A stretch with a change has a mean rate unlike those on both its sides. So each
// further request halves one such stretch of each topic. A steady topic costs none.

// maxRefinements limits the further requests to a leader. A change takes about three, and a burst twice as many.
const maxRefinements = 12

// refine adds points where the rates change. The curves are complete without them, so a failure only ends the refinement.
func (r *reader) refine(ctx context.Context, broker int32, all []*search) {
	all = those(all, func(s *search) bool { return s.err == nil && len(s.curve) > 0 })
	for range maxRefinements {
		times := r.chooseRefinements(all)
		due := those(all, func(s *search) bool { return times[s.Topic] > 0 })
		if len(due) == 0 {
			return
		}
		answers, err := r.list(ctx, broker, listoffsets.Query{Partitions: slices.Values(partitionsOf(due)), TimeByTopic: times})
		if err != nil || len(answers) < len(due) {
			return
		}
		for _, s := range due {
			s.insert(time.UnixMilli(times[s.Topic]), answers[s.TopicPartition], r.At)
		}
	}
}

// chooseRefinements returns the timestamp of the next search in each topic that needs one.
func (r *reader) chooseRefinements(all []*search) map[string]int64 {
	times := map[string]int64{}
	greatest := map[string]float64{}
	for _, s := range all {
		chosen, excess := chooseStretch(append(slices.Clip(s.curve), Point{r.At, s.end}).stretches(), r.At)
		if excess > greatest[s.Topic] {
			greatest[s.Topic] = excess
			times[s.Topic] = chosen.middle().UnixMilli()
		}
	}
	return times
}

// chooseStretch returns the stretch to halve, with its unexplained records. The last change matters most, so a later stretch wins
// unless it differs far less.
func chooseStretch(all []stretch, now time.Time) (chosen stretch, excess float64) {
	const farLess = 10
	var greatest float64
	for i, one := range all {
		if one.to.Sub(one.from) <= finestStep || now.Sub(one.to) >= admin.PastWindow {
			continue
		}
		own := unexplainedRecords(all, i)
		greatest = max(greatest, own)
		if own > greatest/farLess {
			chosen, excess = one, own
		}
	}
	return chosen, excess
}

// stretch is a straight part of a curve.
type stretch struct {
	span
	records float64
}

// stretches leaves out the short steps from a searched time to its record.
func (c Curve) stretches() (all []stretch) {
	for i := 1; i < len(c); i++ {
		if c[i].At.Sub(c[i-1].At) >= gridStep {
			all = append(all, stretch{span{c[i-1].At, c[i].At}, float64(c[i].End - c[i-1].End)})
		}
	}
	return all
}

// unexplainedRecords returns by how many records a stretch misses the rates on its more similar side, or 0 if chance explains that.
// It compares two stretches on each side, because the two halves of a burst resemble each other.
func unexplainedRecords(all []stretch, i int) float64 {
	const share = 0.05
	own := all[i]
	least := own.records
	for _, side := range [][]stretch{all[max(0, i-2):i], all[i+1 : min(len(all), i+3)]} {
		var missed float64
		for _, other := range side {
			missed = max(missed, math.Abs(own.records-other.records/other.seconds()*own.seconds()))
		}
		if len(side) > 0 {
			least = min(least, missed)
		}
	}
	if least <= max(leastSteady, share*own.records, math.Sqrt(own.records)) {
		return 0
	}
	return least
}

// insert processes the first record after a time within the curve.
func (s *search) insert(at time.Time, found listoffsets.Result, now time.Time) {
	i, _ := slices.BinarySearchFunc(s.curve, at, func(p Point, at time.Time) int { return p.At.Compare(at) })
	later := slices.Clone(s.curve[i:])
	s.curve = s.curve[:i]
	s.add(at, found, now)
	for _, p := range later {
		s.curve = s.curve.with(p.At, p.End)
	}
}
