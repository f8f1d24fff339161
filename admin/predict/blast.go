package predict

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/internal/majority"
)

// Blast is the effect of nodes failing now.
type Blast struct {
	Loses       []LeaderMove           `json:"loses"`     // partitions that lose their leader, by name
	Followers   []admin.TopicPartition `json:"followers"` // partitions that only lose an in-sync replica
	BelowMinISR []ShortISR             `json:"below_min_isr"`
	Offline     []admin.TopicPartition `json:"offline"`           // no replica is left that could lead, or no controller to elect one
	Unknown     []admin.TopicPartition `json:"unknown,omitempty"` // see [FateUnknown]
	Controller  bool                   `json:"controller"`        // the controller moves
	Groups      []string               `json:"groups"`            // groups whose coordinator moves
	// OfflineGroups get no new coordinator, because their partition of [admin.OffsetsTopic] goes offline.
	OfflineGroups []string `json:"offline_groups,omitempty"`
	// Quorum is the ensemble that keeps the metadata, nil if unknown. Without a quorum there is no failover.
	Quorum *Quorum `json:"quorum,omitempty"`
	// Failover is the state before the failure.
	Failover admin.Failover `json:"-"`
}

// LeaderMove is a partition with its leaders before and after. Next is -1 if there is none, or if it is unknown.
type LeaderMove struct {
	admin.TopicPartition
	Leader int32 `json:"leader"`
	Next   int32 `json:"next"`
}

// ShortISR is a partition with fewer in-sync replicas than it needs for acks=all.
type ShortISR struct {
	admin.TopicPartition
	ISR    int `json:"isr"`
	MinISR int `json:"min_isr"`
}

// Quorum is the state of an ensemble after nodes have failed.
type Quorum struct {
	Serving int  `json:"serving"`
	Needed  int  `json:"needed"`
	Size    int  `json:"size"`
	Loses   int  `json:"loses"`  // members that fail
	Leader  bool `json:"leader"` // one of them is the leader, so there is an election
}

// Holds reports whether the ensemble still serves.
func (q Quorum) Holds() bool { return q.Serving >= q.Needed }

// BlastRadius predicts the effect of these nodes failing now, all at once.
func BlastRadius(s *admin.Snapshot, nodes ...admin.Missing) Blast {
	loss := Lose(s, nodes...)
	b := Blast{
		Controller: slices.ContainsFunc(nodes, func(n admin.Missing) bool { return n.ID >= 0 && n.ID == s.Controller }),
		Quorum:     loss.Quorum,
	}
	b.Failover = loss.Failover
	for _, t := range s.Topics {
		for j := range t.Partitions {
			b.add(&loss, t, &t.Partitions[j])
		}
	}
	for _, g := range s.Groups {
		switch {
		case !slices.Contains(loss.Brokers, g.Coordinator):
		case losesOffsetsOf(s, g.ID, &loss):
			b.OfflineGroups = append(b.OfflineGroups, g.ID)
		default:
			b.Groups = append(b.Groups, g.ID)
		}
	}
	return b
}

// BlastOfFollowers predicts the effect if brokers stop fetching some partitions, and keep their other tasks.
func BlastOfFollowers(s *admin.Snapshot, brokers []admin.Missing, isAffected func(admin.TopicPartition) bool) Blast {
	b := Blast{Failover: s.Failover()}
	losses := map[int32]*Loss{} // by leader, which is no follower of its own partitions
	for _, t := range s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if !isAffected(admin.TopicPartition{Topic: t.Name, Partition: p.ID}) {
				continue
			}

			if losses[p.Leader] == nil {
				loss := Lose(s, slices.DeleteFunc(slices.Clone(brokers), func(m admin.Missing) bool { return m.ID == p.Leader })...)
				loss.Quorum = quorumWithout(s, nil) // a broker that is also a controller keeps its vote
				losses[p.Leader] = &loss
			}
			b.add(losses[p.Leader], t, p)
		}
	}
	return b
}

// losesOffsetsOf reports whether the partition that stores a group goes offline. Its leader is the group's coordinator.
func losesOffsetsOf(s *admin.Snapshot, group string, loss *Loss) bool {
	t, found := s.Topic(admin.OffsetsTopic)
	if !found || len(t.Partitions) == 0 {
		return false
	}
	return loss.Effect(t, &t.Partitions[admin.OffsetsPartition(group, len(t.Partitions))]).Fate == GoesOffline
}

// quorumWithout returns the ensemble after nodes have failed, or nil if the state of its members is unknown.
func quorumWithout(s *admin.Snapshot, nodes []admin.Missing) *Quorum {
	if !s.HasAskedCoordinators() || s.PendingCoordinators() > 0 {
		return nil
	}
	q := &Quorum{Size: len(s.Coordinators), Needed: majority.Of(len(s.Coordinators))}
	for _, c := range s.Coordinators {
		switch {
		case slices.ContainsFunc(nodes, func(n admin.Missing) bool { return n.Matches(c, s.Mode) }):
			q.Loses++
			q.Leader = q.Leader || c.Leads()
		case c.Serves():
			q.Serving++
		}
	}
	if s.MajorityProven && q.Loses == 0 { // some nodes vote although they do not answer
		q.Serving = max(q.Serving, q.Needed)
	}
	if s.EnsemblePartial || q.Holds() && s.Failover().State == admin.FailoverLost {
		return nil
	}
	return q
}

// add lists the effect of a loss on one partition.
func (b *Blast) add(loss *Loss, t *admin.Topic, p *admin.Partition) {
	e, at := loss.Effect(t, p), admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	switch {
	case e.Fate == Untouched:
	case slices.Contains(loss.Brokers, p.Leader):
		b.Loses = append(b.Loses, LeaderMove{at, p.Leader, e.Leader})
	case e.Fate != GoesOffline:
		b.Followers = append(b.Followers, at)
	}
	switch e.Fate {
	case GoesOffline:
		b.Offline = append(b.Offline, at)
	case StopsWrites:
		if e.ISR < e.MinISR {
			b.BelowMinISR = append(b.BelowMinISR, ShortISR{at, e.ISR, e.MinISR})
		}
	case FateUnknown:
		b.Unknown = append(b.Unknown, at)
	}
}

// NextLeaders counts the partitions that each broker takes over, in descending order.
func (b Blast) NextLeaders() []NextLeader {
	counts := map[int32]int{}
	for _, m := range b.Loses {
		if m.Next >= 0 {
			counts[m.Next]++
		}
	}
	var list []NextLeader
	for id, n := range counts {
		list = append(list, NextLeader{id, n})
	}
	slices.SortFunc(list, func(a, b NextLeader) int {
		return cmp.Or(cmp.Compare(b.Partitions, a.Partitions), cmp.Compare(a.Broker, b.Broker))
	})
	return list
}

// NextLeader is a broker and the number of partitions that it takes over.
type NextLeader struct {
	Broker     int32 `json:"broker"`
	Partitions int   `json:"partitions"`
}
