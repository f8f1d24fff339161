package operate

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// moveResult is a partition before and after a relocation.
type moveResult struct {
	relocation
	partition *admin.Partition
	racks     map[int32]string
	wasInSync int
	inSync    int // afterwards
	minISR    int // 0 unknown
	needed    int // replicas in sync that acks=all needs afterwards, 0 unknown
}

// moveRisks judges the placement after a move. It returns a sentence for each kind of harm, or "" if there is none.
func moveRisks(s *admin.Snapshot, all []relocation) string {
	rules := []func(moveResult) string{moveResult.riskNow, moveResult.riskOfBrokerLoss, moveResult.riskOfRackLoss, moveResult.unknownRisk}
	results := moveResults(s, all)
	warnings := []string{describeOutage(s)}
	for _, rule := range rules {
		var found []string
		for _, r := range results {
			if text := rule(r); text != "" {
				found = append(found, text)
			}
		}
		if len(found) > 0 {
			warnings = append(warnings, found[0])
		}
		if len(found) > 1 {
			warnings = append(warnings, "There is a similar risk for "+human.Plural(len(found)-1, "other partition")+".")
		}
	}
	return sentences(warnings...)
}

// moveResults returns the results of relocations that do more than reorder, those with the fewest spare replicas first.
func moveResults(s *admin.Snapshot, all []relocation) []moveResult {
	racks := map[int32]string{}
	for _, b := range s.Brokers {
		racks[b.ID] = b.Rack
	}
	var results []moveResult
	for _, r := range all {
		if len(r.to) == len(r.from) && len(r.adding()) == 0 {
			continue
		}
		t, _ := s.Topic(r.Topic)
		p, _ := s.Partition(r.TopicPartition)
		result := moveResult{relocation: r, partition: p, racks: racks, minISR: t.MinISR, needed: t.MinISR}
		if !s.Strict {
			result.needed = min(t.MinISR, len(r.to))
		}
		result.wasInSync = countLiveCopies(s, p, p.ISR)
		result.inSync = countLiveCopies(s, p, r.to)
		results = append(results, result)
	}
	slices.SortStableFunc(results, func(a, b moveResult) int { return (a.inSync - a.needed) - (b.inSync - b.needed) })
	return results
}

// countLiveCopies counts the brokers that serve, and have all records of a partition or get them by a move.
func countLiveCopies(s *admin.Snapshot, p *admin.Partition, brokers []int32) (n int) {
	for _, id := range brokers {
		isComplete := p.Opaque() || slices.Contains(p.ISR, id) || !slices.Contains(p.Replicas, id)
		if isComplete && s.Serves(id) {
			n++
		}
	}
	return n
}

// requireSurvivors refuses moves that rely on a broker that may be dead. While the controller takes it for in sync, such a move ends
// at once and deletes the other copies.
func requireSurvivors(s *admin.Snapshot, all []relocation) error {
	for _, r := range all {
		for _, id := range r.to {
			if !s.Serves(id) && r.reliesOn(s, id) {
				return fmt.Errorf("%s would depend on a broker that may be dead: %w", r, notThere(s, id))
			}
		}
	}
	return nil
}

// reliesOn reports whether a broker that does not serve would replace a live copy or the leader.
func (r relocation) reliesOn(s *admin.Snapshot, broker int32) bool {
	p, _ := s.Partition(r.TopicPartition)
	left := countLiveCopies(s, p, r.to)
	losesCopy := left < countLiveCopies(s, p, r.from)
	if !s.IsSilent(broker) {
		return losesCopy && left == 0
	}
	changesLeader := r.to[0] != r.from[0] || !p.Offline() && !slices.Contains(r.to, p.Leader)
	return losesCopy || changesLeader && r.to[0] == broker
}

// describeOutage returns a warning if the quorum that has to store a move or an election is lost or suspected.
func describeOutage(s *admin.Snapshot) string {
	failover := s.Failover()
	if !failover.IsOutage() {
		return ""
	}
	return fmt.Sprintf("Leaders and replicas cannot change without %s: %s.", s.MetadataStore(), failover.Why)
}

func (r moveResult) shrinks() bool { return len(r.to) < len(r.from) }

// riskNow describes harm that needs no further failure.
func (r moveResult) riskNow() string {
	switch {
	case r.inSync == 0:
		return fmt.Sprintf("%s keeps no replica that is in sync: the move cannot end until one has caught up.", r)
	case r.shrinks() && len(r.to) < r.needed:
		return fmt.Sprintf("Brokers will reject all writes with acks=all to %s: its min.insync.replicas is %d.", r.Topic, r.minISR)
	case r.inSync < r.needed:
		const text = "%s will have %s in sync, but writes with acks=all need %d: they fail, or the move does not end."
		return fmt.Sprintf(text, r, human.Plural(r.inSync, "replica"), r.needed)
	case r.inSync < min(len(r.to), r.wasInSync):
		return fmt.Sprintf("%s loses a replica that is in sync, and keeps one that is not.", r)
	}
	return ""
}

func (r moveResult) riskOfBrokerLoss() string {
	switch {
	case !r.shrinks():
		return ""
	case len(r.to) == 1:
		return fmt.Sprintf("%s keeps a single replica: it is offline whenever %s stops.", r, admin.NodeName(r.to[0]))
	case len(r.to) == r.needed:
		return fmt.Sprintf("Writes with acks=all to %s will fail if one of its brokers stops: min.insync.replicas is %d.", r, r.minISR)
	}
	return ""
}

func (r moveResult) riskOfRackLoss() string {
	before := r.countRacks(r.from)
	after := r.countRacks(r.to)
	switch {
	case after >= min(before, len(r.to)):
		return ""
	case after == 1:
		return fmt.Sprintf("All replicas of %s will be in rack %s: it is offline if that rack fails.", r, r.racks[r.to[0]])
	}
	return fmt.Sprintf("The %d replicas of %s will be in only %d racks.", len(r.to), r, after)
}

// countRacks counts a broker with an unknown rack as a rack of its own.
func (r moveResult) countRacks(replicas []int32) int {
	var racks []string
	for _, id := range replicas {
		if rack := r.racks[id]; rack == "" || !slices.Contains(racks, rack) {
			racks = append(racks, rack)
		}
	}
	return len(racks)
}

func (r moveResult) unknownRisk() string {
	isKnown := r.minISR > 0 && !r.partition.Opaque()
	if isKnown || !r.shrinks() {
		return ""
	}
	return fmt.Sprintf("It is unknown whether %s keeps enough replicas in sync for its min.insync.replicas.", r)
}
