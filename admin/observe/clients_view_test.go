package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

func TestARetiredBrokerLeavesTheSnapshots(t *testing.T) {
	w := newWorld(kclient.Config{})
	for id := range int32(3) {
		w.Broker(id).GoneAt = time.Now()
	}
	w.ofClient.retirements = map[int32]kclient.RetirementNote{0: {Stage: admin.Retired}, 1: {Stage: admin.Leaving}}
	s := w.snapshot(time.Now())
	if len(s.Brokers) != 2 || !s.Removed(&s.Brokers[0]) || s.Removed(&s.Brokers[1]) {
		t.Errorf("want the leaving broker as removed, and the third as down: %+v", s.Brokers)
	}
}
