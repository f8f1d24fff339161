package records

import (
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestAPartitionIsProposedOnlyIfAFaultSetsItApart(t *testing.T) {
	for want, belowMinISR := range map[string][]int32{"orders/0": {0}, "orders": {0, 1, 2}} {
		d := uitest.Healthy()
		orders := uitest.Topic("orders", 3, 3, false)
		for i := range orders.Partitions {
			if p := &orders.Partitions[i]; slices.Contains(belowMinISR, p.ID) {
				p.ISR = []int32{p.Leader}
			}
		}
		d.Snapshot.Topics = []*admin.Topic{orders}
		d.SetSnapshot(d.Snapshot)
		s := opened(batchOf(0))
		s.Update(d)

		read := s.produce()[0].(contract.IfPermitted).Then.(contract.ReadOffers)
		if got := read.Open(schemas.Offers{}).Title; got != "Produce one record into "+want {
			t.Errorf("%v are below min ISR: %s", belowMinISR, got)
		}
	}
}
