package observe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

func TestARollingRestartDoesNotWaitForAnObserver(t *testing.T) {
	f := newFake(t, 1)
	answering(f, kmsg.NewPtrDescribeConfigsRequest(), func(r *kmsg.DescribeConfigsResponse) {
		configs := []kmsg.DescribeConfigsResponseResourceConfig{
			{Name: "confluent.placement.constraints", Value: new(`{"replicas":[{"count":2}],"observers":[{"count":1}]}`)},
		}
		r.Resources = []kmsg.DescribeConfigsResponseResource{{ResourceName: "placed", Configs: configs}}
	})
	partitions := []kmsg.MetadataResponseTopicPartition{
		{Partition: 0, Replicas: []int32{0, 1, 2}, ISR: []int32{0, 1}},
		{Partition: 1, Replicas: []int32{0, 2, 1}, ISR: []int32{0}},
	}
	m := &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{
		{Topic: new("placed"), Partitions: partitions}, {Topic: new("plain"), Partitions: partitions},
	}}
	got := observedBy(t.Context(), dial(t, f, admin.ModeUnknown), m, 2)
	if !got["placed/0"] || got["placed/1"] || got["plain/0"] {
		t.Error(got)
	}
}
