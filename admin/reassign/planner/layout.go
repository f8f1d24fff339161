package planner

import (
	"cmp"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"

	"kdrill/admin"
)

// layout is a placement with its totals. Only [layout.assign] changes replicas, so that the totals stay right.
type layout struct {
	request    Request
	brokers    []*broker // by id
	byID       map[int32]*broker
	receivers  []*broker // the brokers that may get replicas and leaders
	domains    []*domain
	partitions []*partition // in the order of the snapshot
	open       []*partition // those that the aims may change, shuffled
	smallFirst []*partition // the same by the cost of a copy, for a balance

	countsReplicas bool // no partition has a known size above 0
	totalShare     float64
	totalReplicas  int // on the receivers
	leaderShare    band
	cost           cost
	steps          int  // changes so far
	leaderSteps    int  // those that were for the load of leaders
	isWithinNoise  bool // the steps were undone: see [layout.followsNoise]
}

type broker struct {
	id       int32
	index    int
	rackName string
	alone    *domain
	rack     *domain // the same as alone if no other broker is in its rack
	disk     disk

	serves    bool
	stays     bool // the request lets it keep replicas
	isLeaving bool // its retirement has begun
	receives  bool
	looksNew  bool // it has far fewer replicas than the others
	isFresh   bool // see [layout.findFreshBrokers]
	lacksRack bool // it runs without a rack, although other brokers have one

	replicas  int
	weight    int64   // of its replicas
	share     float64 // the weight that it would have in an even cluster
	arriving  int64   // bytes that it has to copy
	led       int64   // load of the partitions that list it first
	inherited int64   // sum of the loads that it takes over from each domain
	survives  int64   // number of domains that do not contain it
}

// domain is a broker or rack that can fail.
type domain struct {
	name    string
	members []*broker
	heirs   []int64 // the load that each broker takes over, by index
	share   band    // the load of each survivor in an even cluster
}

type topic struct {
	name              string
	replicas, leaders []int32 // by index of the broker; nil for a single partition, which is always spread
	total             int     // replicas
}

type partition struct {
	admin.TopicPartition
	state    *admin.Partition
	topic    *topic
	from     []*broker
	replicas []*broker
	selected bool
	// mayBeAllFresh lets a step put all replicas on fresh brokers.
	mayBeAllFresh bool

	size   int64 // bytes of a replica; the mean if they are unknown
	weight int64 // the size, as far as it matters for even bytes
	load   int64 // the work of its leader
	order  uint64
}

func newLayout(s *admin.Snapshot, r Request) *layout {
	l := &layout{request: r}
	l.addBrokers(s)
	l.addDomains()
	for _, t := range s.Topics {
		l.addTopic(t)
	}
	selected := make(map[admin.TopicPartition]bool, len(r.Partitions))
	for _, at := range r.Partitions {
		selected[at] = true
	}
	l.setWeights()
	l.setLoads()
	for _, p := range l.partitions {
		p.selected = selected[p.TopicPartition]
		l.count(p, 1)
	}
	l.findBrokersWithoutRack()
	return l
}

// addBrokers also adds the brokers that only lists of replicas still name.
func (l *layout) addBrokers(s *admin.Snapshot) {
	l.byID = map[int32]*broker{}
	for _, b := range s.Brokers {
		dirs, isNamed := l.request.Dirs[b.ID]
		if !isNamed {
			dirs = DirsOf(&b)
		}
		l.byID[b.ID] = &broker{id: b.ID, rackName: b.Rack, serves: s.Serves(b.ID), disk: newDisk(b.ID, dirs, l.request.DiskLimit)}
		l.byID[b.ID].isLeaving = b.Retirement == admin.Leaving
	}
	for _, t := range s.Topics {
		for i := range t.Partitions {
			l.addMissing(t.Partitions[i].Replicas)
		}
	}
	for _, replicas := range l.request.Fixed {
		l.addMissing(replicas)
	}
	for i, id := range slices.Sorted(maps.Keys(l.byID)) {
		b := l.byID[id]
		isNamed := len(l.request.Brokers) == 0 || slices.Contains(l.request.Brokers, id)
		b.index = i
		b.stays = isNamed && !slices.Contains(l.request.Off, id)
		b.receives = b.serves && b.stays && !b.disk.cordoned && !b.isLeaving
		l.brokers = append(l.brokers, b)
		if b.receives {
			l.receivers = append(l.receivers, b)
		}
	}
	settleSizes(l.brokers)
}

