package planner

import (
	"cmp"
	"math"
	"slices"
)

// setShares divides the weight among the receivers: by the size of their disks if all report it, otherwise equally.
func (l *layout) setShares(unplaced int64) {
	total := unplaced
	var capacity float64
	for _, b := range l.receivers {
		total += b.weight
		capacity += l.capacity(b)
	}
	for _, b := range l.brokers {
		b.share = 1
	}
	l.totalShare = float64(max(total, 1))
	for _, b := range l.receivers {
		b.share = l.totalShare * l.capacity(b) / capacity
	}
}

func (l *layout) capacity(b *broker) float64 {
	if l.countsReplicas || slices.ContainsFunc(l.receivers, func(b *broker) bool { return b.disk.total == 0 }) {
		return 1
	}
	return float64(b.disk.total)
}

// fillWith returns the weight of a broker after a change, relative to its share.
func (b *broker) fillWith(change int64) float64 { return float64(b.weight+change) / b.share }

func (b *broker) fill() float64 { return b.fillWith(0) }

func byFill(a, b *broker) int { return cmp.Compare(a.fill(), b.fill()) }

func (b *broker) hasEvenBytes() bool { return math.Abs(b.fill()-1) <= tolerance }

func (l *layout) hasEvenBytes() bool {
	return !slices.ContainsFunc(l.receivers, func(b *broker) bool { return !b.hasEvenBytes() })
}

// unevenness grows with the square of the distance from the share, and is 0 within the precision.
func (b *broker) unevenness(change int64) float64 {
	excess := max(0, math.Abs(b.fillWith(change)-1)-precision)
	return excess * excess * b.share
}

// benefit returns by how much a transfer of weight reduces the unevenness. Rounding errors count as 0.
func benefit(from, to *broker, weight int64) float64 {
	before := from.unevenness(0) + to.unevenness(0)
	after := from.unevenness(-weight) + to.unevenness(weight)
	if math.Abs(before-after) <= before*1e-9 {
		return 0
	}
	return before - after
}

// evenBytes first makes the moves that no later one has to correct, and among them first those that spread a topic.
func (l *layout) evenBytes() {
	if l.hasEvenBytes() {
		return
	}
	leastGains := []int{2, 1, math.MinInt}
	if l.spreadsTopics() {
		leastGains = []int{1}
	}
	for _, gain := range leastGains {
		l.moveSurplus(gain)
	}
	leastGain := leastGains[len(leastGains)-1]
	l.narrowGaps(leastGain, (*partition).isNew)
	l.narrowGaps(leastGain, func(*partition, *broker) bool { return true })
	if l.request.Balance {
		l.exchangeReplicas()
	}
}

// moveSurplus moves replicas from brokers above their share to those below it, without passing the shares.
func (l *layout) moveSurplus(leastGain int) {
	below := slices.DeleteFunc(slices.Clone(l.receivers), func(b *broker) bool { return b.fill() >= 1 })
	gives := func(p *partition, from *broker) bool {
		return p.weight > 0 && from.fill() > 1 && from.fillWith(-p.weight) >= 1-precision
	}
	l.shift(l.open, below, gives, func(p *partition, from, to *broker) bool {
		hasDeficit := to.fill() < 1 && to.fillWith(p.weight) <= 1+precision
		return hasDeficit && p.topic.gain(from, to) >= leastGain && benefit(from, to, p.weight) > 0
	})
}

// narrowGaps makes any move that helps an uneven broker. It is needed if racks or large partitions put the shares out of reach.
func (l *layout) narrowGaps(leastGain int, isCandidate func(*partition, *broker) bool) {
	if l.hasEvenBytes() {
		return
	}
	gives := func(p *partition, from *broker) bool { return p.weight > 0 && isCandidate(p, from) }
	l.shift(l.open, l.receivers, gives, func(p *partition, from, to *broker) bool {
		return hasGap(from, to) && p.topic.gain(from, to) >= leastGain && isWorthCopying(from, to, p.weight)
	})
}

func hasGap(from, to *broker) bool { return from.fill()-to.fill() > 2*precision }

// isWorthCopying excludes transfers that do little more than swap the roles of two brokers.
func isWorthCopying(from, to *broker, weight int64) bool {
	gap := from.fill() - to.fill()
	reversed := to.fillWith(weight) - from.fillWith(-weight)
	return reversed < gap-precision && benefit(from, to, weight) > 0
}

// shift moves each replica that a broker gives to the best candidate that takes it. The first replica is the last to move.
func (l *layout) shift(
	partitions []*partition, candidates []*broker, gives func(*partition, *broker) bool, takes func(p *partition, from, to *broker) bool,
) {
	racks := groupByRack(candidates)
	l.sweep(partitions, func(p *partition) {
		for _, from := range slices.Backward(p.replicas) {
			if !gives(p, from) || !l.mayGive(p, from) {
				continue
			}
			if to := bestDestination(p, from, racks, takes); to != nil {
				l.replace(p, from, to)
			}
		}
	})
}

// bestDestination prefers a broker that still has the replica, because it copies nothing. It returns nil if no candidate takes it.
func bestDestination(p *partition, from *broker, racks [][]*broker, takes func(p *partition, from, to *broker) bool) (best *broker) {
	isBetter := func(b *broker) bool {
		return cmp.Or(trueFirst(!p.isNew(b), !p.isNew(best)), p.topic.on(b)-p.topic.on(best), cmp.Compare(b.fill(), best.fill())) < 0
	}
	for _, rack := range racks {
		if rack[0].rackName != "" && !p.keepsRacks(from, rack[0]) {
			continue
		}
		for _, to := range rack {
			if takes(p, from, to) && (best == nil || isBetter(to)) && p.mayReplace(from, to) {
				best = to
			}
		}
	}
	return best
}

func groupByRack(brokers []*broker) (racks [][]*broker) {
	index := map[string]int{}
	for _, b := range brokers {
		if _, found := index[b.rackName]; !found {
			index[b.rackName] = len(racks)
			racks = append(racks, nil)
		}
		racks[index[b.rackName]] = append(racks[index[b.rackName]], b)
	}
	return racks
}

// evenTopics gives all receivers the same number of replicas of each topic, plus or minus one. It first makes the moves that copy
// nothing more, and then those that no later one has to correct.
func (l *layout) evenTopics() {
	hasSeveral := func(p *partition, b *broker) bool { return p.topic.on(b) > 1 }
	isNew := func(p *partition, b *broker) bool { return p.isNew(b) && hasSeveral(p, b) }
	hasSurplus := func(p *partition, b *broker) bool { return (p.topic.on(b)-1)*len(l.receivers) >= p.topic.total }
	helps := func(p *partition, from, to *broker) bool { return p.topic.gain(from, to) > 1 }
	hasDeficit := func(p *partition, _, to *broker) bool { return (p.topic.on(to)+1)*len(l.receivers) <= p.topic.total }
	l.shift(l.open, l.receivers, isNew, helps)
	l.shift(l.open, l.receivers, hasSurplus, hasDeficit)
	l.shift(l.open, l.receivers, hasSeveral, helps)
}
