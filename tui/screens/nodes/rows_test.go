package nodes

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

func TestALargeClusterIsJudgedAgainWhenItsHealthChanges(t *testing.T) {
	topics := []*admin.Topic{{Name: "wide", Partitions: make([]admin.Partition, admin.OffsetsAtOnce+1)}}
	at := func(second int64) *admin.Snapshot { return &admin.Snapshot{At: time.Unix(second, 0), Topics: topics} }
	first, calm, broken := at(0), at(1), at(2)

	var r restarts
	r.take(first, health.Health{Level: health.Healthy}, nil)
	r.take(calm, health.Health{Level: health.Healthy}, nil)
	if r.of != first {
		t.Error("a calm cluster was judged again after a second")
	}
	r.take(broken, health.Health{Level: health.Broken}, nil)
	if r.of != broken {
		t.Error("the verdicts of the calm cluster have outlived a failure")
	}
}