func (l *layout) addMissing(replicas []int32) {
	for _, id := range replicas {
		if l.byID[id] == nil {
			l.byID[id] = &broker{id: id, disk: newDisk(id, nil, 0)}
		}
	}
}

func (l *layout) addDomains() {
	add := func(name string, members ...*broker) *domain {
		d := &domain{name: name, members: members, heirs: make([]int64, len(l.brokers))}
		l.domains = append(l.domains, d)
		return d
	}
	racks := map[string][]*broker{}
	for _, b := range l.brokers {
		b.alone = add(admin.NodeName(b.id), b)
		b.rack = b.alone
		racks[b.rackName] = append(racks[b.rackName], b)
	}
	for _, name := range slices.Sorted(maps.Keys(racks)) {
		if members := racks[name]; name != "" && len(members) > 1 {
			rack := add("rack "+name, members...)
			for _, b := range members {
				b.rack = rack
			}
		}
	}
	for _, b := range l.brokers {
		b.survives = int64(len(l.domains) - 1)
		if b.rack != b.alone {
			b.survives--
		}
	}
}

func (d *domain) contains(b *broker) bool { return b.alone == d || b.rack == d }

func (l *layout) addTopic(from *admin.Topic) {
	t := &topic{name: from.Name}
	if len(from.Partitions) > 1 {
		t.replicas = make([]int32, len(l.brokers))
		t.leaders = make([]int32, len(l.brokers))
	}
	name := fnv.New64a()
	_, _ = name.Write([]byte(t.name)) // a hash does not fail
	shuffle := rand.NewPCG(name.Sum64(), 0)
	for i := range from.Partitions {
		state := &from.Partitions[i]
		if len(state.Replicas) == 0 {
			continue
		}
		p := &partition{state: state, topic: t, from: l.lookUp(state.Replicas), order: shuffle.Uint64()}
		p.TopicPartition = admin.TopicPartition{Topic: t.name, Partition: state.ID}
		p.replicas = slices.Clone(p.from)
		l.partitions = append(l.partitions, p)
	}
}

func (l *layout) lookUp(replicas []int32) []*broker {
	brokers := make([]*broker, len(replicas))
	for i, id := range replicas {
		brokers[i] = l.byID[id]
	}
	return brokers
}

// setWeights gives tiny partitions no weight. Moving them would not even out bytes, so they are free for the other aims.
func (l *layout) setWeights() {
	const tinyShare = 1000 // of the mean size
	var total, known int64
	for _, p := range l.partitions {
		if p.state.Size >= 0 {
			total += p.state.Size
			known++
		}
	}
	l.countsReplicas = total == 0
	mean := total / max(known, 1)
	for _, p := range l.partitions {
		p.size = p.state.Size
		if p.size < 0 {
			p.size = mean
		}
		if l.countsReplicas {
			p.weight = 1
		} else if p.size >= mean/tinyShare {
			p.weight = p.size
		}
	}
}

// idleLoad is the load of a leader without writes.
const idleLoad = 16

// setLoads lets writes make up four fifths of the load of a busy cluster. A trickle hardly counts.
func (l *layout) setLoads() {
	const trickle = 10_000 // bytes per second that count as much as an idle leader
	total := 0.0
	for _, p := range l.partitions {
		total += l.request.Writes[p.TopicPartition]
	}
	unit := max(trickle, total/float64(max(len(l.partitions), 1))/4)
	for _, p := range l.partitions {
		p.load = idleLoad + int64(idleLoad*l.request.Writes[p.TopicPartition]/unit)
	}
}

// findOpenPartitions shuffles the partitions, so that a new broker gets a sample of all topics and sizes.
func (l *layout) findOpenPartitions() {
	for _, p := range l.partitions {
		if l.mayChange(p) || !slices.Equal(p.from, p.replicas) {
			l.open = append(l.open, p)
		}
	}
	slices.SortFunc(l.open, func(a, b *partition) int { return cmp.Compare(a.order, b.order) })
	if l.request.Balance {
		bySize := func(a, b *partition) int { return cmp.Or(cmp.Compare(a.size, b.size), cmp.Compare(a.order, b.order)) }
		l.smallFirst = slices.SortedFunc(slices.Values(l.open), bySize)
	}
}

// mayChange reports whether the aims may change a partition that the request leaves as it is.
func (l *layout) mayChange(p *partition) bool {
	return p.selected && l.movesFreely() && l.isSettled(p) && !slices.ContainsFunc(p.replicas, (*broker).isCordoned)
}

