package reassign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/shell"
)

// Change is a request to the cluster, before it is sent.
type Change struct {
	Start     []Reassignment
	Cancel    []Ongoing
	DiskLimit int // percent; 0 for the default
	// Assumed applies to directories that may be on one file system. Copies that begin together need [planner.Shared].
	Assumed planner.Sharing
}

// Outcome is the cluster after a [Change].
type Outcome struct {
	// Start has the moves in their order, with the present replicas and sizes, and with a directory wherever a broker has a choice.
	Start []Reassignment
	// PeakDisk has the percentage of each growing broker's fullest directory, if all new replicas arrive before an old one is deleted.
	PeakDisk map[int32]int
	Harms    []Harm

	disks map[int32]*planner.Disks
}

// Guard returns the consequences of a change. It is a pure function, and the only place that judges a change of replicas.
func Guard(s State, c Change) Outcome {
	g := guard{State: s, change: c, isMoving: map[admin.TopicPartition]bool{}}
	g.Outcome = Outcome{Start: slices.Clone(c.Start), PeakDisk: map[int32]int{}}
	g.disks = map[int32]*planner.Disks{}
	g.hasRacks = slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.Rack != "" })
	for _, o := range s.Ongoing {
		g.isMoving[o.TopicPartition] = true
	}
	var possible []*Reassignment
	for i := range g.Start {
		if g.judgeStart(&g.Start[i]) {
			possible = append(possible, &g.Start[i])
		}
	}
	slices.SortStableFunc(possible, func(a, b *Reassignment) int { return cmp.Compare(b.Size, a.Size) })
	for _, r := range possible {
		g.reserveDirs(r)
	}
	for id, disks := range g.disks {
		g.PeakDisk[id] = disks.Peak()
	}
	for _, o := range c.Cancel {
		g.judgeCancellation(o)
	}
	return g.Outcome
}

// refusal returns the first harm that no confirmation can permit.
func (o Outcome) refusal() (Harm, bool) {
	if i := slices.IndexFunc(o.Harms, Harm.IsRefusal); i >= 0 {
		return o.Harms[i], true
	}
	return Harm{}, false
}

// blocked returns the first harm of each partition that is a refusal, or else not accepted.
func (o Outcome) blocked(accepts func(Harm) bool) map[admin.TopicPartition]Harm {
	all := map[admin.TopicPartition]Harm{}
	for _, h := range o.Harms {
		earlier, isBlocked := all[h.TopicPartition]
		if h.IsRefusal() && !earlier.IsRefusal() || !isBlocked && !accepts(h) {
			all[h.TopicPartition] = h
		}
	}
	return all
}

type guard struct {
	State
	Outcome

	change   Change
	isMoving map[admin.TopicPartition]bool
	hasRacks bool
}

func (g *guard) refuse(at admin.TopicPartition, kind HarmKind, err error) {
	g.Harms = append(g.Harms, Harm{TopicPartition: at, Kind: kind, Err: err})
}

// judgeStart updates a move with the present state, and reports whether it is possible.
func (g *guard) judgeStart(r *Reassignment) bool {
	t, _ := g.Topic(r.Topic)
	p, exists := g.Partition(r.TopicPartition)
	if !exists || !r.isOfTopic(t.ID) || !sameBrokers(p.Replicas, r.From) && !sameBrokers(p.Replicas, r.To) {
		g.refuse(r.TopicPartition, Outdated, fmt.Errorf("%s was moved or deleted since the plan was made", r))
		return false
	}
	r.From = p.Replicas
	r.Leader = p.Leader
	r.Dirs = g.locate(*r)
	r.MayStall = p.Offline() || g.countLiveCopies(r.TopicPartition, r.To) < len(r.To)
	if p.Size >= 0 {
		r.Size = p.Size
	}
	result := g.resultOf(*r, t, p)
	if !r.changesList() {
		return true
	}
	if kind, err := g.findRefusal(result); err != nil {
		g.refuse(r.TopicPartition, kind, err)
		return false
	}
	if !sameBrokers(r.From, r.To) {
		g.Harms = append(g.Harms, result.harms()...)
	}
	return true
}

// locate returns the directories that a move still has to change, each with the present directory of its replica.
func (s State) locate(r Reassignment) (all []DirMove) {
	for _, d := range r.Dirs {
		switch now := s.Dirs[d.Broker]; {
		case !slices.Contains(r.From, d.Broker): // the broker may still list a former replica, which it is about to delete
			d.From = ""
		case now.isKnown():
			d.From, _ = now.find(r.TopicPartition)
		}
		if d.From != d.To {
			all = append(all, d)
		}
	}
	return all
}

