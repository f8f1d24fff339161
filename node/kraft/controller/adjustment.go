package controller

import (
	"slices"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/record"
)

// election says who may become leader.
type election int

const (
	keepLeader election = iota // the present leader if possible, else another member of the ISR
	preferred                  // the first replica if possible
	unclean                    // like keepLeader, but rather a replica that has lost records than none
)

// adjustment computes the record that brings a partition to a wanted state. ISR, eligible leaders and leader follow from
// each other, so all changes of a partition go through it.
type adjustment struct {
	from     *record.Partition
	replicas placement.Replicas
	isr      []int32
	recovery int8
	election election

	elr            bool                    // eligible leader replicas are enabled
	minISR         int                     // with fewer members in the ISR, those that leave stay eligible
	lostRecords    int32                   // broker that stopped uncleanly, so it is not eligible
	mayLead        func(int32) bool        // active, with the partition's directory
	directories    map[int32]record.UUID   // new directories of replicas, by broker
	directoryOfNew func(int32) record.UUID // for replicas without one
}

// record returns the change, or nil if the partition is as wanted.
func (a *adjustment) record() *record.PartitionChange {
	c := &record.PartitionChange{PartitionID: a.from.PartitionID, TopicID: a.from.TopicID}
	a.completeReassignment()
	eligible := a.eligible()
	leader, clean := a.elect(eligible)
	if leader != a.from.Leader {
		c.Leader = &leader
		if slices.Contains(eligible, leader) {
			a.isr, eligible = []int32{leader}, placement.Without(eligible, []int32{leader})
		}
	}
	switch {
	case !clean:
		a.isr, eligible, a.recovery = []int32{leader}, nil, check.Recovering
	case c.Leader == nil && len(placement.Without(a.from.Replicas, a.replicas.All)) > 0:
		c.Leader = &a.from.Leader // a new epoch fences the removed replicas
	}
	c.EligibleLeaderReplicas = changed(a.from.EligibleLeaderReplicas, eligible)
	if len(a.isr) > 0 || a.elr {
		c.ISR = changed(a.from.ISR, a.isr)
	}
	a.rememberLeader(c)
	c.Replicas = changed(a.from.Replicas, a.replicas.All)
	c.RemovingReplicas = changed(a.from.RemovingReplicas, a.replicas.Removing)
	c.AddingReplicas = changed(a.from.AddingReplicas, a.replicas.Adding)
	c.Directories = a.changedDirectories()
	if a.recovery != a.from.LeaderRecoveryState {
		c.LeaderRecoveryState = &a.recovery
	}
	if c.Leader == nil && c.ISR == nil && c.EligibleLeaderReplicas == nil && c.LastKnownELR == nil && c.Replicas == nil &&
		c.RemovingReplicas == nil && c.AddingReplicas == nil && c.Directories == nil && c.LeaderRecoveryState == nil {
		return nil
	}
	return c
}

// changed returns the new list if it differs, which is never nil then.
func changed(from, to []int32) []int32 {
	if slices.Equal(from, to) {
		return nil
	}
	return append([]int32{}, to...)
}

// completeReassignment removes the old replicas when the new ones are in sync.
func (a *adjustment) completeReassignment() {
	r := a.replicas
	isr := placement.Without(a.isr, r.Removing)
	switch {
	case !r.Moving(), len(isr) == 0, len(r.Target()) == 0, len(placement.Without(r.Adding, isr)) > 0:
	case len(r.Adding) < len(r.Removing) && len(placement.Without(r.Target(), isr)) > 0: // the ISR would shrink for no reason
	default:
		a.isr, a.replicas = isr, placement.Replicas{All: r.Target()}
	}
}

// eligible returns the replicas outside the ISR that have every committed record: with fewer than min.insync.replicas
// members in the ISR, nothing is committed without them.
func (a *adjustment) eligible() []int32 {
	if !a.elr || len(a.isr) >= a.minISR {
		return nil
	}
	all := slices.Concat(a.from.ISR, a.from.EligibleLeaderReplicas)
	slices.Sort(all)
	return placement.Without(slices.Compact(all), append([]int32{a.lostRecords}, a.isr...))
}

// elect returns the leader, or -1. clean is false if it may lack committed records.
func (a *adjustment) elect(eligible []int32) (leader int32, clean bool) {
	order := append([]int32{a.from.Leader}, a.replicas.All...)
	if a.election == preferred {
		order = slices.Concat(a.replicas.All[:1], order)
	}
	if id, ok := placement.First(order, func(id int32) bool {
		return (slices.Contains(a.isr, id) || len(a.isr) == 0 && slices.Contains(eligible, id)) && a.mayLead(id)
	}); ok {
		return id, true
	}
	if last := a.from.LastKnownELR; a.elr && len(a.isr) == 0 && len(eligible) == 0 && len(last) == 1 && a.mayLead(last[0]) {
		return last[0], false
	}
	if a.election == unclean {
		if id, ok := placement.First(a.replicas.All, a.mayLead); ok {
			return id, false
		}
	}
	return nobody, true
}

// rememberLeader keeps the last leader of a partition that loses it, since it has the most records.
func (a *adjustment) rememberLeader(c *record.PartitionChange) {
	switch {
	case !a.elr || c.Leader == nil:
	case *c.Leader == nobody && len(a.from.LastKnownELR) == 0 && a.from.Leader != nobody:
		c.LastKnownELR = []int32{a.from.Leader}
	case *c.Leader != nobody && len(a.from.LastKnownELR) > 0:
		c.LastKnownELR = []int32{}
	}
}

func (a *adjustment) changedDirectories() []record.UUID {
	next := make([]record.UUID, len(a.replicas.All))
	for i, id := range a.replicas.All {
		given, ok := a.directories[id]
		old := slices.Index(a.from.Replicas, id)
		switch {
		case ok:
			next[i] = given
		case old >= 0:
			next[i] = a.from.Directories[old]
		default:
			next[i] = a.directoryOfNew(id)
		}
	}
	if slices.Equal(next, a.from.Directories) {
		return nil
	}
	return next
}
