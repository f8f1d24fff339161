package records

import (
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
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

func TestAKeyInAnotherPartitionDoesNotAskWithoutNeed(t *testing.T) {
	key := []byte("k")
	other := 1 - records.Partitioner{}.Partition(key, 2)
	for name, change := range map[string]func(*Screen, *operate.Produce){
		"":                    func(*Screen, *operate.Produce) {},
		"a chosen partition":  func(_ *Screen, o *operate.Produce) { o.Partition = new(int32(0)) },
		"no key":              func(_ *Screen, o *operate.Produce) { o.Record.Key = nil },
		"a key with a schema": func(_ *Screen, o *operate.Produce) { o.Subjects.Key.Name = "orders-key" },
		"an unknown topic":    func(s *Screen, _ *operate.Produce) { s.Update(contract.Data{}) },
	} {
		b := batch(0, 0)
		b.Records = []records.Record{record(other, 0, "k", "v"), {Partition: 7}}
		s := opened(b)
		s.Update(dataOf(admin.Topic{Partitions: make([]admin.Partition, 2)}))
		o := operate.Produce{Record: records.Record{Key: key}}
		change(s, &o)
		if _, asks := s.checkPartition(o, nil).(ui.Ask); asks != (name == "") {
			t.Errorf("%q: it asks: %t", name, asks)
		}
	}
}
