package observe

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// askMoves is the name of this query in observation.busy.
const askMoves = "moves"

// readMoves reads the partitions that are being moved. A replica that has not arrived yet is out of sync, but that is
// not a problem.
func readMoves(ctx context.Context, c *kclient.Client, post func(func(*world))) {
	resp, err := c.AskAny(ctx, func() kmsg.Request { return kmsg.NewPtrListPartitionReassignmentsRequest() }, kclient.Answered)
	moves, ok := resp.(*kmsg.ListPartitionReassignmentsResponse)
	if err != nil || !ok { // without this information, a replica out of sync counts as a problem
		moves = &kmsg.ListPartitionReassignmentsResponse{}
	}
	post(func(w *world) { w.applyMoves(moves) })
}

func (w *world) applyMoves(resp *kmsg.ListPartitionReassignmentsResponse) {
	adding := map[admin.TopicPartition]int32{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if known := w.Topics[t.Topic]; known != nil && p.Partition >= 0 && int(p.Partition) < len(known.Partitions) {
				adding[admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}] = int32(len(p.AddingReplicas))
			}
		}
	}
	for name, t := range w.Topics {
		if t.Totals().Moving == 0 {
			continue
		}
		for _, p := range t.Partitions {
			if at := (admin.TopicPartition{Topic: name, Partition: p.ID}); p.Adding > 0 && adding[at] == 0 {
				adding[at] = 0
			}
		}
	}
	for at, n := range adding {
		w.change(at.Topic, at.Partition, func(p *admin.Partition) { p.Adding = min(n, int32(len(p.Replicas))) })
	}
}
