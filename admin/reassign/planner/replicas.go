package planner

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"kdrill/admin"
)

// Even bytes do not make the numbers of replicas even: a new broker reaches its share with a few large partitions, and empty ones never
// move. But each replica costs files, fetches and time in a restart. So small replicas move from brokers with many to those with few,
// within the room that the tolerance for bytes leaves. If that room is used up, a large replica moves the other way first.

// spareReplicas is the distance from the share that always counts as even, for small clusters.
const spareReplicas = 2

// setReplicaShares counts the replicas to divide. The total stays the same, because steps move replicas only between receivers.
func (l *layout) setReplicaShares() {
	for _, b := range l.receivers {
		l.totalReplicas += b.replicas
	}
}

// replicaShare returns the number of replicas that matches a broker's share of all bytes.
func (l *layout) replicaShare(b *broker) float64 {
	return float64(l.totalReplicas) * b.share / l.totalShare
}

// replicaExcess returns how far a broker is above a band around its share after a change, or below it if negative.
func (l *layout) replicaExcess(b *broker, change int, width float64) float64 {
	share := l.replicaShare(b)
	margin := width * max(share, spareReplicas/tolerance)
	distance := float64(b.replicas+change) - share
	return distance - min(max(distance, -margin), margin)
}

func (l *layout) hasEvenReplicas() bool {
	return !slices.ContainsFunc(l.receivers, func(b *broker) bool { return l.replicaExcess(b, 0, tolerance) != 0 })
}

// replicaBenefit returns by how much a transfer of replicas reduces the squares of the excesses. Rounding errors count as 0.
func (l *layout) replicaBenefit(from, to *broker, count int, width float64) float64 {
	square := func(b *broker, change int) float64 {
		excess := l.replicaExcess(b, change, width)
		return excess * excess
	}
	benefit := square(from, 0) + square(to, 0) - square(from, -count) - square(to, count)
	if math.Abs(benefit) < 1e-6 {
		return 0
	}
	return benefit
}

// keepsReplicasEven allows the move of one replica if it does no harm, or if both brokers stay within the tolerance.
func (l *layout) keepsReplicasEven(from, to *broker) bool {
	isWithin := l.replicaExcess(from, -1, tolerance) == 0 && l.replicaExcess(to, 1, tolerance) == 0
	return l.replicaBenefit(from, to, 1, precision) >= 0 || isWithin && l.hasEvenReplicas()
}

// evenReplicas first makes the moves that no later one has to correct.
func (l *layout) evenReplicas() {
	if l.countsReplicas || l.hasEvenReplicas() {
		return
	}
	helps := func(p *partition, from, to *broker) bool {
		hasRoom := l.lacksReplicas(to) && float64(p.topic.on(to)) < l.topicShare(p.topic, to)+1
		return hasRoom && l.replicaBenefit(from, to, 1, precision) > 0 && l.keepsBytesEven(from, to, p.weight)
	}
	below := l.brokersWith(func(b *broker) bool { return b.receives && l.lacksReplicas(b) })
	hasSurplus := func(_ *partition, b *broker) bool { return float64(b.replicas) > l.replicaShare(b) }
	l.shift(l.smallFirst, below, hasSurplus, helps)
	if !l.hasEvenReplicas() {
		l.tradeReplicas()
	}
}

func (l *layout) lacksReplicas(b *broker) bool { return float64(b.replicas) < l.replicaShare(b) }

// tradeReplicas helps the brokers whose bytes allow no single move.
func (l *layout) tradeReplicas() {
	held := map[*broker][]*partition{}
	for _, p := range l.smallFirst {
		for _, b := range p.replicas {
			held[b] = append(held[b], p)
		}
	}
	for _, from := range l.receivers {
		for _, to := range l.receivers {
			for l.needsTrade(from, to) {
				if !l.trade(from, to, held) {
					break
				}
			}
		}
	}
}

// needsTrade reports whether one of two brokers is uneven, and the other one can help.
func (l *layout) needsTrade(from, to *broker) bool {
	isUneven := l.replicaExcess(from, 0, 2*precision) > 0 || l.replicaExcess(to, 0, 2*precision) < 0
	return isUneven && float64(from.replicas-1) >= l.replicaShare(from) && float64(to.replicas+1) <= l.replicaShare(to)
}

// trade moves several small replicas to a broker with few, and a large one back. held has the replicas of each broker, smallest first.
func (l *layout) trade(from, to *broker, held map[*broker][]*partition) bool {
	const maxSmall = 8
	gap := min(float64(from.replicas)-l.replicaShare(from), l.replicaShare(to)-float64(to.replicas))
	var small []*partition
	for _, p := range held[from] {
		if len(small) < min(maxSmall, int(gap)+1) && l.mayMove(p, from, to) {
			small = append(small, p)
		}
	}
	for ; len(small) > 1; small = small[:len(small)-1] {
		if large := l.findCounterweight(small, from, to, held[to]); large != nil {
			for _, p := range small {
				l.replace(p, from, to)
			}
			l.replace(large, to, from)
			return true
		}
	}
	return false
}

func (l *layout) mayMove(p *partition, from, to *broker) bool {
	return p.has(from) && p.mayReplace(from, to) && l.mayGive(p, from)
}

// findCounterweight returns a replica whose move in the other direction keeps the bytes even, or nil. It prefers to undo a copy.
func (l *layout) findCounterweight(small []*partition, from, to *broker, candidates []*partition) (best *partition) {
	var weight, arriving int64
	for _, p := range small {
		if p.isNew(to) && !to.disk.holds(to.arriving+arriving, p.size) {
			return nil
		}
		weight += p.weight
		arriving += p.size
	}
	if l.replicaBenefit(from, to, len(small)-1, precision) <= 0 {
		return nil
	}
	for _, p := range candidates {
		isBetter := best == nil || cmp.Or(trueFirst(p.isNew(to), best.isNew(to)), trueFirst(!p.isNew(from), !best.isNew(from))) < 0
		if isBetter && l.mayMove(p, to, from) && l.keepsBytesEvenEitherWay(from, to, weight-p.weight) {
			best = p
		}
	}
	return best
}

func (l *layout) keepsBytesEvenEitherWay(from, to *broker, weight int64) bool {
	if weight < 0 {
		return l.keepsBytesEven(to, from, -weight)
	}
	return l.keepsBytesEven(from, to, weight)
}

func (l *layout) explainReplicas() string {
	if l.countsReplicas || l.hasEvenReplicas() || !l.hasEvenBytes() { // uneven bytes have their own note, with the cause
		return ""
	}
	distance := func(b *broker) float64 { return math.Abs(l.replicaExcess(b, 0, tolerance)) }
	worst := slices.MaxFunc(l.receivers, func(a, b *broker) int { return cmp.Compare(distance(a), distance(b)) })
	ratio := float64(worst.replicas) / l.replicaShare(worst)
	return fmt.Sprintf("%s stays %s its share of the replicas: %s.", admin.NodeName(worst.id), deviation(ratio), l.whyNoCopy())
}
