package observe

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// A move is seen when replicas are added, and over when the cluster lists it no longer.
func TestReplicasOnTheirWayAreNotMissed(t *testing.T) {
	w := newWorld(kclient.Config{})
	tell := func(isr ...int32) func(...int32) *admin.Sum {
		return func(replicas ...int32) *admin.Sum {
			name, resp := "orders", kmsg.NewPtrMetadataResponse()
			topic := kmsg.NewMetadataResponseTopic()
			topic.Topic = &name
			p := kmsg.NewMetadataResponseTopicPartition()
			p.Leader, p.LeaderEpoch, p.ISR, p.Replicas = 1, 7, isr, replicas
			topic.Partitions = append(topic.Partitions, p)
			resp.Topics = append(resp.Topics, topic)
			w.applyMetadata(resp, time.Now())
			w.SealedTopics()
			return w.Sum
		}
	}
	moves := func(adding ...int32) *admin.Sum {
		resp := kmsg.NewPtrListPartitionReassignmentsResponse()
		topic := kmsg.NewListPartitionReassignmentsResponseTopic()
		topic.Topic = "orders"
		p := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
		p.AddingReplicas = adding
		if topic.Partitions = append(topic.Partitions, p); len(adding) > 0 {
			resp.Topics = append(resp.Topics, topic)
		}
		w.applyMoves(resp)
		w.SealedTopics()
		return w.Sum
	}
	for _, step := range []struct {
		what                    string
		got                     *admin.Sum
		moving, underReplicated int
	}{
		{"whole", tell(1, 2)(1, 2), 0, 0},
		{"a third one comes", tell(1, 2)(1, 2, 3), 1, 0},
		{"so says the controller", moves(3), 1, 0},
		{"an old one is out of sync meanwhile", tell(1)(1, 2, 3), 1, 1},
		{"it was cancelled", tell(1)(1, 2), 0, 1},
		{"two come", tell(1, 2)(1, 2, 3, 4), 1, 0},
		{"both are there", tell(1, 2, 3, 4)(1, 2, 3, 4), 1, 0},
		{"the controller has nothing left to do", moves(), 0, 0},
		{"one of them dies", tell(1, 2, 3)(1, 2, 3, 4), 0, 1},
	} {
		if step.got.Moving != step.moving || step.got.UnderReplicated != step.underReplicated {
			t.Errorf("%s: %d moving, %d under-replicated", step.what, step.got.Moving, step.got.UnderReplicated)
		}
	}
}
