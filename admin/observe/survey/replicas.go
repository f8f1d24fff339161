package survey

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// replicaSizes has the bytes of each replica, by broker. A broker that did not report them is missing.
type replicaSizes map[int32]map[admin.TopicPartition]int64

func (r *reader) replicaSizes(ctx context.Context) replicaSizes {
	if len(r.cluster.Brokers) < 2 { // there is no other replica to compare with, and none to move to
		return nil
	}
	loads := r.cluster.Loads()
	return askBrokers(r, admin.Uncompacted, func(broker int32) (map[admin.TopicPartition]int64, error) {
		dirs, err := kclient.ReadLogDirs(ctx, r.senderTo(broker), nil)
		sizes := make(map[admin.TopicPartition]int64, loads[broker].Replicas)
		maps.Insert(sizes, dirs.Sizes)
		return sizes, err
	})
}

// Healthy replicas of a compacted partition differ, because each broker rolls and cleans its log at its own time.
const (
	oversizedTimes = 3
	oversizedBytes = 50_000
)

// oversized returns the replicas of compacted partitions that are far larger than another one in sync.
func (r *reader) oversized(ctx context.Context, sizes replicaSizes) []admin.OversizedReplica {
	var large []admin.OversizedReplica
	var topics []string
	for _, t := range r.cluster.Topics {
		for i := range t.Partitions {
			if found := sizes.largeReplicas(t.Name, &t.Partitions[i]); len(found) > 0 {
				large = append(large, found...)
				topics = append(topics, t.Name)
			}
		}
	}
	configs := r.topicConfigs(ctx, admin.Uncompacted, slices.Compact(topics), cleanupPolicy, segmentBytes, dirtyRatio)
	return slices.DeleteFunc(large, func(replica admin.OversizedReplica) bool {
		return !exceedsCompaction(replica, configs[replica.Topic])
	})
}

func (sizes replicaSizes) largeReplicas(topic string, p *admin.Partition) []admin.OversizedReplica {
	at := admin.TopicPartition{Topic: topic, Partition: p.ID}
	smallest := int64(-1)
	for _, broker := range p.ISR {
		if size, known := sizes[broker][at]; known && (smallest < 0 || size < smallest) {
			smallest = size
		}
	}
	var large []admin.OversizedReplica
	for _, broker := range p.ISR {
		if size := sizes[broker][at]; size >= oversizedTimes*smallest+oversizedBytes {
			large = append(large, admin.OversizedReplica{TopicPartition: at, Broker: broker, Bytes: size, Smallest: smallest})
		}
	}
	return large
}

const (
	cleanupPolicy = "cleanup.policy"
	segmentBytes  = "segment.bytes"
	dirtyRatio    = "min.cleanable.dirty.ratio"
)

// exceedsCompaction reports whether a working cleaner would have made a replica smaller. A cleaner leaves the active segment alone,
// and waits until the rest has its share of new records.
func exceedsCompaction(replica admin.OversizedReplica, configs map[string]string) bool {
	segment, err := strconv.ParseFloat(configs[segmentBytes], 64)
	if err != nil || !strings.Contains(configs[cleanupPolicy], "compact") {
		return false
	}
	ratio, err := strconv.ParseFloat(configs[dirtyRatio], 64)
	if err != nil || ratio >= 1 {
		return false
	}
	return float64(replica.Bytes) > float64(replica.Smallest)/(1-ratio)+2*segment
}
