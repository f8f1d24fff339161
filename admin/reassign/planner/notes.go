package planner

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

func (l *layout) notes() []string {
	all := []string{l.noteMissingRacks(), l.noteAllFresh(), l.noteUnknownDisks()}
	if l.request.Fixed == nil {
		all = append(all, l.noteCordons(), l.noteLeaving(), l.noteCounting(), l.noteUnsettled())
	}
	if l.request.Fixed == nil && l.movesFreely() {
		all = append(all, l.noteRacks(), l.explainRacks())
	}
	if l.request.Fixed == nil && l.request.Balance && len(l.receivers) > 0 {
		all = append(all, l.explainBytes(), l.explainReplicas(), l.explainLeaders(), l.explainLoss(), l.explainTopics())
		all = append(all, l.noteDisplacedLeaders(), l.noteUnknownWrites(), l.noteDirs())
	}
	return slices.DeleteFunc(all, func(note string) bool { return note == "" })
}

func (l *layout) brokersWith(matches func(*broker) bool) []*broker {
	return slices.DeleteFunc(slices.Clone(l.brokers), func(b *broker) bool { return !matches(b) })
}

func (l *layout) noteUnknownDisks() string {
	copies := map[*broker]bool{}
	for _, p := range l.partitions {
		for _, b := range p.replicas {
			if p.isNew(b) && p.state.Size != 0 {
				copies[b] = true
			}
		}
	}
	if unknown := l.brokersWith(func(b *broker) bool { return copies[b] && !b.disk.isKnown() }); len(unknown) > 0 {
		return "The free space of " + names(unknown) + " is unknown, so the disk limit is not checked there."
	}
	return ""
}

func (l *layout) noteCordons() string {
	if cordoned := l.brokersWith(func(b *broker) bool { return b.serves && b.stays && b.disk.cordoned }); len(cordoned) > 0 {
		return "A cordon keeps new replicas and leaders off " + names(cordoned) + ". A partition there only changes if it leaves."
	}
	return ""
}

func (l *layout) noteLeaving() string {
	if leaving := l.brokersWith(func(b *broker) bool { return b.stays && b.isLeaving && !b.disk.cordoned }); len(leaving) > 0 {
		return "An unfinished retirement keeps new replicas and leaders off " + names(leaving) + "."
	}
	return ""
}

func (l *layout) noteDirs() string {
	if several := l.brokersWith(func(b *broker) bool { return b.receives && len(b.disk.rooms) > 1 }); len(several) > 0 {
		return "Afterwards, even out the log directories within " + names(several) + " with kdrill log-dirs --balance."
	}
	return ""
}

func (l *layout) noteCounting() string {
	if l.countsReplicas && slices.ContainsFunc(l.partitions, func(p *partition) bool { return p.state.Size < 0 }) {
		return "The sizes of the partitions are unknown, so the plan counts replicas."
	}
	return ""
}

// noteUnknownWrites leaves out partitions of unknown size, which have their own notes.
func (l *layout) noteUnknownWrites() string {
	var unknown []*partition
	for _, p := range l.partitions {
		if _, isKnown := l.request.Writes[p.TopicPartition]; !isKnown && p.state.Size >= 0 {
			unknown = append(unknown, p)
		}
	}
	if len(unknown) == 0 || l.request.Writes == nil {
		return ""
	}
	const text = "The recent writes to %s are unknown, such as %s, so the plan counts such a leader as idle."
	return fmt.Sprintf(text, human.Plural(len(unknown), "partition"), unknown[0])
}

func (l *layout) noteUnsettled() string {
	var skipped []*partition
	for _, p := range l.partitions {
		if p.selected && slices.Equal(p.from, p.replicas) && !l.isSettled(p) {
			skipped = append(skipped, p)
		}
	}
	if len(skipped) == 0 || !l.movesFreely() {
		return ""
	}
	const text = "The plan leaves out %s with a replica that is out of sync or of unknown size, such as %s."
	return fmt.Sprintf(text, human.Plural(len(skipped), "partition"), skipped[0])
}

// noteDisplacedLeaders names leaders that differ from the plan's, which takes the first replicas for them.
func (l *layout) noteDisplacedLeaders() string {
	displaced := 0
	for _, p := range l.partitions {
		first := p.from[0]
		couldLead := first.serves && slices.Contains(p.state.ISR, first.id)
		if couldLead && p.state.Leader != first.id && slices.Equal(p.from, p.replicas) {
			displaced++
		}
	}
	if displaced == 0 {
		return ""
	}
	return "The first replica does not lead in " + human.Plural(displaced, "partition") + " without a move: kdrill elect changes that."
}

// deviation describes a value relative to the even one: "12% above".
func deviation(ratio float64) string {
	if ratio < 1 {
		return human.Percent(math.Ceil(100*(1-ratio))) + " below"
	}
	return human.Percent(math.Ceil(100*(ratio-1))) + " above"
}

