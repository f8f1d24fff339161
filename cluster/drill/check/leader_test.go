package check

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestKillOfALeaderSparesTheCoordinator(t *testing.T) {
	partitions := kadm.PartitionDetails{0: {Leader: 1}, 1: {Partition: 1, Leader: 2}, 2: {Partition: 2, Leader: 3}}
	for _, c := range []struct{ coordinator, alsoWritten, want int32 }{{1, 2, 2}, {3, 2, 0}, {1, 0, 0}} {
		h := historyOf("123")
		h.Records[0].Copies[0].Partition = c.alsoWritten
		if got := h.writtenPartitionApartFrom(c.coordinator, kadm.TopicDetail{Topic: "out", Partitions: partitions}); got != c.want {
			t.Errorf("%+v: got partition %d", c, got)
		}
	}
}
