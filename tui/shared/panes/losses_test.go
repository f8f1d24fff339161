package panes

import (
	"testing"

	"kdrill/admin"
	"kdrill/tui/testkit/uitest"
)

func TestALossIsPredictedOnceForEachSnapshotAndNode(t *testing.T) {
	var cache LossCache
	healthy, node := uitest.Snapshot(), admin.Missing{ID: 1, Broker: true}
	first := cache.describe(healthy, node)
	if again := cache.describe(healthy, node); &again[0] != &first[0] {
		t.Error("the same loss was predicted twice")
	}
	if got := cache.describe(healthy, node, admin.Missing{ID: 3, Broker: true}); got[0] == first[0] {
		t.Errorf("the loss of two brokers has the effect of one: %v", got)
	}
	if got := cache.describe(uitest.Failed().Snapshot, node); got[0] == first[0] {
		t.Errorf("a later snapshot has the effect of the first: %v", got)
	}
}