// movesFreely reports whether the request allows copies and new leaders that it does not demand.
func (l *layout) movesFreely() bool { return l.request.Balance || len(l.request.Brokers) > 0 }

// isSettled reports whether a move of the partition would end, and has a known cost. A replica that is out of sync can block it.
func (l *layout) isSettled(p *partition) bool {
	hasSize := p.state.Size >= 0 || l.countsReplicas
	lags := func(b *broker) bool { return !b.serves || !p.isComplete(b) }
	return hasSize && !p.state.Offline() && !slices.ContainsFunc(p.replicas, lags)
}

// isCordoned reports whether no new list of replicas may name the broker. Since KAFKA-20832, the controller rejects such a list even if
// the broker only keeps its replica.
func (b *broker) isCordoned() bool { return b.disk.cordoned }

// isComplete reports whether a replica has all records, or gets them by the move.
func (p *partition) isComplete(b *broker) bool {
	isEligible := p.state.Eligible != nil && slices.Contains(p.state.Eligible.Replicas, b.id)
	return slices.Contains(p.state.ISR, b.id) || isEligible || p.state.Opaque() || p.isNew(b)
}

// isNew reports whether a broker has to copy the partition to get a replica.
func (p *partition) isNew(b *broker) bool { return !slices.Contains(p.from, b) }

func (p *partition) has(b *broker) bool { return slices.Contains(p.replicas, b) }

// assign gives a partition other replicas. It does not keep the slice.
func (l *layout) assign(p *partition, replicas []*broker) {
	l.count(p, -1)
	p.replicas = append(p.replicas[:0], replicas...)
	l.count(p, 1)
}

// replace moves one replica, which keeps its place in the list.
func (l *layout) replace(p *partition, from, to *broker) {
	replicas := slices.Clone(p.replicas)
	replicas[slices.Index(replicas, from)] = to
	l.assign(p, replicas)
	l.steps++
}

// count adds a partition to the totals, or subtracts it if sign is -1.
func (l *layout) count(p *partition, sign int) {
	for _, b := range p.replicas {
		b.replicas += sign
		b.weight += int64(sign) * p.weight
		if p.isNew(b) {
			b.arriving += int64(sign) * p.size
		}
		if p.topic.replicas != nil {
			p.topic.replicas[b.index] += int32(sign)
		}
	}
	p.topic.total += sign * len(p.replicas)
	if len(p.replicas) > 0 {
		l.countLeader(p, sign)
	}
}

// on returns the number of the topic's replicas on a broker.
func (t *topic) on(b *broker) int {
	if t.replicas == nil {
		return 0
	}
	return int(t.replicas[b.index])
}

// ledBy returns the number of the topic's partitions that list a broker first.
func (t *topic) ledBy(b *broker) int {
	if t.leaders == nil {
		return 0
	}
	return int(t.leaders[b.index])
}

// gain returns how many more replicas of the topic the source of a move has than its destination.
func (t *topic) gain(from, to *broker) int {
	if t.replicas == nil {
		return 1
	}
	return t.on(from) - t.on(to)
}

// inRackOf counts the replicas in the rack of a broker, except for one.
func inRackOf(b *broker, replicas []*broker, except *broker) (n int) {
	for _, other := range replicas {
		if other != except && other.rack == b.rack {
			n++
		}
	}
	return n
}

// mayReplace reports whether the limits allow a move of one replica.
func (p *partition) mayReplace(from, to *broker) bool {
	if !to.receives || p.has(to) {
		return false
	}
	keepsSpread := p.keepsRacks(from, to) && p.keepsProvenBroker(from, to)
	return keepsSpread && p.isComplete(to) && p.fits(to)
}

func (p *partition) keepsRacks(from, to *broker) bool {
	return inRackOf(to, p.replicas, from) <= inRackOf(from, p.replicas, from) && !p.leavesKnownRack(from, to)
}

// fits does not count the replicas that leave the broker: each stays until its own move ends.
func (p *partition) fits(b *broker) bool { return !p.isNew(b) || b.disk.holds(b.arriving, p.size) }

// mayGive reports whether a replica may leave a broker for the sake of an aim.
func (l *layout) mayGive(p *partition, b *broker) bool {
	return b.receives && (p.isNew(b) || l.movesFreely() && l.isSettled(p))
}
