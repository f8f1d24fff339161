package reassign

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// result is a partition before and after a change of its replicas.
type result struct {
	Reassignment
	partition *admin.Partition
	guard     *guard
	wasInSync int
	inSync    int // afterwards
	minISR    int // 0 unknown
	needed    int // replicas in sync that acks=all needs afterwards, 0 unknown
}

func (g *guard) resultOf(r Reassignment, t *admin.Topic, p *admin.Partition) result {
	after := result{Reassignment: r, partition: p, guard: g, minISR: t.MinISR, needed: t.MinISR}
	if !g.Strict {
		after.needed = min(t.MinISR, len(r.To))
	}
	after.wasInSync = g.countLiveCopies(r.TopicPartition, p.Replicas)
	after.inSync = g.countLiveCopies(r.TopicPartition, r.To)
	return after
}

func (r result) harm(kind HarmKind, format string, args ...any) []Harm {
	return []Harm{{TopicPartition: r.TopicPartition, Kind: kind, Err: fmt.Errorf(format, args...), spare: r.inSync - r.needed}}
}

func (r result) harms() []Harm {
	toRecords := slices.Concat(r.harmOfElection(), r.harmOfEligible(), r.harmToStaleCopies(), r.harmOfUnknownRetention())
	return slices.Concat(toRecords, r.harmToWrites(), r.harmToFactor(), r.harmToSpare(), r.harmToRacks(), r.harmOfStall())
}

func (r result) shrinks() bool { return len(r.To) < len(r.From) }

func (r result) knowsMinISR() bool { return r.minISR > 0 && !r.partition.Opaque() }

// harmToStaleCopies knows that the last member of an ISR stays in it while it is down, so that a move to it ends at once.
func (r result) harmToStaleCopies() []Harm {
	if r.inSync > 0 || len(r.Removing()) == 0 || len(without(r.To, r.partition.ISR)) > 0 {
		return nil
	}
	const text = "The move of %s deletes its replicas on %s at once: all its records are lost if %s does not return"
	return r.harm(OnlyDeadCopy, text, r, BrokerNames(r.Removing()), BrokerNames(r.To))
}

// harmToWrites needs no further failure.
func (r result) harmToWrites() []Harm {
	switch {
	case r.inSync == 0:
		return r.harm(BelowMinISR, "%s keeps no replica that is in sync: the move cannot end until one has caught up", r)
	case r.shrinks() && len(r.To) < r.needed:
		return r.harm(BelowMinISR, "Brokers will reject all writes with acks=all to %s: its min.insync.replicas is %d", r.Topic, r.minISR)
	case r.inSync < r.needed:
		const text = "%s will have %s in sync, but writes with acks=all need %d: they fail, or the move does not end"
		return r.harm(BelowMinISR, text, r, human.Plural(r.inSync, "replica"), r.needed)
	case r.inSync < min(len(r.To), r.wasInSync):
		return r.harm(FewerInSync, "%s loses a replica that is in sync, and keeps one that is not", r)
	case r.shrinks() && !r.knowsMinISR():
		return r.harm(UnknownMinISR, "It is unknown whether %s keeps enough replicas in sync for its min.insync.replicas", r)
	}
	return nil
}

func (r result) harmToFactor() []Harm {
	if !r.shrinks() {
		return nil
	}
	return r.harm(FewerReplicas, "%s will have %s instead of %d", r, human.Plural(len(r.To), "replica"), len(r.From))
}

func (r result) harmToSpare() []Harm {
	switch {
	case !r.shrinks():
		return nil
	case len(r.To) == 1:
		return r.harm(NoSpare, "%s keeps a single replica: it is offline whenever %s stops", r, admin.NodeName(r.To[0]))
	case len(r.To) == r.needed:
		return r.harm(NoSpare, "Writes with acks=all to %s will fail if one of its brokers stops: min.insync.replicas is %d", r, r.minISR)
	}
	return nil
}

func (r result) harmToRacks() (all []Harm) {
	rackOf := r.guard.rackOf
	before := countRacks(r.From, rackOf)
	switch after := countRacks(r.To, rackOf); {
	case after >= min(before, len(r.To)):
	case after == 1:
		all = r.harm(FewerRacks, "All replicas of %s will be in rack %s: it is offline if that rack fails", r, rackOf(r.To[0]))
	default:
		all = r.harm(FewerRacks, "The %d replicas of %s will be in only %d racks", len(r.To), r, after)
	}
	adding := r.Adding()
	if i := slices.IndexFunc(adding, func(id int32) bool { return rackOf(id) == "" }); i >= 0 && r.guard.hasRacks {
		const text = "%s gets a replica on %s, which has no broker.rack: it may share a rack with another replica"
		all = append(all, r.harm(UnknownRack, text, r, admin.NodeName(adding[i]))...)
	}
	return all
}

// countRacks counts a broker with an unknown rack as a rack of its own.
func countRacks(replicas []int32, rackOf func(int32) string) int {
	var racks []string
	for _, id := range replicas {
		if rack := rackOf(id); rack == "" || !slices.Contains(racks, rack) {
			racks = append(racks, rack)
		}
	}
	return len(racks)
}

