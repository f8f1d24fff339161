package fault

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/values/election"
)

// describeDataLoss warns of the leaders whose successors lack records, and adds the unclean elections to the prediction. It counts no
// records, because their number would change before the confirmation.
func describeDataLoss(b *predict.Blast, s *admin.Snapshot, lost []admin.Missing) (facts []Fact) {
	isOnline := func(id int32) bool {
		return s.Serves(id) && !slices.ContainsFunc(lost, func(m admin.Missing) bool { return m.ID == id })
	}
	canElect := b.Failover.State == admin.FailoverWorks && (b.Quorum == nil || b.Quorum.Holds())

	var behind, unclean, alone []admin.TopicPartition
	for i, l := range b.Loses {
		at := l.TopicPartition
		t, _ := s.Topic(at.Topic)
		p, _ := s.Partition(at)
		winner, ground := t.Election(p).AfterFailover(p.Leader, isOnline).Winner(isOnline)
		switch {
		case s.LacksRecords(at.Topic, p, l.Next):
			behind = append(behind, at)
		case l.Next >= 0, len(p.Out()) == 0, !slices.Contains(b.Offline, at):
		case ground == election.AsOutsider && canElect:
			unclean = append(unclean, at)
			electUnclean(b, &b.Loses[i], winner, t.Needs(p))
		case len(t.Election(p).Complete()) == 1:
			alone = append(alone, at)
		}
	}

	if len(unclean) > 0 {
		facts = append(facts, Fact{"data loss", "an unclean election follows in " + some(unclean), Bad})
	}
	if len(behind) > 0 {
		facts = append(facts, Fact{"data loss", "with acks=1: the next leader lacks records of " + some(behind), Bad})
	}
	if len(alone) > 0 {
		facts = append(facts, Fact{"only copy", "no other replica is in sync in " + some(alone), Warn})
	}
	return facts
}

// electUnclean gives an offline partition a leader, which is then its only replica in sync.
func electUnclean(b *predict.Blast, move *predict.LeaderMove, leader int32, minISR int) {
	move.Next = leader
	b.Offline = slices.DeleteFunc(b.Offline, func(at admin.TopicPartition) bool { return at == move.TopicPartition })
	if minISR > 1 {
		b.BelowMinISR = append(b.BelowMinISR, predict.ShortISR{TopicPartition: move.TopicPartition, ISR: 1, MinISR: minISR})
	}
}
