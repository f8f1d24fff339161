package observe

import (
	"context"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe/history"
)

// askEnds is the name of this query in observation.busy.
const askEnds = "replica ends"

// askReplicaEnds asks each broker for the ends of its replicas of the shown partitions, in one request.
func (o *observation) askReplicaEnds(ctx context.Context, shown []admin.TopicPartition) {
	if len(shown) == 0 {
		o.world.brokerHistory.ReplicaEnds = nil
	}
	if o.world.brokerHistory.FollowersHidden {
		return
	}
	for broker, partitions := range o.world.reachableReplicas(shown) {
		o.start(ctx, askEnds+strconv.Itoa(int(broker)), func(ctx context.Context, post func(func(*world))) {
			if ends, err := readLogEndsOf(ctx, o.client, broker, partitions); err == nil {
				at := time.Now()
				post(func(w *world) {
					w.brokerHistory.NoteReplicaEnds(broker, ends, at)
					w.noteLogEnds(broker, ends, at)
				})
			}
		})
	}
}

// reachableReplicas returns the replicas of some partitions by broker, without brokers that do not answer.
func (w *world) reachableReplicas(partitions []admin.TopicPartition) map[int32]history.PartitionList {
	byBroker := map[int32]history.PartitionList{}
	for _, at := range partitions {
		p := w.Partition(at)
		if p == nil || p.Opaque() {
			continue
		}
		for _, broker := range p.Replicas {
			if w.Answers(broker) {
				byBroker[broker] = byBroker[broker].With(at)
			}
		}
	}
	return byBroker
}