// harmOfStall names a move that the controller may hold. Whether it does depends on its mode and version.
func (r result) harmOfStall() []Harm {
	switch {
	case r.partition.Offline():
		return r.harm(MayStall, "%s has no leader: its move only ends when it has one", r)
	case r.MayStall:
		const text = "%s keeps a replica that is down or out of sync: some versions of Kafka end its move only when that replica is in sync"
		return r.harm(MayStall, text, r)
	}
	return nil
}

// judgeCancellation knows that a cancellation deletes the new replicas at once, even if no other one is in sync. With ZooKeeper, the
// controller always permits that. In KRaft mode, it does so if the topic allows unclean elections (KAFKA-14424).
func (g *guard) judgeCancellation(o Ongoing) {
	g.judgeDirCancellation(o)
	if !o.ChangesBrokers() {
		return
	}
	t, _ := g.Topic(o.Topic)
	p, exists := g.Partition(o.TopicPartition)
	if why := g.Unread[admin.UnreadTopics]; !exists && why != "" {
		g.refuse(o.TopicPartition, LastCopy, fmt.Errorf("it is unknown which replicas of %s are in sync: %s", o.TopicPartition, why))
	}
	if !exists { // with ZooKeeper, the deletion of a topic waits for its moves
		return
	}
	if !sameBrokers(p.Replicas, o.Replicas) {
		g.refuse(o.TopicPartition, Outdated, fmt.Errorf("the brokers report other replicas for %s than the controller", o.TopicPartition))
		return
	}
	r := g.resultOf(Reassignment{TopicPartition: o.TopicPartition, From: p.Replicas, To: o.Origin()}, t, p)
	g.Harms = append(g.Harms, r.harmOfCancellation()...)
}

// harmOfCancellation relies only on old replicas that are live and in the ISR. Without one, even an incomplete new replica may have the
// last copy of its records.
func (r result) harmOfCancellation() []Harm {
	complete := slices.DeleteFunc(r.Removing(), func(id int32) bool { return !mayBeComplete(r.partition, id) })
	begun := slices.DeleteFunc(r.Removing(), func(id int32) bool { return r.guard.isEmpty(r.TopicPartition, id) })
	isStale := func(id int32) bool { return r.guard.Serves(id) && !r.guard.isOnFailedDir(r.TopicPartition, id) } // while none is in sync
	inSync := human.Plural(r.inSync, "replica")
	switch {
	case r.inSync == 0 && len(complete) > 0:
		const text = "A cancellation would delete the last copy of %s that is known to be in sync, on %s: first bring %s in sync"
		return r.harm(LastCopy, text, r, BrokerNames(complete), oneOf(r.To))
	case r.guard.Mode == admin.ModeKRaft && len(r.partition.ISR) == 0 && r.partition.Offline(): // Kafka 4 only lists eligible replicas
		return r.harm(Rejected, "Kafka only cancels the move of %s safely when it has a leader: first start %s", r, oneOf(r.To))
	case r.inSync == 0 && len(begun) > 0:
		const text = "A cancellation would delete the records of %s on %s, and no old replica is live and in sync: first bring %s in sync"
		return r.harm(LastCopy, text, r, BrokerNames(begun), oneOf(r.To))
	case r.inSync == 0 && slices.ContainsFunc(r.To, isStale):
		return r.harm(LastCopy, "A cancellation could elect a replica of %s that is out of sync: first bring %s in sync", r, oneOf(r.To))
	case len(complete) == 0 && r.inSync < r.needed:
		const text = "Without its move, %s keeps %s in sync, and writes with acks=all still fail: they need %d"
		return r.harm(StillRefuses, text, r, inSync, r.needed)
	case len(complete) == 0:
	case r.inSync < r.needed:
		const text = "After a cancellation, %s has %s in sync, and writes with acks=all fail: they need %d"
		return r.harm(BelowMinISR, text, r, inSync, r.needed)
	case r.inSync < len(r.To) && !r.knowsMinISR():
		const text = "After a cancellation, %s has %s in sync, and it is unknown whether that is enough for its min.insync.replicas"
		return r.harm(UnknownMinISR, text, r, inSync)
	}
	return nil
}

func oneOf(brokers []int32) string {
	if len(brokers) == 1 {
		return BrokerNames(brokers)
	}
	return "one of " + BrokerNames(brokers)
}

func (g *guard) judgeDirCancellation(o Ongoing) {
	var affected []int32
	for _, d := range o.Dirs {
		if g.Dirs[d.Broker].PausesRetention && !slices.Contains(o.Adding, d.Broker) {
			affected = append(affected, d.Broker)
		}
	}
	if len(affected) > 0 {
		const text = "Restart %s afterwards if it is older than Kafka 4.2: " +
			"until then, it applies no retention or compaction to %s (KAFKA-19458)"
		g.Harms = append(g.Harms, newHarm(o.TopicPartition, RetentionPaused, fmt.Sprintf(text, BrokerNames(affected), o.TopicPartition)))
	}
}
