package observe

import (
	"encoding/base64"
	"slices"
	"testing"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/watch"
	"kdrill/internal/layout"
)

// A topic is deleted and created so quickly that ZooKeeper's list of topics never lacks it.
func TestRecreatedTopicKeepsNoOldPartitions(t *testing.T) {
	now := time.Now()
	fromZooKeeper := func(id byte, partitions int) func(*world) {
		topicID := [16]byte{id}
		replicas := slices.Repeat([][]int32{{1, 2, 3}}, partitions)
		assignment := layout.NewTopicAssignment(base64.RawURLEncoding.EncodeToString(topicID[:]), replicas)
		return func(w *world) {
			w.applyWatch(watch.Assignment{Topic: "orders", TopicAssignment: assignment, At: now}, now)
		}
	}
	fromBroker := func(id byte, partitions int) func(*world) {
		metadata := toldBy(0, 1, id, 1, 2, 3)
		topic := &metadata.Topics[0]
		topic.Partitions = slices.Repeat(topic.Partitions, partitions)
		for i := range topic.Partitions {
			topic.Partitions[i].Partition = int32(i)
		}
		return func(w *world) { w.applyMetadata(metadata, now) }
	}
	for name, reports := range map[string][]func(*world){
		"a broker reports it first": {fromBroker(2, 1), fromZooKeeper(2, 1)},
		"a broker is behind":        {fromZooKeeper(2, 1), fromBroker(1, 8), fromBroker(2, 1)},
	} {
		w := newWorld(kclient.Config{})
		for _, u := range []watch.Update{watch.Online{}, watch.Topics{Names: []string{"orders"}}, watch.Synced{}} {
			w.applyWatch(u, now)
		}
		fromZooKeeper(1, 8)(w)
		for _, report := range reports {
			report(w)
		}
		if count := w.snapshot(now).PartitionCount(); count != 1 {
			t.Errorf("%s: the new topic has %d partitions", name, count)
		}
	}
}
