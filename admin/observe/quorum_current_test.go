package observe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTheQuorumVouchesOnlyForBrokersWithAllMetadata(t *testing.T) {
	type replicas = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState
	m := &kmsg.MetadataResponse{Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1}, {NodeID: 2}}}
	for name, scene := range map[string]struct {
		observers replicas
		want      bool
	}{
		"all have fetched": {replicas{{ReplicaID: 2, LogEndOffset: 50}}, true},
		"one is behind":    {replicas{{ReplicaID: 2, LogEndOffset: 49}}, false},
		"one is missing":   {replicas{{ReplicaID: 3, LogEndOffset: 50}}, false},
	} {
		log := kmsg.DescribeQuorumResponseTopicPartition{HighWatermark: 50, Observers: scene.observers}
		log.CurrentVoters = replicas{{ReplicaID: 1, LogEndOffset: 51}}
		topic := kmsg.DescribeQuorumResponseTopic{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{log}}
		if got := haveAllMetadata(&kmsg.DescribeQuorumResponse{Topics: []kmsg.DescribeQuorumResponseTopic{topic}}, m); got != scene.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
