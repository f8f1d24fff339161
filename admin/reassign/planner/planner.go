// Package planner decides which brokers get the replicas of partitions, and in which order.
//
// [New] copies a snapshot into a layout, makes the changes that the request demands, and then improves the layout step by step. No step
// breaks a limit: a partition keeps its number of racks and of replicas in sync, and a replica on a broker that is not new; a disk stays
// below its limit while old and new replicas exist together; and a broker that is down, cordoned or leaving gets nothing. The aims are, in
// this order: partitions in many racks, even bytes, even numbers of replicas, even leaders, even leaders after the loss of a broker or
// rack, and topics that are spread. A step for one aim never harms an earlier one. Work on an aim begins beyond its tolerance and ends
// well within it, so the result of a plan needs no further plan, unless its notes say so.
//
// The package has no clock and no client. The same input gives the same plan, on any goroutine.
package planner

import (
	"slices"

	"kdrill/admin"
)

// DefaultDiskLimit is the percentage up to which a plan fills a disk.
const DefaultDiskLimit = 85

const (
	tolerance     = 0.10 // a broker within this distance from its share is even
	lossTolerance = 0.20 // the same after a failure, when only brokers with the same partitions can take over
	precision     = 0.04 // work on an aim ends within this distance

	maxRounds = 12 // over all aims; with maxSweeps, it bounds the time
	maxSweeps = 40 // over all partitions, for one kind of step
)

// Request describes the wanted placement.
type Request struct {
	Partitions []admin.TopicPartition // only these may change
	// Fixed has the exact replicas of some partitions. Unless it is nil, the others change only if Brokers, Off or Factor demand it.
	Fixed   map[admin.TopicPartition][]int32
	Brokers []int32 // use only these; without Balance, each gets the same number of replicas and leaders of each topic
	Off     []int32 // use none of these
	Factor  int     // number of replicas; 0 keeps it
	Balance bool    // also move replicas that could stay

	DiskLimit int                              // percent; 0 for [DefaultDiskLimit]
	Writes    map[admin.TopicPartition]float64 // bytes per second, where they are known; nil if leaders are only counted
	Dirs      map[int32][]Dir                  // by broker; they replace those of the snapshot, which lack their replicas' sizes
}

// Plan is the result of a request.
type Plan struct {
	Moves   []Move         // in the order of the snapshot
	Brokers []BrokerChange // by id
	Notes   []string       // sentences about missing facts, and about aims that the plan does not reach
}

// Move gives a partition other replicas, or the same ones in another order.
type Move struct {
	admin.TopicPartition
	From, To []int32
	Size     int64 // of one replica, -1 unknown
}

// New returns the plan for a request, or an error if the request would break a limit.
func New(s *admin.Snapshot, r Request) (Plan, error) {
	l := newLayout(s, r)
	l.findFreshBrokers()
	before := l.loads()
	if err := l.placeRequired(); err != nil {
		return Plan{}, err
	}
	if r.Fixed == nil {
		l.pursueAims()
	}
	plan := Plan{Moves: l.moves(), Brokers: l.brokerChanges(before), Notes: l.notes()}
	isBalance := r.Fixed == nil && r.Balance
	if isBalance && len(plan.Moves) > 0 && l.leavesWorkForFreshBrokers() {
		plan.Notes = append(plan.Notes, secondBalanceNote)
	}
	return plan, nil
}

// pursueAims makes the changes that the request does not demand.
func (l *layout) pursueAims() {
	l.findOpenPartitions()
	l.setLeaderShares()
	l.setReplicaShares()
	isOptional := len(l.moves()) == 0
	before := l.overload()
	l.improve()
	l.improveOnFreshBrokers()
	if l.request.Balance {
		l.improveAsNextPlan()
	}
	if isOptional && l.followsNoise(before) {
		l.undoSteps()
	}
}

// improve works on the aims until no step is left.
func (l *layout) improve() {
	for range maxRounds {
		if !l.improveOnce() {
			return
		}
	}
}

// improveAsNextPlan leaves out the partitions that are only open because the request has changed them. A trade tries the smallest open
// replicas, so it may succeed with fewer of them.
func (l *layout) improveAsNextPlan() {
	open, smallFirst := l.open, l.smallFirst
	isClosed := func(p *partition) bool { return !l.mayChange(p) }
	if !slices.ContainsFunc(open, isClosed) {
		return
	}

	l.open = slices.DeleteFunc(slices.Clone(open), isClosed)
	l.smallFirst = slices.DeleteFunc(slices.Clone(smallFirst), isClosed)
	l.improve()
	l.open, l.smallFirst = open, smallFirst
}

// improveOnce works on each aim, and reports whether it has found a step.
func (l *layout) improveOnce() bool {
	steps := l.steps
	if l.movesFreely() {
		l.spreadRacks()
	}
	if l.spreadsTopics() {
		l.evenTopics()
	}
	l.evenBytes()
	if l.request.Balance {
		l.evenReplicas()
	}
	earlierSteps := l.steps
	l.evenLeaders()
	if l.request.Balance {
		l.copyForLoads()
	}
	l.leaderSteps += l.steps - earlierSteps
	if l.request.Balance {
		l.sweep(l.copyCandidates(), l.copyForTopic)
	}
	return l.steps > steps
}

// spreadsTopics reports whether equal numbers for each topic come before even bytes.
func (l *layout) spreadsTopics() bool { return len(l.request.Brokers) > 0 && !l.request.Balance }

// sweep calls step for all partitions, until it changes none.
func (l *layout) sweep(partitions []*partition, step func(*partition)) {
	for range maxSweeps {
		steps := l.steps
		for _, p := range partitions {
			step(p)
		}
		if l.steps == steps {
			return
		}
	}
}

func (l *layout) moves() (all []Move) {
	for _, p := range l.partitions {
		if !slices.Equal(p.from, p.replicas) {
			all = append(all, Move{TopicPartition: p.TopicPartition, From: p.state.Replicas, To: ids(p.replicas), Size: p.state.Size})
		}
	}
	return all
}

func ids(brokers []*broker) []int32 {
	all := make([]int32, len(brokers))
	for i, b := range brokers {
		all[i] = b.id
	}
	return all
}
