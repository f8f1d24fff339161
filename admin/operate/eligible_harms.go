package operate

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

// warnOfErasedELR returns the harm of any change of min.insync.replicas for some topics, or the zero value.
//
// The controller then erases the eligible replicas and the last leader of their partitions, because these hold only for the old value:
// ConfigurationControlManager.createClearElrRecordsAsNeeded. An offline partition has nothing else that lets a replica lead.
func warnOfErasedELR(s *admin.Snapshot, topics ...*admin.Topic) Consequence {
	for _, t := range topics {
		i := slices.IndexFunc(t.Partitions, func(p admin.Partition) bool {
			dependsOnELR := s.Mode == admin.ModeKRaft && p.Offline() && len(p.ISR) == 0 && !p.IsUnread() && !p.Opaque()
			return dependsOnELR && !s.SuccessionOf(t, &p).IsStranded
		})
		if i < 0 {
			continue
		}

		const text = "%s/%d is offline. With this change, Kafka forgets which replicas have all records, so it stays offline when its " +
			"brokers return, until an unclean election. Start its brokers first."
		return Consequence{Text: fmt.Sprintf(text, t.Name, i), Harm: StopsWork}
	}
	return Consequence{}
}

func changesMinISR(changes []configChange) bool {
	return slices.ContainsFunc(changes, func(c configChange) bool { return c.name == minInSync })
}
