package predict

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/election"
	"kdrill/internal/human"
)

// Fate is what the loss of nodes does to a partition. Worse fates are greater.
type Fate uint8

// The fates of a partition.
const (
	Untouched     Fate = iota
	LosesFollower      // it keeps its leader and accepts writes
	MovesLeader        // another replica leads it and accepts writes
	FateUnknown        // its replication, its min.insync.replicas or the state of the quorum is unknown
	StopsWrites        // it has a leader, but writes with acks=all fail
	GoesOffline        // it has no leader
)

// Effect is the state of a partition after the loss of nodes.
type Effect struct {
	Fate   Fate
	Leader int32 // -1 if there is none, or if it is unknown
	ISR    int   // replicas that stay in sync
	MinISR int   // replicas that acks=all needs, 0 unknown

	LosesRecords bool // the next leader is a follower that lacks records, because it does not fetch
}

// Loss is the simultaneous failure of nodes. It is the only place that predicts their effect on a partition:
// [BlastRadius] lists the effects, and [Cost] counts them.
type Loss struct {
	Brokers []int32
	Quorum  *Quorum // afterwards, nil if unknown
	// Failover is the state before the loss.
	Failover admin.Failover

	in     *admin.Snapshot
	silent []int32 // see [admin.Snapshot.IsSilent]
}

// Lose returns the loss of these nodes.
func Lose(s *admin.Snapshot, nodes ...admin.Missing) Loss {
	l := Loss{in: s, Quorum: quorumWithout(s, nodes), Failover: s.Failover()}
	for _, n := range nodes {
		if _, ok := s.Broker(n.ID); ok {
			l.Brokers = append(l.Brokers, n.ID)
		}
	}
	for i := range s.Brokers {
		if id := s.Brokers[i].ID; s.IsSilent(id) {
			l.silent = append(l.silent, id)
		}
	}
	return l
}

// Effect returns the state of a partition of t after the loss.
func (l *Loss) Effect(t *admin.Topic, p *admin.Partition) Effect {
	e := Effect{Leader: p.Leader, MinISR: t.Needs(p)}
	e.ISR = l.countInSync(t, p, e.Leader)
	losesReplica := slices.ContainsFunc(p.ISR, func(id int32) bool { return slices.Contains(l.Brokers, id) })
	leads := slices.Contains(l.Brokers, p.Leader)
	switch {
	case !leads && !losesReplica:
		return e
	case p.Storage.LacksMajority(p.Replicas, l.survives):
		e.Fate, e.Leader = GoesOffline, -1
		return e
	case p.Opaque():
		e.Fate, e.Leader = FateUnknown, -1
		return e
	case leads, p.Offline(), slices.Contains(l.silent, p.Leader):
		e.Leader = l.elect(t, p)
		e.ISR = l.countInSync(t, p, e.Leader)
		e.LosesRecords = l.in.LacksRecords(t.Name, p, e.Leader)
		e.MinISR = t.NeedsUnder(e.Leader, p)
	}
	e.Fate = l.fateOf(p, e)
	if e.Fate == StopsWrites {
		e.ISR = max(e.ISR, 1) // an eligible replica joins the ISR when it is elected
	}
	isCertain := e.Fate != FateUnknown && l.Failover.State == admin.FailoverWorks
	if e.Leader != p.Leader && !isCertain {
		e.Leader = -1
	}
	return e
}

// NextLeader returns the leader after the loss, or -1. Unlike [Loss.Effect], it includes an election that an earlier failure has left open.
func (l *Loss) NextLeader(t *admin.Topic, p *admin.Partition) int32 {
	e := l.Effect(t, p)
	awaitsElection := p.Offline() || slices.Contains(l.silent, p.Leader)
	if awaitsElection && e.Leader == p.Leader && !p.Opaque() && l.Failover.State == admin.FailoverWorks && !l.stopsFailover() {
		return l.elect(t, p)
	}
	return e.Leader
}

// countInSync returns the replicas that stay in sync under a leader. A paused follower counts only if it becomes that leader.
func (l *Loss) countInSync(t *admin.Topic, p *admin.Partition, leader int32) (n int) {
	for _, id := range p.ISR {
		isAway := slices.Contains(l.Brokers, id) || slices.Contains(l.silent, id)
		if !isAway && (id == leader || !l.in.IsNotFetching(t.Name, p, id)) {
			n++
		}
	}
	return n
}

