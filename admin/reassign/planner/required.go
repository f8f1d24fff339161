package planner

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// placeRequired makes the changes that the request demands. The largest partitions choose first, while there is most room.
func (l *layout) placeRequired() error {
	var short []*partition
	var missing int64
	for _, p := range l.partitions {
		if replicas, isFixed := l.request.Fixed[p.TopicPartition]; isFixed {
			if err := l.placeFixed(p, l.lookUp(replicas)); err != nil {
				return err
			}
		} else if p.selected {
			l.dropReplicas(p)
			if n := l.factor(p) - len(p.replicas); n > 0 {
				short = append(short, p)
				missing += int64(n) * p.weight
			}
		}
	}
	l.setShares(missing)
	slices.SortStableFunc(short, func(a, b *partition) int { return cmp.Compare(b.size, a.size) })
	for _, p := range short {
		if err := l.addReplicas(p); err != nil {
			return err
		}
	}
	for _, p := range l.partitions {
		if _, isFixed := l.request.Fixed[p.TopicPartition]; !isFixed && !p.has(p.from[0]) {
			l.chooseLeader(p)
		}
	}
	return nil
}

func (l *layout) factor(p *partition) int { return cmp.Or(l.request.Factor, len(p.from)) }

func (l *layout) placeFixed(p *partition, replicas []*broker) error {
	for _, b := range replicas {
		switch {
		case !p.isNew(b):
		case !b.serves:
			return fmt.Errorf("%s is down: start it, or name another broker", admin.NodeName(b.id))
		case b.isLeaving:
			return fmt.Errorf("%s is leaving, so it gets no replica of %s: %s", admin.NodeName(b.id), p, b.adviseKeeping())
		case b.disk.cordoned:
			return fmt.Errorf("%s is cordoned, so it gets no replica of %s: %s", admin.NodeName(b.id), p, uncordon)
		case !p.fits(b):
			return l.noRoom(p, b)
		}
	}
	l.assign(p, replicas)
	return nil
}

const uncordon = "remove its cordoned.log.dirs (kdrill broker alter), or use another broker"

func (b *broker) adviseKeeping() string {
	return "keep it (" + shell.Command("kdrill broker retire", admin.NodeName(b.id)).Add("--cancel").String() + "), or use another broker"
}

func (l *layout) noRoom(p *partition, b *broker) error {
	return b.disk.noRoom(b.disk.roomiest(), p.TopicPartition, p.size, b.arriving)
}

func (l *layout) diskLimit() int { return cmp.Or(l.request.DiskLimit, DefaultDiskLimit) }

// dropReplicas removes the replicas on brokers that may not keep them, and those beyond the replication factor.
func (l *layout) dropReplicas(p *partition) {
	kept := slices.DeleteFunc(slices.Clone(p.replicas), func(b *broker) bool { return !b.stays })
	if len(kept) == len(p.replicas) && len(kept) == l.factor(p) {
		return
	}
	kept = slices.DeleteFunc(kept, (*broker).isCordoned)
	if len(kept) == len(p.replicas) && len(kept) < l.factor(p) {
		return
	}
	for len(kept) > l.factor(p) {
		kept = without(kept, p.leastUseful(kept, kept))
	}
	for l.losesCopy(p, kept) {
		kept = without(kept, p.leastUseful(kept, kept))
	}
	for countRacks(kept)+l.factor(p)-len(kept) < l.racksToKeep(p, kept) { // make way for a replica in another rack
		doubles := slices.DeleteFunc(slices.Clone(kept), func(b *broker) bool { return inRackOf(b, kept, b) == 0 })
		kept = without(kept, p.leastUseful(doubles, kept))
	}
	l.assign(p, kept)
}

// losesCopy reports whether a replica that is out of sync takes the place of one in sync, although another broker could.
func (l *layout) losesCopy(p *partition, kept []*broker) bool {
	lagging := len(slices.DeleteFunc(slices.Clone(kept), p.isComplete))
	if lagging == 0 || l.factor(p)-lagging >= len(p.state.ISR) {
		return false
	}
	others := l.brokersWith(func(b *broker) bool { return b.receives && p.isNew(b) })
	return len(others) > l.factor(p)-len(kept)
}

func without(replicas []*broker, gone *broker) []*broker {
	return slices.DeleteFunc(replicas, func(b *broker) bool { return b == gone })
}

// racksToKeep returns the previous number of racks, unless the request leaves too few replicas or racks for it.
func (l *layout) racksToKeep(p *partition, kept []*broker) int {
	wanted := min(countRacks(p.from), l.factor(p))
	possible := slices.Clone(kept)
	for _, b := range l.brokers {
		if b.serves && b.stays && p.isNew(b) && inRackOf(b, possible, nil) == 0 {
			possible = append(possible, b)
		}
		if countRacks(possible) >= wanted {
			return wanted
		}
	}
	return countRacks(possible)
}

// leastUseful returns the replica to remove first. Being in sync counts more than running: the last replica in sync of an offline
// partition has records that the others lack.
func (p *partition) leastUseful(candidates, replicas []*broker) *broker {
	return slices.MaxFunc(candidates, func(a, b *broker) int {
		return cmp.Or(
			trueFirst(p.isComplete(a), p.isComplete(b)),
			trueFirst(a.serves, b.serves),
			inRackOf(a, replicas, a)-inRackOf(b, replicas, b),
			trueFirst(!a.lacksRack, !b.lacksRack),
			trueFirst(a.receives, b.receives),
			trueFirst(!a.isFresh, !b.isFresh),
			trueFirst(a == p.from[0], b == p.from[0]),
			cmp.Compare(a.density(), b.density()),
			p.topic.on(a)-p.topic.on(b),
			a.index-b.index,
		)
	})
}

