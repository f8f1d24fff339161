package planner

import (
	"slices"
)

// copyForLoads moves replicas for the loads that no order of the replicas evens out.
func (l *layout) copyForLoads() {
	if !l.hasEvenLeaders() {
		l.sweep(l.copyCandidates(), l.copyForLeaders)
		l.evenLeaders()
	}
	if lost, _ := l.worstLoss(); lost != nil {
		l.sweep(l.copyCandidates(), l.copyForLoss)
	}
}

// copyCandidates returns the partitions that the aims after even replicas may copy.
func (l *layout) copyCandidates() []*partition {
	return slices.DeleteFunc(slices.Clone(l.smallFirst), func(p *partition) bool { return !p.replicas[0].receives })
}

// copyForLeaders gives the partition to a broker that leads much less than its leader.
func (l *layout) copyForLeaders(p *partition) {
	leader := p.replicas[0]
	hasTooMany := l.leaderShare.excess(leader.led, tolerance) > 0
	gap := max(p.load, int64(tolerance*float64(l.leaderShare)))
	for _, to := range l.receivers {
		isUneven := hasTooMany || l.leaderShare.excess(to.led, tolerance) < 0
		if !isUneven || leader.led-to.led <= gap {
			continue
		}
		for _, from := range p.replicas {
			if l.tryCopy(p, from, to, 0, func(before, after cost) bool { return after.leaders < before.leaders }) {
				return
			}
		}
	}
}

// copyForLoss replaces an overloaded heir. The emptiest broker comes first, or the copies would soon use up the tolerance for bytes.
func (l *layout) copyForLoss(p *partition) {
	from := p.overloadedHeir(lossTolerance)
	if from == nil {
		return
	}
	lost := p.replicas[0].alone
	if p.heir(lost) != from || lost.share.excess(lost.loadOf(from), lossTolerance) <= 0 {
		lost = p.replicas[0].rack
	}
	for _, to := range slices.SortedStableFunc(slices.Values(l.receivers), byFill) {
		hasRoom := !lost.contains(to) && lost.share.excess(lost.loadOf(to)+p.load, lossTolerance) <= 0
		if hasRoom && l.tryCopy(p, from, to, slices.Index(p.replicas, from), cost.isAbove) {
			return
		}
	}
}

// copyForTopic moves a replica off a broker that has too many of its topic.
func (l *layout) copyForTopic(p *partition) {
	for place, from := range slices.Backward(p.replicas) {
		if !l.isCrowded(p.topic, from) {
			continue
		}
		for _, to := range l.receivers {
			hasFew := float64(p.topic.on(to)) < l.topicShare(p.topic, to)
			if hasFew && l.tryCopy(p, from, to, place, func(before, after cost) bool { return !after.isAbove(before) }) {
				return
			}
		}
	}
}

// topicShare returns the number of a topic's replicas that matches a broker's share of all bytes.
func (l *layout) topicShare(t *topic, b *broker) float64 {
	return float64(t.total) * b.share / l.totalShare
}

func (l *layout) isCrowded(t *topic, b *broker) bool {
	const factor, spare = 1.5, 2
	return b.receives && float64(t.on(b)) > factor*l.topicShare(t, b)+spare
}

// tryCopy moves a replica to a broker and a place in the list, if that is better and keeps bytes and replicas even.
func (l *layout) tryCopy(p *partition, from, to *broker, place int, isBetter func(before, after cost) bool) bool {
	if !p.mayReplace(from, to) || !l.mayGive(p, from) {
		return false
	}
	if !l.keepsBytesEven(from, to, p.weight) || !l.keepsReplicasEven(from, to) {
		return false
	}
	replicas := withPlace(nil, p.replicas, from, place)
	replicas[place] = to
	return l.try(p, replicas, isBetter)
}

// keepsBytesEven allows a transfer that does no harm. In an even cluster, it may also use a part of the tolerance.
func (l *layout) keepsBytesEven(from, to *broker, weight int64) bool {
	const usable = 2 * precision
	isWithin := from.fillWith(-weight) >= 1-usable && to.fillWith(weight) <= 1+usable
	return benefit(from, to, weight) >= 0 || isWithin && l.hasEvenBytes()
}