// fateOf judges a partition that loses a replica in sync. e has its leader and ISR afterwards.
func (l *Loss) fateOf(p *admin.Partition, e Effect) Fate {
	isHarmed := e.Leader < 0 || e.ISR < e.MinISR
	mayPromoteObserver := p.CountObservers() > 0 && !l.stopsFailover()
	switch {
	case isHarmed && mayPromoteObserver:
		return FateUnknown
	case e.Leader < 0:
		return GoesOffline
	case isHarmed, l.stopsFailover(): // without a quorum, the leader cannot remove a follower from the ISR
		return StopsWrites
	case e.MinISR == 0, l.Failover.State != admin.FailoverWorks:
		return FateUnknown
	case e.Leader != p.Leader:
		return MovesLeader
	}
	return LosesFollower
}

// stopsFailover reports whether the cluster has no quorum after the loss.
func (l *Loss) stopsFailover() bool {
	return l.Failover.State == admin.FailoverLost || l.Quorum != nil && !l.Quorum.Holds()
}

// survives reports whether a broker serves after the loss.
func (l *Loss) survives(broker int32) bool {
	b, found := l.in.Broker(broker)
	isAway := slices.Contains(l.Brokers, broker) || slices.Contains(l.silent, broker)
	return found && b.Registered && !isAway
}

// elect returns the broker that the controller elects without an unclean election. It returns -1 if there is none, or no quorum.
func (l *Loss) elect(t *admin.Topic, p *admin.Partition) int32 {
	winner, ground := t.Election(p).AfterFailover(p.LastLeader(), l.survives).Winner(l.survives)
	if l.stopsFailover() || ground == election.AsOutsider {
		return -1
	}
	return winner
}

// Cost counts the partitions that a loss affects, including those of internal topics.
type Cost struct {
	Offline      int `json:"offline"`                 // partitions that would be left without a leader
	NoWrites     int `json:"no_writes"`               // partitions that would have a leader, but refuse writes with acks=all
	Unknown      int `json:"unknown"`                 // partitions for which kdrill cannot predict the effect
	Moves        int `json:"moves"`                   // partitions that would get another leader, even if they then refuse writes
	Internal     int `json:"internal"`                // how many of Offline and NoWrites belong to internal topics
	LosesRecords int `json:"loses_records,omitempty"` // partitions whose next leader lacks records
	// Worst is one of the worst affected partitions, preferably not of an internal topic. It is set only if a partition would be harmed.
	Worst admin.TopicPartition `json:"worst,omitzero"`

	worst int // rank of Worst
}

// Harms reports whether a partition goes offline or stops accepting writes.
func (c Cost) Harms() bool { return c.Offline+c.NoWrites > 0 }

// Add counts the effect on a partition of t.
func (c *Cost) Add(t *admin.Topic, p *admin.Partition, e Effect) {
	if e.Leader >= 0 && e.Leader != p.Leader {
		c.Moves++
	}
	if e.LosesRecords {
		c.LosesRecords++
	}
	switch e.Fate {
	case FateUnknown:
		c.Unknown++
		return
	case StopsWrites:
		c.NoWrites++
	case GoesOffline:
		c.Offline++
	default:
		return
	}
	rank := 2*int(e.Fate) + 1
	if t.Internal {
		c.Internal++
		rank--
	}
	if rank > c.worst {
		c.worst, c.Worst = rank, admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	}
}

// Harm returns "1 partition goes offline, 2 refuse writes", or "" if the loss does not harm.
func (c Cost) Harm() string {
	var parts []string
	add := func(n int, one, many string) {
		if n == 0 {
			return
		}
		noun, verb := " partitions", many
		if n == 1 {
			noun, verb = " partition", one
		}
		if parts != nil {
			noun = ""
		}
		parts = append(parts, human.Count(int64(n))+noun+" "+verb)
	}
	add(c.Offline, "goes offline", "go offline")
	add(c.NoWrites, "refuses writes", "refuse writes")
	return strings.Join(parts, ", ")
}

// Domain is a set of nodes that can fail together: one broker, a host or a rack.
type Domain struct {
	Rack    string  `json:"rack,omitempty"` // only set for a whole rack
	Host    string  `json:"host,omitempty"` // only set for a whole host
	Brokers []int32 `json:"brokers"`
	Voters  []Voter `json:"-"`
}

// Voter is a ZooKeeper node or a controller in a [Domain].
type Voter struct {
	Name string
	admin.Missing
}

// Role returns "rack:b" or "host:2", and "" for single brokers.
func (d Domain) Role() string {
	switch {
	case d.Rack != "":
		return "rack:" + d.Rack
	case d.Host != "":
		return "host:" + d.Host
	}
	return ""
}

// String returns "broker-1", "host 2" or "rack b".
func (d Domain) String() string {
	switch {
	case d.Rack != "":
		return "rack " + d.Rack
	case d.Host != "":
		return "host " + d.Host
	}
	return admin.NodeNames(d.Brokers)
}

