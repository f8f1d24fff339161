package planner

import (
	"fmt"
	"slices"

	"kdrill/internal/human"
)

// findFreshBrokers marks the brokers that are new to the cluster: they are empty, apart from a few replicas of recent topics.
//
// Such brokers tend to fail together, for example by one mistake in their settings or disks that only shows under load. So a plan leaves
// each partition a replica on a proven broker, from which the others can be restored.
func (l *layout) findFreshBrokers() {
	const shareOfMean = 10
	total := 0
	holders := 0
	for _, b := range l.brokers {
		total += b.replicas
		holders += min(b.replicas, 1)
	}
	for _, b := range l.brokers {
		b.looksNew = b.replicas*holders*shareOfMean < total
		b.isFresh = b.looksNew
	}
	if l.request.Balance {
		l.trustFilledBrokers()
	}
}

// trustFilledBrokers recognizes the result of an earlier balance. If few partitions can move, new brokers have few replicas even then. So
// they are no longer fresh once they have half of their part of the bytes that the balance divides. They are judged together, because one
// of them may have got the only large partition.
//
// If little else can move, a recent topic can be enough for that. So [layout.noteAllFresh] does not share this trust.
func (l *layout) trustFilledBrokers() {
	held, total := l.weighBalanced()
	var filled []*broker
	var sum int64
	for _, b := range l.receivers {
		if b.isFresh && held[b] > 0 {
			filled = append(filled, b)
			sum += held[b]
		}
	}

	for _, b := range filled {
		b.isFresh = 2*sum/int64(len(filled)) < total/int64(len(l.receivers))
	}
}

// weighBalanced returns the weight of the partitions that a balance may change or must change, on each broker and on all.
func (l *layout) weighBalanced() (held map[*broker]int64, total int64) {
	held = map[*broker]int64{}
	mustLeave := func(b *broker) bool { return !b.stays }
	for _, p := range l.partitions {
		mustChange := p.selected && (l.factor(p) != len(p.replicas) || slices.ContainsFunc(p.replicas, mustLeave))
		if !mustChange && !l.mayChange(p) {
			continue
		}
		for _, b := range p.replicas {
			held[b] += p.weight
			total += p.weight
		}
	}
	return held, total
}

func (b *broker) isProven() bool { return b.serves && !b.isFresh }

// needsProvenBroker reports whether the next replica of a partition should go to a proven broker. Single replicas would all pile up there.
func (l *layout) needsProvenBroker(p *partition) bool {
	return l.factor(p) > 1 && !slices.ContainsFunc(p.replicas, (*broker).isProven)
}

// keepsProvenBroker reports whether a move leaves the partition a replica on a proven broker, if it has one.
func (p *partition) keepsProvenBroker(from, to *broker) bool {
	isHarmless := !to.isFresh || !from.isProven() || p.mayBeAllFresh
	return isHarmless || slices.ContainsFunc(p.replicas, func(b *broker) bool { return b != from && b.isProven() })
}

// improveOnFreshBrokers puts partitions only on fresh brokers where the request cannot be met otherwise. [Request.Brokers] promises equal
// numbers, and a partition with one replica can only move as a whole.
func (l *layout) improveOnFreshBrokers() {
	if !l.hasFreshReceivers() {
		return
	}
	if l.spreadsTopics() {
		steps := l.steps
		l.allowAllFresh(func(*partition) bool { return true })
		l.evenTopics()
		l.allowAllFresh(func(*partition) bool { return false })
		if l.steps > steps {
			l.improve()
		}
		return
	}
	reachesLaterAims := !l.request.Balance || l.hasEvenReplicas() && l.hasEvenLeaders()
	if !l.hasEvenBytes() || !reachesLaterAims {
		l.allowAllFresh(func(p *partition) bool { return len(p.replicas) == 1 })
		l.improve()
	}
}

func (l *layout) hasFreshReceivers() bool {
	return slices.ContainsFunc(l.receivers, func(b *broker) bool { return b.isFresh })
}

func (l *layout) allowAllFresh(isAllowed func(*partition) bool) {
	for _, p := range l.open {
		p.mayBeAllFresh = isAllowed(p)
	}
}

const secondBalanceNote = "Partitions keep a replica on an old broker. Once the new brokers work well, a second balance can do more."

// leavesWorkForFreshBrokers reports whether the next plan, for which no broker is fresh, would find further steps. It changes the layout.
func (l *layout) leavesWorkForFreshBrokers() bool {
	if !l.hasFreshReceivers() {
		return false
	}
	l.allowAllFresh(func(*partition) bool { return true })
	steps := l.steps
	if !l.improveOnce() {
		l.improveAsNextPlan()
	}
	return l.steps > steps
}

// noteAllFresh leaves out partitions with one replica, which depend on one broker in any case.
func (l *layout) noteAllFresh() string {
	isOld := func(b *broker) bool { return !b.looksNew }
	var moved []*partition
	for _, p := range l.partitions {
		leavesOld := slices.ContainsFunc(p.from, isOld) && !slices.ContainsFunc(p.replicas, isOld)
		if leavesOld && len(p.replicas) > 1 {
			moved = append(moved, p)
		}
	}
	if len(moved) == 0 {
		return ""
	}
	return fmt.Sprintf("The plan leaves %s only on new brokers, such as %s.", human.Plural(len(moved), "partition"), moved[0])
}
