package observe

import (
	"testing"

	"kdrill/admin"
)

// The death of one of three brokers changes the leader of a third of all partitions, and the ISR of each.
func TestEventsOfALargeFailoverAreKept(t *testing.T) {
	large := &admin.Snapshot{Topics: []*admin.Topic{{Partitions: make([]admin.Partition, 30_000)}}}
	if kept := newest(make([]admin.Event, 40_000), large); len(kept) != 40_000 || kept[0].Kind() != "" {
		t.Errorf("%d events, the first: %+v", len(kept), kept[0])
	}
	if kept := newest(make([]admin.Event, 40_000), &admin.Snapshot{}); len(kept) != 10_000 || kept[0].Subject != admin.EventsMissed {
		t.Errorf("without a reader: %d events, the first: %+v", len(kept), kept[0])
	}
}