// Names returns the names of the nodes, the brokers first.
func (d Domain) Names() (all []string) {
	for _, id := range d.Brokers {
		all = append(all, admin.NodeName(id))
	}
	for _, v := range d.Voters {
		all = append(all, v.Name)
	}
	return all
}

// Nodes returns the nodes for [Lose] and [BlastRadius].
func (d Domain) Nodes() []admin.Missing {
	nodes := make([]admin.Missing, len(d.Brokers))
	for i, id := range d.Brokers {
		nodes[i] = admin.Missing{ID: id, Broker: true}
	}
	for _, v := range d.Voters {
		nodes = append(nodes, v.Missing)
	}
	return nodes
}

// Has reports whether a ZooKeeper node or controller belongs to the domain.
func (d Domain) Has(c admin.Coordinator, mode admin.Mode) bool {
	return slices.ContainsFunc(d.Nodes(), func(m admin.Missing) bool { return m.Matches(c, mode) })
}

// Racks returns the racks by name. Brokers without a rack are in none of them.
func Racks(s *admin.Snapshot) (racks []Domain) {
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if b.Rack == "" || s.Removed(b) {
			continue
		}
		at, found := slices.BinarySearchFunc(racks, b.Rack, func(d Domain, rack string) int { return cmp.Compare(d.Rack, rack) })
		if !found {
			racks = slices.Insert(racks, at, Domain{Rack: b.Rack})
		}
		racks[at].Brokers = append(racks[at].Brokers, b.ID)
	}
	return racks
}

// Risk is what the loss of a domain would cost.
type Risk struct {
	Domain
	Cost
	Quorum *Quorum `json:"quorum,omitempty"` // afterwards, nil if unknown
}

// Risks returns the cost of losing each registered broker, by id, and then each rack, by name. It reads every partition
// once, so its time grows with the replicas and not with the brokers.
func Risks(s *admin.Snapshot) []Risk { return RisksWith(s, Racks(s)) }

// RisksWith is [Risks] with other domains than the racks of the brokers.
func RisksWith(s *admin.Snapshot, domains []Domain) []Risk {
	risks, add := riskCounter(s, Lose(s), domains)
	for _, t := range s.Topics {
		add(t)
	}
	return risks
}

// failureDomains returns an empty risk for each registered broker and each larger domain.
func failureDomains(s *admin.Snapshot, larger []Domain) []Risk {
	var risks []Risk
	for _, b := range s.Brokers {
		if b.Registered {
			risks = append(risks, Risk{Domain: Domain{Brokers: []int32{b.ID}}})
		}
	}
	for _, d := range larger {
		risks = append(risks, Risk{Domain: d})
	}
	return risks
}

// TopicRisks yields the [Risks] of each topic by itself, on the assumption that the quorum works and all members answer.
// The next topic overwrites the list.
func TopicRisks(s *admin.Snapshot) iter.Seq2[*admin.Topic, []Risk] {
	return func(yield func(*admin.Topic, []Risk) bool) { yieldTopicRisks(s, yield) }
}

func yieldTopicRisks(s *admin.Snapshot, yield func(*admin.Topic, []Risk) bool) {
	risks, add := riskCounter(s, Loss{}, Racks(s))
	for _, t := range s.Topics {
		add(t)
		if !yield(t, risks) {
			return
		}
		for i := range risks {
			risks[i].Cost = Cost{}
		}
	}
}

// riskCounter returns a risk without costs for each domain, and a function that adds the costs of a topic.
func riskCounter(s *admin.Snapshot, before Loss, larger []Domain) ([]Risk, func(*admin.Topic)) {
	risks := failureDomains(s, larger)
	losses := make([]Loss, len(risks))
	domains := map[int32][]int{} // of each broker, as indices of risks
	for i := range risks {
		losses[i] = Lose(s, risks[i].Nodes()...)
		losses[i].Failover = before.Failover
		losses[i].silent = before.silent
		risks[i].Quorum = losses[i].Quorum
		for _, id := range risks[i].Brokers {
			domains[id] = append(domains[id], i)
		}
	}
	counted := make([]*admin.Partition, len(risks)) // a rack may have several replicas of a partition
	count := func(t *admin.Topic, p *admin.Partition, broker int32) {
		for _, i := range domains[broker] {
			if counted[i] != p {
				counted[i] = p
				risks[i].Add(t, p, losses[i].Effect(t, p))
			}
		}
	}
	return risks, func(t *admin.Topic) {
		for j := range t.Partitions {
			p := &t.Partitions[j]
			if !slices.Contains(p.ISR, p.Leader) {
				count(t, p, p.Leader)
			}
			for _, id := range p.ISR {
				count(t, p, id)
			}
		}
	}
}
