package admin

import (
	"cmp"
	"slices"

	"kdrill/admin/values/election"
)

// Succession answers which broker can lead an offline partition, and what each choice loses.
type Succession struct {
	// Complete has the replicas with every committed record. It is empty if Kafka does not know them.
	Complete []int32
	// Awaited has the brokers without which the partition gets no such leader. It is empty if any of several would do.
	Awaited []int32
	// Best is the broker in Complete that should return first, or -1.
	Best int32
	// Pending is the running replica that wins as soon as a controller acts, or -1.
	Pending int32
	// IsStranded reports that Kafka has forgotten the complete replicas, so only an unclean election gives the partition a leader.
	IsStranded bool
	// Emptied is the last leader if it runs again with fewer records than were committed, or -1. Kafka still lets it lead.
	Emptied int32
	// NeedsUnclean reports that Kafka takes another replica for complete, so those in Complete lead only by an unclean election.
	NeedsUnclean bool

	in        *Snapshot
	partition TopicPartition
	election  election.State
}

// Prospect is what the return of one broker does for an offline partition.
type Prospect uint8

// The prospects, the best first.
const (
	LeadsAtOnce   Prospect = iota // the partition gets a leader with every committed record
	LeadsIfClean                  // the same, but only if the broker has stopped cleanly, which is unknown
	NeedsOthers                   // it has the records, but Kafka waits for another replica
	StaysBehind                   // it lacks records, and is not elected
	LeadsWithLoss                 // the partition gets a leader that lacks records
)

// Election returns what the controller knows about one of the topic's partitions.
func (t *Topic) Election(p *Partition) election.State {
	e := election.State{Replicas: p.Replicas, ISR: p.ISR, AllowsUnclean: t.AllowsUnclean, LastLeader: -1}
	if p.Eligible != nil {
		e.HasELR, e.Eligible, e.LastLeader = true, p.Eligible.Replicas, p.Eligible.LastLeader
	}
	return e
}

// SuccessionOf returns the succession of an offline partition of t.
func (s *Snapshot) SuccessionOf(t *Topic, p *Partition) Succession {
	e := t.Election(p).AfterFailover(p.LastLeader(), s.Serves)
	u := Succession{Complete: e.Complete(), Best: -1, Emptied: -1, in: s, partition: TopicPartition{t.Name, p.ID}, election: e}
	u.IsStranded = len(u.Complete) == 0 && e.HasELR
	u.NeedsUnclean = p.hasDeadLeader
	u.Pending, _ = e.Winner(s.Serves)
	if end := u.EndOf(e.LastLeader); end >= 0 && end < u.committedEnd(p) {
		u.Emptied, u.Complete = e.LastLeader, Without(u.Complete, []int32{e.LastLeader})
	}

	away := slices.DeleteFunc(slices.Clone(u.Complete), s.Serves)
	if len(away) == 0 || slices.Contains(u.Complete, u.Pending) {
		return u
	}

	u.Best = slices.MinFunc(away, u.compare)
	switch {
	case len(e.ISR) > 1:
	case u.ProspectOf(u.Best) == LeadsAtOnce:
		u.Awaited = []int32{u.Best}
	default: // once all of them are back, either one is still eligible, or the last leader may lead
		u.Awaited = slices.Sorted(slices.Values(away))
	}
	return u
}

// committedEnd returns the greatest high watermark that was seen, or -1.
func (u Succession) committedEnd(p *Partition) int64 {
	end := p.End
	for _, former := range u.in.FormerEnds {
		if former.TopicPartition == u.partition {
			end = max(end, former.Offset)
		}
	}
	return end
}

// LeadsAfter reports whether a replica leads once some brokers have returned.
func (u Succession) LeadsAfter(replica int32, brokers []int32) bool {
	winner, _ := u.winnerAfter(brokers...)
	return winner >= 0 && winner == replica
}

// UndoElection gives an offline partition the replicas that were complete before Kafka elected a broker that was already dead.
func (p *Partition) UndoElection(before *Partition) {
	p.ISR, p.Eligible, p.hasDeadLeader = before.ISR, before.Eligible, true
}