// density orders brokers by the fullness of their disks before they have shares.
func (b *broker) density() float64 { return float64(b.weight) / float64(max(b.disk.total, 1)) }

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func (l *layout) addReplicas(p *partition) error {
	for len(p.replicas) < l.factor(p) {
		best := l.bestHome(p, func(b *broker) bool { return b.receives && p.isNew(b) && p.fits(b) })
		if best == nil || l.losesRack(p, best) {
			if err := l.requireNoBetterHome(p, best != nil); err != nil {
				return err
			}
		}
		l.assign(p, append(slices.Clone(p.replicas), best))
	}
	return nil
}

// TooFewBrokersError refuses a plan that a further broker would make possible.
type TooFewBrokersError struct{ error }

// requireNoBetterHome explains why a partition gets no further replica, or only one in a rack that it has. It returns nil if the
// request leaves no other rack.
func (l *layout) requireNoBetterHome(p *partition, hasHome bool) error {
	refused := l.bestHome(p, func(b *broker) bool { return b.serves && b.stays && p.isNew(b) })
	cordoned := slices.IndexFunc(p.from, func(b *broker) bool { return b.stays && b.isCordoned() })
	switch {
	case !hasHome && cordoned >= 0:
		const text = "%s is cordoned, so Kafka rejects a new list of replicas for %s that keeps it, and no other broker can take over: %s"
		return fmt.Errorf(text, admin.NodeName(p.from[cordoned].id), p, uncordon)
	case refused == nil:
		const text = "%s needs %s, but %s can have one: use a lower --replication-factor"
		return TooFewBrokersError{fmt.Errorf(text, p, human.Plural(l.factor(p), "replica"), only(p.replicas))}
	case !hasHome:
		return l.explainRefusal(p, refused)
	case inRackOf(refused, p.replicas, nil) == 0:
		return fmt.Errorf("%s would lose a rack, because %w", p, l.explainRefusal(p, refused))
	}
	return nil
}

// losesRack reports whether a further replica adds no rack, although the partition has fewer racks than before.
func (l *layout) losesRack(p *partition, b *broker) bool {
	return inRackOf(b, p.replicas, nil) > 0 && countRacks(p.replicas) < min(countRacks(p.from), l.factor(p))
}

func countRacks(replicas []*broker) (n int) {
	for i, b := range replicas {
		if inRackOf(b, replicas[:i], nil) == 0 {
			n++
		}
	}
	return n
}

func (l *layout) explainRefusal(p *partition, b *broker) error {
	if b.isLeaving {
		return fmt.Errorf("%s is leaving, and no other broker can take %s: %s", admin.NodeName(b.id), p, b.adviseKeeping())
	}
	if b.disk.cordoned {
		return fmt.Errorf("%s is cordoned, and no other broker can take %s: %s", admin.NodeName(b.id), p, uncordon)
	}
	return l.noRoom(p, b)
}

// bestHome returns the best of the allowed brokers for a further replica, or nil.
func (l *layout) bestHome(p *partition, isAllowed func(*broker) bool) (best *broker) {
	for _, b := range l.brokers {
		if isAllowed(b) && !p.has(b) && (best == nil || l.compareHomes(p, b, best) < 0) {
			best = b
		}
	}
	return best
}

func (l *layout) compareHomes(p *partition, a, b *broker) int {
	if order := cmp.Or(inRackOf(a, p.replicas, nil)-inRackOf(b, p.replicas, nil), trueFirst(a.receives, b.receives)); order != 0 {
		return order
	}
	if a.lacksRack != b.lacksRack && countKnownRacks(p.replicas) < countKnownRacks(p.from) {
		return trueFirst(!a.lacksRack, !b.lacksRack)
	}
	if a.isFresh != b.isFresh && l.needsProvenBroker(p) {
		return trueFirst(!a.isFresh, !b.isFresh)
	}
	byTopic := p.topic.on(a) - p.topic.on(b)
	if l.spreadsTopics() && byTopic != 0 {
		return byTopic
	}
	if p.weight == 0 {
		return cmp.Or(byTopic, a.replicas-b.replicas)
	}
	fillA := a.fillWith(p.weight)
	fillB := b.fillWith(p.weight)
	if byTopic != 0 && fillA <= 1 && fillB <= 1 {
		return byTopic
	}
	return cmp.Compare(fillA, fillB)
}

// chooseLeader replaces a first replica that has left.
func (l *layout) chooseLeader(p *partition) {
	replicas := slices.Clone(p.replicas)
	l.assign(p, nil)
	best := slices.MinFunc(replicas, func(a, b *broker) int {
		return cmp.Or(
			trueFirst(a.serves, b.serves),
			trueFirst(p.isComplete(a), p.isComplete(b)),
			trueFirst(a.receives, b.receives),
			cmp.Compare(a.led, b.led),
			p.topic.ledBy(a)-p.topic.ledBy(b),
		)
	})
	l.assign(p, withPlace(nil, replicas, best, 0))
}

func only(brokers []*broker) string {
	if len(brokers) == 0 {
		return "no broker"
	}
	return "only " + names(brokers)
}

// names lists brokers by id, and counts those beyond the first few.
func names(brokers []*broker) string {
	var all []string
	for _, id := range slices.Sorted(slices.Values(ids(brokers))) {
		all = append(all, admin.NodeName(id))
	}
	return human.Some(all, 5)
}
