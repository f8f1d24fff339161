package observe

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/watch"
	"kdrill/internal/background"
)

// An outage lasts as long as snapshots show it, so a busy observer must not publish a state that it knows to be outdated.
func TestASnapshotHasAllZnodesThatWereReadBeforeIt(t *testing.T) {
	o := idleObservation(kclient.Config{})
	o.world = watchedWorld(time.Now(), ledBy(1, 1, 1))
	o.failures = background.Failures{}
	o.due = map[string]time.Time{}
	o.note(true)

	znodes := make(chan watch.Update, 2)
	znodes <- ledBy(1, 2, 1, 2)
	znodes <- ledBy(1, 3, 1, 2, 3)
	o.publishChanges(t.Context(), znodes, time.NewTimer(time.Hour))

	p, _ := (<-o.Snapshots()).Partition(admin.TopicPartition{Topic: "orders"})
	if want := []int32{1, 2, 3}; !slices.Equal(p.ISR, want) {
		t.Errorf("the ISR is %v, want %v", p.ISR, want)
	}
}