func (l *layout) explainBytes() string {
	fullest := slices.MaxFunc(l.receivers, byFill)
	emptiest := slices.MinFunc(l.receivers, byFill)
	if l.hasEvenBytes() || l.countsReplicas && fullest.weight-emptiest.weight <= 1 {
		return ""
	}
	worst := fullest
	if fullest.fill()-1 < 1-emptiest.fill() {
		worst = emptiest
	}
	what := "bytes"
	if l.countsReplicas {
		what = "replicas"
	}
	const text = "%s stays %s its share of the %s: %s."
	return fmt.Sprintf(text, admin.NodeName(worst.id), deviation(worst.fill()), what, l.findObstacle(fullest, emptiest))
}

// findObstacle returns the reason that keeps most weight on the fullest broker, and off the emptiest.
func (l *layout) findObstacle(from, to *broker) string {
	blocked := map[string]int64{}
	worst := ""
	for _, p := range l.partitions {
		if !p.has(from) {
			continue
		}
		if !l.countsReplicas && float64(p.weight) > from.share*(1+tolerance) {
			return fmt.Sprintf("%s alone has %s", p, human.Bytes(p.size))
		}
		reason := l.obstacle(p, from, to)
		blocked[reason] += p.weight
		if blocked[reason] > blocked[worst] {
			worst = reason
		}
	}
	return worst
}

func (l *layout) obstacle(p *partition, from, to *broker) string {
	switch {
	case to.rack != to.alone && !p.keepsRacks(from, to), p.leavesKnownRack(from, to):
		return "partitions would lose a rack"
	case p.has(to):
		return admin.NodeName(to.id) + " already has most partitions of " + admin.NodeName(from.id)
	case !p.selected:
		return "other topics would have to move"
	case !l.isSettled(p):
		return "replicas that are out of sync would have to move"
	case !p.keepsProvenBroker(from, to):
		return "partitions would have all their replicas on new brokers"
	case !p.fits(to):
		return fmt.Sprintf("the disk of %s would be more than %s full during the moves",
			admin.NodeName(to.id), human.Percent(l.diskLimit()))
	}
	return "the partitions are too large to divide more evenly"
}

func (l *layout) explainLeaders() string {
	if l.hasEvenLeaders() {
		return ""
	}
	mean := float64(l.leaderShare)
	distance := func(b *broker) float64 { return math.Abs(float64(b.led) - mean) }
	worst := slices.MaxFunc(l.receivers, func(a, b *broker) int { return cmp.Compare(distance(a), distance(b)) })
	reason := "no other order of the replicas helps, and " + l.whyNoCopy()
	if l.isWithinNoise {
		reason = littleGain
	}
	busiest := slices.MaxFunc(l.partitions, func(a, b *partition) int { return cmp.Compare(a.load, b.load) })
	if busiest.load > 2*idleLoad && float64(busiest.load) > mean/2 {
		reason = fmt.Sprintf("%s alone gets %s a second", busiest, human.Bytes(int64(l.request.Writes[busiest.TopicPartition])))
	}
	const text = "The load of the leaders on %s stays %s the mean: %s."
	return fmt.Sprintf(text, admin.NodeName(worst.id), deviation(float64(worst.led)/mean), reason)
}

const littleGain = "other leaders would gain little, because the writes vary"

func (l *layout) whyNoCopy() string {
	if len(l.open) < len(l.partitions) {
		return "not all partitions may move"
	}
	return "moving more replicas would " + l.harmOfCopies()
}

// harmOfCopies lists what can rule out a copy in this cluster.
func (l *layout) harmOfCopies() string {
	harm := "make bytes, replicas or leaders less even"
	isLimitedByRack := func(b *broker) bool { return b.rack != b.alone || b.lacksRack }
	if slices.ContainsFunc(l.receivers, isLimitedByRack) && len(groupByRack(l.receivers)) > 1 {
		harm += ", or put a partition into fewer racks"
	}
	var largest int64
	for _, p := range l.open {
		largest = max(largest, p.size)
	}
	if slices.ContainsFunc(l.receivers, func(b *broker) bool { return !b.disk.holds(b.arriving, largest) }) {
		harm += ", or fill a disk beyond " + human.Percent(l.diskLimit())
	}
	return harm
}

func (l *layout) explainLoss() string {
	lost, heir := l.worstLoss()
	if lost == nil || !l.hasEvenLeaders() { // uneven leaders are the cause, and have their own note
		return ""
	}
	reason := "too few brokers can take over, and " + l.whyNoCopy()
	if l.isWithinNoise {
		reason = littleGain
	}
	const text = "If %s fails, the load of the leaders on %s is %s the mean: %s."
	return fmt.Sprintf(text, lost.name, admin.NodeName(heir.id), deviation(float64(lost.loadOf(heir))/float64(lost.share)), reason)
}

func (l *layout) explainTopics() string {
	for _, p := range l.open {
		for _, b := range p.replicas {
			if l.isCrowded(p.topic, b) {
				const text = "%s keeps %d of its %d replicas on %s: spreading them would %s."
				return fmt.Sprintf(text, p.Topic, p.topic.on(b), p.topic.total, admin.NodeName(b.id), l.harmOfCopies())
			}
		}
	}
	return ""
}