// compare puts the safest return first. Among equals, the broker that ended last has missed the least.
func (u Succession) compare(a, b int32) int {
	_, groundOfA := u.winnerAfter(a)
	_, groundOfB := u.winnerAfter(b)
	endOfA, endOfB := MustBroker(u.in, a).missingSince, MustBroker(u.in, b).missingSince
	return cmp.Or(cmp.Compare(groundOfA, groundOfB), endOfB.Compare(endOfA))
}

// ProspectOf returns what the return of one replica does by itself.
func (u Succession) ProspectOf(broker int32) Prospect {
	winner, _ := u.winnerAfter(broker)
	isEligible := slices.Contains(u.election.Eligible, broker)
	switch {
	case slices.Contains(u.Complete, winner):
		return LeadsAtOnce
	case isEligible && u.in.EndingOf(broker) == EndingUnknown:
		return LeadsIfClean
	case winner >= 0:
		return LeadsWithLoss
	case slices.Contains(u.Complete, broker):
		return NeedsOthers
	}
	return StaysBehind
}

// winnerAfter returns the leader after some brokers have returned. An unknown ending counts as a crash.
func (u Succession) winnerAfter(brokers ...int32) (int32, election.Ground) {
	e := u.election
	for _, id := range brokers {
		if !u.in.Serves(id) && !u.in.EndingOf(id).IsClean() {
			e = e.AfterCrash(id)
		}
	}
	return e.Winner(func(id int32) bool { return slices.Contains(brokers, id) || u.in.Serves(id) })
}

// LosesWithDisks reports whether committed records are lost if some brokers return with empty disks, and then the other replicas.
func (u Succession) LosesWithDisks(emptied []int32) bool {
	if len(Without(u.Complete, emptied)) == 0 {
		return true
	}

	u.election.ISR = Without(u.election.ISR, emptied) // the controller removes them while another member is left
	for _, id := range emptied {
		u.election = u.election.AfterCrash(id)
	}
	winner, _ := u.winnerAfter(emptied...)
	if winner < 0 {
		winner, _ = u.winnerAfter(u.election.Replicas...)
	}
	return slices.Contains(emptied, winner)
}

// EndOf returns the end of a running replica's log, or -1 if it is unknown.
func (u Succession) EndOf(broker int32) int64 {
	if end, isKnown := u.in.ReplicaEnds[broker][u.partition]; isKnown && u.in.Serves(broker) {
		return end.Offset
	}
	return -1
}

// Longest returns the running replica with the most records, which loses the least in an unclean election. It returns -1 if none runs.
// Among equals, and while the ends are unknown, it is the one that Kafka would elect.
func (u Succession) Longest() int32 {
	running := slices.DeleteFunc(slices.Clone(u.election.Replicas), func(id int32) bool { return !u.in.Serves(id) })
	if len(running) == 0 {
		return -1
	}
	if u.EndOf(running[0]) < 0 {
		return running[0]
	}
	return slices.MaxFunc(running, func(a, b int32) int { return cmp.Compare(u.EndOf(a), u.EndOf(b)) })
}

// KnowsAllEnds reports whether every replica runs, and has reported the end of its log.
func (u Succession) KnowsAllEnds() bool {
	return !slices.ContainsFunc(u.election.Replicas, func(id int32) bool { return u.EndOf(id) < 0 })
}

// EndingOf returns how a broker's last process has ended.
func (s *Snapshot) EndingOf(broker int32) Ending {
	if b, isKnown := s.Broker(broker); isKnown {
		return b.ending
	}
	return EndingUnknown
}

// Awaits returns the brokers that must return before a partition of t gets a leader again. See [Succession.Awaited].
func (s *Snapshot) Awaits(t *Topic, p *Partition) []int32 {
	if !p.Offline() {
		return nil
	}
	return s.SuccessionOf(t, p).Awaited
}

// Awaited returns the number of partitions that wait for each broker, and the number of those that wait for any.
func (s *Snapshot) Awaited() (byBroker map[int32]int, partitions int) {
	byBroker = map[int32]int{}
	if s.Counted().Offline == 0 {
		return byBroker, 0
	}

	for _, t := range s.Topics {
		if t.Totals().Offline == 0 {
			continue
		}
		for i := range t.Partitions {
			awaited := s.Awaits(t, &t.Partitions[i])
			partitions += min(len(awaited), 1)
			for _, id := range awaited {
				byBroker[id]++
			}
		}
	}
	return byBroker, partitions
}
