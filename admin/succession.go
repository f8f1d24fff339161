package admin

import (
	"cmp"
	"slices"

	"kdrill/admin/values/election"
	"kdrill/admin/values/logs"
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
	// Emptied has the replicas that Kafka takes for complete, although their logs have lost records. It still lets them lead.
	Emptied []int32
	// NeedsUnclean reports that Kafka takes another replica for complete, so those in Complete lead only by an unclean election.
	NeedsUnclean bool

	in        *Snapshot
	partition TopicPartition
	election  election.State
	failed    []int32 // replicas in failed log directories of running brokers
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
	u := Succession{Complete: e.Complete(), Best: -1, in: s, partition: TopicPartition{t.Name, p.ID}, election: e}
	u.IsStranded = len(u.Complete) == 0 && e.HasELR
	u.NeedsUnclean = p.hasDeadLeader
	u.failed = slices.DeleteFunc(slices.Clone(p.OfflineReplicas), func(id int32) bool { return !s.Serves(id) })
	u.Pending, _ = e.Winner(s.Serves)
	u.dropEmptied(p)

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

// dropEmptied moves the replicas that have lost records from Complete to Emptied. If none remains, the best copies take their place.
func (u *Succession) dropEmptied(p *Partition) {
	stored := u.in.disks[u.partition]
	for _, id := range u.Complete {
		own, isStored := stored[id]
		hasLostTo := func(other int32) bool { return own.HasLost(stored[other]) }
		isShortLeader := id == u.election.LastLeader && u.EndOf(id) >= 0 && u.EndOf(id) < u.committedEnd(p)
		if isShortLeader || (isStored && slices.ContainsFunc(p.Replicas, hasLostTo)) {
			u.Emptied = append(u.Emptied, id)
		}
	}
	if len(u.Emptied) == 0 {
		return
	}

	if u.Complete = Without(u.Complete, u.Emptied); len(u.Complete) > 0 {
		return
	}
	for _, id := range Without(p.Replicas, u.Emptied) {
		isBetter := func(other int32) bool { return stored[other].IsAhead(stored[id].Log) == logs.Yes }
		if stored[id].End > 0 && !slices.ContainsFunc(p.Replicas, isBetter) {
			u.Complete, u.NeedsUnclean = append(u.Complete, id), true
		}
	}
}

// HasAllOf reports whether the disks show that one replica has every record of another.
func (u Succession) HasAllOf(replica, other int32) bool {
	own, isKnown := u.in.disks[u.partition][replica]
	its, isOtherKnown := u.in.disks[u.partition][other]
	isSame := own.Last() == its.Last() // also if retention has left no record to compare
	return isKnown && isOtherKnown && (isSame || own.Has(its.Last()) == logs.Yes)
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

// EmptiedWinner returns the emptied replica that leads once some brokers have returned, in whichever order, or -1.
func (u Succession) EmptiedWinner(brokers []int32) int32 {
	winner, _ := u.winnerAfter(Without(brokers, u.Emptied)...)
	if winner < 0 {
		winner, _ = u.winnerAfter(brokers...)
	}
	if !slices.Contains(u.Emptied, winner) {
		return -1
	}
	return winner
}

// UndoElection gives an offline partition the replicas that were complete before Kafka elected a broker that was already dead.
func (p *Partition) UndoElection(before *Partition) {
	p.ISR, p.Eligible, p.hasDeadLeader = before.ISR, before.Eligible, true
}

// compare puts the safest return first. Among equals, the disks decide, or else the broker that ended last has missed the least.
func (u Succession) compare(a, b int32) int {
	_, groundOfA := u.winnerAfter(a)
	_, groundOfB := u.winnerAfter(b)
	endOfA, endOfB := MustBroker(u.in, a).missingSince, MustBroker(u.in, b).missingSince
	byLog := 0
	switch stored := u.in.disks[u.partition]; logs.Yes {
	case stored[a].IsAhead(stored[b].Log):
		byLog = -1
	case stored[b].IsAhead(stored[a].Log):
		byLog = 1
	}
	return cmp.Or(cmp.Compare(groundOfA, groundOfB), byLog, endOfB.Compare(endOfA))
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

// LogOf returns the log of a running replica. Its end is -1 if it is unknown.
func (u Succession) LogOf(broker int32) logs.Log {
	if end, isKnown := u.in.ReplicaEnds[broker][u.partition]; isKnown && u.in.Serves(broker) {
		return end.Log()
	}
	return logs.Log{End: -1}
}

// EndOf returns the end of a running replica's log, or -1 if it is unknown.
func (u Succession) EndOf(broker int32) int64 { return u.LogOf(broker).End }

// Electable returns the replicas that an unclean election can choose, in Kafka's order.
func (u Succession) Electable() []int32 {
	return slices.DeleteFunc(Without(u.election.Replicas, u.failed), func(id int32) bool { return !u.in.Serves(id) })
}

// Newest returns the electable replica with the newest records, which loses the least in an unclean election, or -1. It is the one that
// Kafka would elect, unless another one is known to be ahead.
func (u Succession) Newest() int32 {
	best := int32(-1)
	for _, id := range u.Electable() {
		if best < 0 || u.LogOf(id).IsAhead(u.LogOf(best)) == logs.Yes {
			best = id
		}
	}
	return best
}

// IsNewestOf reports whether none of some replicas can be ahead of one.
func (u Succession) IsNewestOf(broker int32, replicas []int32) bool {
	mayBeAhead := func(id int32) bool { return id != broker && u.LogOf(id).IsAhead(u.LogOf(broker)) != logs.No }
	return u.EndOf(broker) >= 0 && !slices.ContainsFunc(replicas, mayBeAhead)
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