func (g *guard) findRefusal(r result) (HarmKind, error) {
	if g.isMoving[r.TopicPartition] {
		return Outdated, fmt.Errorf("%s is already moving", r)
	}
	for _, id := range r.To {
		b, _ := g.Broker(id)
		isNew := !slices.Contains(r.From, id)
		switch {
		case g.Serves(id) && b.IsCordoned(): // KAFKA-20832, ReplicationControlManager.validateManualPartitionAssignment
			const text = "%s is cordoned, so Kafka rejects a new list of replicas for %s that names it: " +
				"leave it out, or remove its cordoned.log.dirs (kdrill broker alter)"
			return Rejected, fmt.Errorf(text, admin.NodeName(id), r)
		case g.Serves(id) && isNew && b.Retirement == admin.Leaving:
			return Rejected, fmt.Errorf("%s is leaving, so it gets no replica of %s", admin.NodeName(id), r)
		case r.inSync == 0 && g.isOnFailedDir(r.TopicPartition, id):
			return LastCopy, fmt.Errorf("%s would depend on a failed log directory of %s: name another broker", r, admin.NodeName(id))
		case g.Serves(id):
		case isNew:
			return Rejected, errors.New(describeAbsence(g.Snapshot, id))
		case r.inSync == 0 && r.wasInSync > 0:
			return LastCopy, fmt.Errorf("%s would depend on a broker that may be dead: %w", r, notServing(g.Snapshot, id))
		case g.IsSilent(id) && r.reliesOn(id):
			return SilentBroker, fmt.Errorf("%s would depend on a broker that may be dead: %w", r, notServing(g.Snapshot, id))
		}
	}
	if err := r.requireNoEmptyLeader(); err != nil {
		return LastCopy, err
	}
	if err := r.requireRetention(); err != nil {
		return Retention, err
	}
	return "", nil
}

// requireNoEmptyLeader returns an error if a new replica could be elected without a further failure.
func (r result) requireNoEmptyLeader() error {
	if r.wasInSync > 0 || len(r.Adding()) == 0 {
		return nil
	}
	// With ZooKeeper, the last member of an ISR stays in it even if a cancellation deletes its replica.
	if deleted := without(r.Adding(), without(r.Adding(), r.partition.ISR)); len(deleted) > 0 {
		const text = "a deleted replica of %s on %s is still in the ISR, so Kafka would elect the empty new one: " +
			"first give the partition a leader (%s)"
		return fmt.Errorf(text, r, BrokerNames(deleted), shell.Command("kdrill elect --unclean", r.String()))
	}
	if eligible := r.eligibleNew(); len(eligible) > 0 {
		const text = "a deleted replica of %s on %s is still eligible, so Kafka would elect the empty new one: first start %s"
		return fmt.Errorf(text, r, BrokerNames(eligible), oneOf(r.From))
	}
	if r.guard.AllowsUnclean[r.Topic] {
		const text = "%s has no live replica in sync and allows unclean elections, so Kafka would elect an empty new replica: " +
			"first start %s, or set %s=false"
		return fmt.Errorf(text, r, oneOf(r.From), uncleanConfig)
	}
	return nil
}

// reliesOn reports whether a silent broker would replace a live copy or the leader. While the controller takes it for in sync, such a
// move ends at once and deletes the other copies.
func (r result) reliesOn(broker int32) bool {
	losesLeader := !r.partition.Offline() && !slices.Contains(r.To, r.partition.Leader)
	changesLeader := losesLeader || r.To[0] != r.From[0]
	return r.inSync < r.wasInSync || changesLeader && r.To[0] == broker
}

// reserveDirs counts the copies of a move, and names the directories of new replicas. Kafka would choose the directory with the fewest
// partitions, whatever its free space (KAFKA-2796).
func (g *guard) reserveDirs(r *Reassignment) {
	wanted := r.Dirs
	for _, id := range r.Adding() {
		if !slices.ContainsFunc(wanted, func(d DirMove) bool { return d.Broker == id }) {
			wanted = append(wanted, DirMove{Broker: id})
		}
	}
	r.Dirs = nil
	for _, d := range wanted {
		path, err := g.reserve(*r, d)
		if err != nil {
			r.Dirs = slices.DeleteFunc(wanted, func(d DirMove) bool { return d.To == "" })
			g.refuse(r.TopicPartition, NoRoom, err)
			return
		}
		if d.To = path; path != "" {
			r.Dirs = append(r.Dirs, d)
		}
	}
}

func (g *guard) reserve(r Reassignment, d DirMove) (path string, err error) {
	if !g.Serves(d.Broker) {
		return "", errors.New(describeAbsence(g.Snapshot, d.Broker))
	}
	if err := g.Dirs[d.Broker].Err; err != nil {
		return "", fmt.Errorf("could not read the log directories of %s: %w", admin.NodeName(d.Broker), err)
	}
	if d.From == "" && slices.Contains(r.From, d.Broker) {
		return "", fmt.Errorf("%s does not list its replica of %s in a working directory", admin.NodeName(d.Broker), r)
	}
	dirs := g.dirsOf(d.Broker)
	if g.disks[d.Broker] == nil {
		g.disks[d.Broker] = planner.NewDisks(d.Broker, dirs, g.change.DiskLimit, g.change.Assumed)
	}
	isKnown := slices.ContainsFunc(dirs, func(dir planner.Dir) bool { return dir.Total > 0 })
	if !isKnown && d.From == "" && r.Size != 0 {
		g.Harms = append(g.Harms, newHarm(r.TopicPartition, UnknownDisk, "the free space of "+admin.NodeName(d.Broker)+" is unknown"))
	}
	return g.disks[d.Broker].Reserve(r.TopicPartition, r.Size, d.To)
}
