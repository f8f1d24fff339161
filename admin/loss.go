package admin

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/internal/human"
)

// Fate is what the loss of nodes does to a partition. Worse fates are greater.
type Fate uint8

// The fates of a partition.
const (
	Untouched     Fate = iota
	LosesFollower      // it keeps its leader and accepts writes
	MovesLeader        // another replica leads it and accepts writes
	FateUnknown        // the brokers do not report its replicas in sync, or its min.insync.replicas
	StopsWrites        // it has a leader, but refuses writes with acks=all
	GoesOffline        // it has no leader
)

// Effect is the state of a partition after the loss of nodes.
type Effect struct {
	Fate   Fate
	Leader int32 // -1 if there is none, or if it is unknown
	ISR    int   // replicas that stay in sync
	MinISR int   // replicas that acks=all needs, 0 unknown
}

// Loss is the simultaneous failure of nodes. It is the only place that predicts their effect on a partition:
// [BlastRadius] lists the effects, and [Cost] counts them.
type Loss struct {
	Brokers []int32
	Quorum  *Quorum // afterwards, nil if unknown

	in *Snapshot
}

// Lose returns the loss of these nodes.
func (s *Snapshot) Lose(nodes ...Missing) Loss {
	l := Loss{in: s, Quorum: s.quorumWithout(nodes)}
	for _, n := range nodes {
		if _, ok := s.Broker(n.ID); ok {
			l.Brokers = append(l.Brokers, n.ID)
		}
	}
	return l
}

// Effect returns the state of a partition of t after the loss.
func (l *Loss) Effect(t *Topic, p *Partition) Effect {
	e := Effect{Leader: p.Leader, MinISR: t.Needs(p)}
	for _, id := range p.ISR {
		if !slices.Contains(l.Brokers, id) {
			e.ISR++
		}
	}
	leads := slices.Contains(l.Brokers, p.Leader)
	switch {
	case !leads && e.ISR == len(p.ISR):
		return e
	case p.Opaque():
		e.Fate, e.Leader = FateUnknown, -1
		return e
	case leads || p.Offline():
		e.Fate, e.Leader = MovesLeader, l.elect(p)
	default:
		e.Fate = LosesFollower
	}
	switch {
	case e.Leader < 0:
		e.Fate = GoesOffline
	case e.ISR < e.MinISR:
		e.Fate, e.ISR = StopsWrites, max(e.ISR, 1) // an eligible replica joins the ISR when it is elected
	case e.MinISR == 0:
		e.Fate = FateUnknown
	}
	return e
}

// elect returns the broker that the controller elects: the first live one in the order of assignment that is in sync,
// or else eligible. It returns -1 if there is none, or no quorum for an election.
func (l *Loss) elect(p *Partition) int32 {
	if l.Quorum != nil && !l.Quorum.Holds() {
		return -1
	}
	first := func(among []int32) int32 {
		for _, id := range p.Replicas {
			if slices.Contains(l.Brokers, id) || !slices.Contains(among, id) {
				continue
			}
			if b, ok := l.in.Broker(id); ok && b.Registered {
				return id
			}
		}
		return -1
	}
	next := first(p.ISR)
	if next < 0 && p.Eligible != nil {
		return first(p.Eligible.Replicas)
	}
	return next
}

// Cost counts the partitions that a loss affects, including those of internal topics.
type Cost struct {
	Offline  int `json:"offline"`
	NoWrites int `json:"no_writes"` // they keep a leader, but refuse writes with acks=all
	Unknown  int `json:"unknown"`   // see [FateUnknown]
	Moves    int `json:"moves"`     // they get another leader, whether or not they accept writes
	Internal int `json:"internal"`  // the part of Offline and NoWrites in internal topics
	// Worst is a partition with the worst fate, of the user's own topics if possible. It is only set if the loss harms.
	Worst TopicPartition `json:"worst,omitzero"`

	worst int // rank of Worst
}

// Harms reports whether a partition goes offline or stops accepting writes.
func (c Cost) Harms() bool { return c.Offline+c.NoWrites > 0 }

// Add counts the effect on a partition of t.
func (c *Cost) Add(t *Topic, p *Partition, e Effect) {
	if e.Leader >= 0 && e.Leader != p.Leader {
		c.Moves++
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
		c.worst, c.Worst = rank, TopicPartition{t.Name, p.ID}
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

// Domain is a set of brokers that can fail together: one broker, or all brokers of a rack.
type Domain struct {
	Rack    string  `json:"rack,omitempty"` // empty for a single broker
	Brokers []int32 `json:"brokers"`
}

// String returns "broker-1" or "rack b".
func (d Domain) String() string {
	if d.Rack != "" {
		return "rack " + d.Rack
	}
	return names(d.Brokers)
}

// Nodes returns the brokers for [Snapshot.Lose] and [BlastRadius].
func (d Domain) Nodes() []Missing {
	nodes := make([]Missing, len(d.Brokers))
	for i, id := range d.Brokers {
		nodes[i] = Missing{ID: id, Broker: true}
	}
	return nodes
}

// Racks returns the racks by name. Brokers without a rack are in none of them.
func (s *Snapshot) Racks() (racks []Domain) {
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
func (s *Snapshot) Risks() []Risk {
	var risks []Risk
	for _, b := range s.Brokers {
		if b.Registered {
			risks = append(risks, Risk{Domain: Domain{Brokers: []int32{b.ID}}})
		}
	}
	for _, rack := range s.Racks() {
		risks = append(risks, Risk{Domain: rack})
	}
	losses := make([]Loss, len(risks))
	domains := map[int32][]int{} // of each broker, as indices of risks
	for i := range risks {
		losses[i] = s.Lose(risks[i].Nodes()...)
		risks[i].Quorum = losses[i].Quorum
		for _, id := range risks[i].Brokers {
			domains[id] = append(domains[id], i)
		}
	}
	counted := make([]*Partition, len(risks)) // a rack may have several replicas of a partition
	for _, t := range s.Topics {
		for j := range t.Partitions {
			p := &t.Partitions[j]
			count := func(broker int32) {
				for _, i := range domains[broker] {
					if counted[i] != p {
						counted[i] = p
						risks[i].Add(t, p, losses[i].Effect(t, p))
					}
				}
			}
			if !slices.Contains(p.ISR, p.Leader) {
				count(p.Leader)
			}
			for _, id := range p.ISR {
				count(id)
			}
		}
	}
	return risks
}
