package inspect

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
)

// Brokers report an offline directory without its replicas, and replicas that move twice: where they are and where they will be.
func TestDirectoriesWithOfflineAndMovingReplicas(t *testing.T) {
	partition := func(id int32, size, behind int64, future bool) kmsg.DescribeLogDirsResponseDirTopicPartition {
		return kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: id, Size: size, OffsetLag: behind, IsFuture: future}
	}
	dir := func(path string, code int16, partitions ...kmsg.DescribeLogDirsResponseDirTopicPartition) kmsg.DescribeLogDirsResponseDir {
		d := kmsg.NewDescribeLogDirsResponseDir()
		d.Dir, d.ErrorCode, d.TotalBytes, d.UsableBytes = path, code, -1, -1
		if len(partitions) > 0 {
			d.Topics = []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "orders", Partitions: partitions}}
		}
		return d
	}
	resp := kclient.LogDirs{Dirs: []kmsg.DescribeLogDirsResponseDir{
		dir("/a", 0, partition(0, 1000, 0, false), partition(1, 5000, 0, false)),
		dir("/b", 0, partition(1, 2000, 30, true)),
		dir("/c", kerr.KafkaStorageError.Code),
	}}
	type row struct{ state, replicas, size, moving string }
	want := []row{{"online", "2", "6.0 kB", "0"}, {"online", "1", "2.0 kB", "1"}, {"offline", "?", "?", "?"}}
	for i, d := range (LogDirs{}).dirsOf(1, resp) {
		cells := d.row().Cells
		if got := (row{cells[2].Text, cells[3].Text, cells[4].Text, cells[7].Text}); got != want[i] {
			t.Errorf("%s: %+v, want %+v", d.Dir, got, want[i])
		}
	}
}
