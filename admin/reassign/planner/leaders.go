package planner

import (
	"cmp"
	"slices"
)

// band is the mean load of some brokers.
type band float64

// excess returns how far a load is above a band of a relative width, or below it if negative. Less than one leader is always within.
func (mean band) excess(load int64, width float64) int64 {
	margin := max(width*float64(mean), idleLoad-1)
	distance := float64(load) - float64(mean)
	return int64(distance - min(max(distance, -margin), margin))
}

// cost measures the unevenness of the leaders. Each part is a sum of squares, and only differences between costs have a meaning.
type cost struct {
	leaders int64 // of each broker's load beyond the precision
	loss    int64 // of each broker's load after the loss of each domain
	topics  int64 // of each broker's number of leaders in each topic
}

// countLeader adds the load of a partition to its first replica and to the heirs of that one, or subtracts it if sign is -1.
func (l *layout) countLeader(p *partition, sign int) {
	b := p.replicas[0]
	load := int64(sign) * p.load
	if b.receives {
		before := l.leaderShare.excess(b.led, precision)
		after := l.leaderShare.excess(b.led+load, precision)
		l.cost.leaders += after*after - before*before
	}
	l.cost.loss += b.survives*load*(2*b.led+load) + 2*load*b.inherited
	b.led += load
	if counts := p.topic.leaders; counts != nil {
		l.cost.topics += int64(sign) * (2*int64(counts[b.index]) + int64(sign))
		counts[b.index] += int32(sign)
	}
	l.countHeir(p, b.alone, load)
	if b.rack != b.alone {
		l.countHeir(p, b.rack, load)
	}
}

func (l *layout) countHeir(p *partition, lost *domain, load int64) {
	if b := p.heir(lost); b != nil {
		l.cost.loss += load * (2*lost.loadOf(b) + load)
		lost.heirs[b.index] += load
		b.inherited += load
	}
}

// heir returns the replica that leads after the loss of a domain, or nil.
func (p *partition) heir(lost *domain) *broker {
	for _, b := range p.replicas {
		if b.serves && !lost.contains(b) {
			return b
		}
	}
	return nil
}

// loadOf returns the load of a broker after the loss of the domain.
func (d *domain) loadOf(b *broker) int64 { return b.led + d.heirs[b.index] }

// setLeaderShares computes the means. They stay the same, because steps move leaders only between receivers.
func (l *layout) setLeaderShares() {
	var total int64
	for _, b := range l.receivers {
		total += b.led
	}
	l.leaderShare = band(total) / band(max(len(l.receivers), 1))
	for _, d := range l.domains {
		survivors := len(l.receivers)
		for _, b := range d.members {
			if b.receives {
				survivors--
			}
		}
		d.share = band(total) / band(max(survivors, 1))
	}
}

func (l *layout) hasEvenLeaders() bool {
	return !slices.ContainsFunc(l.receivers, func(b *broker) bool { return l.leaderShare.excess(b.led, tolerance) != 0 })
}

// worstLoss returns the failure that overloads a broker most. Both are nil if all stay within the tolerance.
func (l *layout) worstLoss() (lost *domain, heir *broker) {
	var worst int64
	for _, d := range l.domains {
		for _, b := range l.receivers {
			if excess := d.share.excess(d.loadOf(b), lossTolerance); excess > worst && d.heirs[b.index] > 0 {
				worst, lost, heir = excess, d, b
			}
		}
	}
	return lost, heir
}

// overloadedHeir returns a broker that has too much load after it takes over the partition, or nil.
func (p *partition) overloadedHeir(width float64) *broker {
	for _, lost := range []*domain{p.replicas[0].alone, p.replicas[0].rack} {
		if b := p.heir(lost); b != nil && lost.share.excess(lost.loadOf(b), width) > 0 {
			return b
		}
	}
	return nil
}

// evenLeaders changes the order of replicas, which copies nothing. It first tries the orders that keep the leaders of each topic spread.
func (l *layout) evenLeaders() {
	const firstSweeps = 3 // later ones find little
	if l.spreadsTopics() {
		l.sweep(l.open, l.reorder((*partition).hasSiblings, func(before, after cost) bool { return after.topics < before.topics }))
	}
	if l.needsNoOtherOrder() {
		return
	}
	step := l.reorder(l.isUneven, func(before, after cost) bool { return after.topics <= before.topics && before.isAbove(after) })
	for range firstSweeps {
		for _, p := range l.open {
			step(p)
		}
	}
	if l.request.Balance && !l.needsNoOtherOrder() {
		l.sweep(l.open, l.reorder(l.isUneven, cost.isAbove))
	}
}

func (l *layout) needsNoOtherOrder() bool {
	lost, _ := l.worstLoss()
	return lost == nil && l.hasEvenLeaders()
}

func (c cost) isAbove(other cost) bool {
	return cmp.Or(cmp.Compare(c.leaders-other.leaders, 0), cmp.Compare(c.loss-other.loss, 0)) > 0
}

func (p *partition) hasSiblings() bool { return p.topic.leaders != nil }

// isUneven reports whether the partition has a part in an uneven load. The others keep their order.
func (l *layout) isUneven(p *partition) bool {
	lacksLeaders := func(b *broker) bool { return b.receives && l.leaderShare.excess(b.led, precision) < 0 }
	hasTooMany := l.leaderShare.excess(p.replicas[0].led, precision) > 0
	return hasTooMany || slices.ContainsFunc(p.replicas[1:], lacksLeaders) || p.overloadedHeir(precision) != nil
}

// reorder returns the step that gives a candidate the best other first or second replica.
func (l *layout) reorder(isCandidate func(*partition) bool, isBetter func(before, after cost) bool) func(*partition) {
	var current, trial []*broker
	return func(p *partition) {
		if len(p.replicas) < 2 || !isCandidate(p) {
			return
		}
		current = append(current[:0], p.replicas...)
		for place := l.firstFreePlace(p); place < 2; place++ {
			for _, b := range current[place+1:] {
				if b.receives && p.isComplete(b) {
					trial = withPlace(trial, current, b, place)
					l.try(p, trial, isBetter)
				}
			}
		}
	}
}

// firstFreePlace returns 1 if the partition has to keep its first replica, and otherwise 0.
func (l *layout) firstFreePlace(p *partition) int {
	isFree := l.movesFreely() || !p.has(p.from[0])
	if isFree && p.replicas[0].receives {
		return 0
	}
	return 1
}

// try gives a partition other replicas if that is better, and reports whether it is.
func (l *layout) try(p *partition, replicas []*broker, isBetter func(before, after cost) bool) bool {
	var buffer [8]*broker
	previous := append(buffer[:0], p.replicas...)
	before := l.cost
	l.assign(p, replicas)
	if !isBetter(before, l.cost) {
		l.assign(p, previous)
		return false
	}
	l.steps++
	return true
}

// withPlace returns the replicas with one of them at another place. It overwrites buffer.
func withPlace(buffer, replicas []*broker, moved *broker, place int) []*broker {
	return slices.Insert(without(append(buffer[:0], replicas...), moved), place, moved)
}
