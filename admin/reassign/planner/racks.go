package planner

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// spreadRacks divides the replicas of each partition evenly among the racks. [partition.keepsRacks] stops later steps from undoing it.
func (l *layout) spreadRacks() {
	racks := groupByRack(l.receivers)
	l.sweep(l.open, func(p *partition) {
		from, homes := l.findRackMove(p, racks)
		homes = slices.DeleteFunc(homes, func(b *broker) bool { return !p.mayReplace(from, b) })
		if len(homes) > 0 {
			l.replace(p, from, slices.MinFunc(homes, func(a, b *broker) int { return l.compareHomes(p, a, b) }))
		}
	})
}

// findRackMove returns a replica that shares its rack, and the brokers in racks with at least two replicas fewer. It leaves out brokers
// without a rack, because they may be anywhere.
func (l *layout) findRackMove(p *partition, racks [][]*broker) (from *broker, homes []*broker) {
	for _, b := range slices.Backward(p.replicas) {
		if inRackOf(b, p.replicas, b) > 0 && l.mayGive(p, b) && (from == nil || l.leavesRackBefore(p, b, from)) {
			from = b
		}
	}
	if from == nil {
		return nil, nil
	}
	for _, rack := range racks {
		if rack[0].rackName != "" && inRackOf(rack[0], p.replicas, from) < inRackOf(from, p.replicas, from) {
			homes = append(homes, rack...)
		}
	}
	return from, slices.DeleteFunc(homes, p.has)
}

// leavesRackBefore prefers the replica whose move saves later copies.
func (l *layout) leavesRackBefore(p *partition, a, b *broker) bool {
	byTopic := 0
	if l.spreadsTopics() || p.weight == 0 {
		byTopic = p.topic.on(b) - p.topic.on(a)
	}
	byRack := inRackOf(b, p.replicas, nil) - inRackOf(a, p.replicas, nil)
	return cmp.Or(byRack, trueFirst(p.isNew(a), p.isNew(b)), byTopic, byFill(b, a)) < 0
}

// findBrokersWithoutRack leaves out brokers that are down, because Kafka may not report their racks.
func (l *layout) findBrokersWithoutRack() {
	hasRacks := slices.ContainsFunc(l.brokers, func(b *broker) bool { return b.rackName != "" })
	for _, b := range l.brokers {
		b.lacksRack = hasRacks && b.serves && b.rackName == ""
	}
}

// leavesKnownRack reports whether the only replica in a rack moves to a broker without one, which may be in any rack.
func (p *partition) leavesKnownRack(from, to *broker) bool {
	return to.lacksRack && !from.lacksRack && inRackOf(from, p.replicas, from) == 0
}

func countKnownRacks(replicas []*broker) (n int) {
	for i, b := range replicas {
		if !b.lacksRack && inRackOf(b, replicas[:i], nil) == 0 {
			n++
		}
	}
	return n
}

// noteMissingRacks warns of brokers without a rack among brokers with racks. Apache's kafka-reassign-partitions refuses to plan for them.
func (l *layout) noteMissingRacks() string {
	var weakened []*partition
	for _, p := range l.partitions {
		hasFewerRacks := countKnownRacks(p.replicas) < min(countKnownRacks(p.from), len(p.replicas))
		if hasFewerRacks && slices.ContainsFunc(p.replicas, func(b *broker) bool { return b.lacksRack }) {
			weakened = append(weakened, p)
		}
	}
	all := l.brokersWith(func(b *broker) bool { return b.lacksRack && b.stays })
	const cause = "Other brokers have racks, but broker.rack is not set on %s. "
	switch {
	case len(weakened) > 0:
		const text = cause + "The plan leaves %s in fewer known racks, such as %s."
		return fmt.Sprintf(text, names(all), human.Plural(len(weakened), "partition"), weakened[0])
	case len(all) > 0 && l.request.Fixed == nil:
		return fmt.Sprintf(cause+"No partition gives up a rack to move there.", names(all))
	}
	return ""
}

// noteRacks gives the reason for copies between brokers that are already even.
func (l *layout) noteRacks() string {
	spread := 0
	for _, p := range l.open {
		if len(p.replicas) == len(p.from) && countKnownRacks(p.replicas) > countKnownRacks(p.from) {
			spread++
		}
	}
	if spread == 0 {
		return ""
	}
	return "The plan spreads " + human.Plural(spread, "partition") + " over more racks."
}

// explainRacks names a full disk. Cordons and replicas that are out of sync have their own notes.
func (l *layout) explainRacks() string {
	racks := groupByRack(l.receivers)
	for _, p := range l.open {
		if from, homes := l.findRackMove(p, racks); len(homes) > 0 && !p.fits(homes[0]) {
			const text = "%s keeps %d replicas in rack %s: the disk of %s would be more than %s full during the moves."
			return fmt.Sprintf(text, p, inRackOf(from, p.replicas, nil), from.rackName,
				admin.NodeName(homes[0].id), human.Percent(l.diskLimit()))
		}
	}
	return ""
}
