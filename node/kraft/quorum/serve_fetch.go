package quorum

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
	"kdrill/node/kraft/quorum/raft"
)

func (n *Node) serveFetch(ctx context.Context, listener string, q *kmsg.FetchRequest) kmsg.Response {
	resp := kmsg.NewPtrFetchResponse()
	if resp.ErrorCode = n.refusal(q.ClusterID, len(q.Topics) == 1 && len(q.Topics[0].Partitions) == 1 && (q.Topics[0].TopicID == topicID || q.Topics[0].Topic == topic)); resp.ErrorCode != 0 {
		return resp
	}
	p, id := q.Topics[0].Partitions[0], q.ReplicaID
	if q.Version >= 15 {
		id = q.ReplicaState.ID
	}
	a, ok := n.ask(ctx, raft.Fetch{
		Epoch: p.CurrentLeaderEpoch, Replica: raft.Key{ID: id, Directory: p.ReplicaDirectoryID}, HighWatermark: p.HighWatermark,
		From: raft.Position{Offset: p.FetchOffset, Epoch: p.LastFetchedEpoch}, MaxWait: time.Duration(q.MaxWaitMillis) * time.Millisecond,
	})
	if !ok {
		return nil
	}
	out := kmsg.NewFetchResponseTopicPartition()
	out.ErrorCode, out.HighWatermark, out.LastStableOffset = int16(a.Error), a.HighWatermark, -1
	out.LogStartOffset, out.RecordBatches = n.store.log.Start(), []byte{}
	out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch = a.Leader, a.Epoch
	switch {
	case a.Diverging != nil:
		out.DivergingEpoch.EndOffset, out.DivergingEpoch.Epoch = a.Diverging.Offset, a.Diverging.Epoch
	case a.Snapshot != nil:
		out.SnapshotID.EndOffset, out.SnapshotID.Epoch = a.Snapshot.Offset, a.Snapshot.Epoch
	case a.Read >= 0:
		out.RecordBatches = n.read(a.Read, int(q.MaxBytes), a.Epoch)
	}
	t := kmsg.NewFetchResponseTopic()
	t.Topic, t.TopicID = topic, topicID
	t.Partitions = append(t.Partitions, out)
	resp.Topics = append(resp.Topics, t)
	if e, ok := n.leaderNode(a, listener); ok {
		node := kmsg.NewFetchResponseBroker()
		node.NodeID, node.Host, node.Port = a.Leader, e.Host, int32(e.Port)
		resp.Brokers = append(resp.Brokers, node)
	}
	return resp
}

// read returns batches for a replica, but none of a later epoch: this node may have lost the lead since it decided to
// answer.
func (n *Node) read(from int64, most int, epoch int32) []byte {
	raw, err := n.store.log.Read(from, n.store.log.End(), min(most, maxBatch), true)
	if err != nil {
		n.cfg.Log.Warn("the metadata log cannot be read for another node", "offset", from, "err", err)
		return []byte{}
	}
	size := 0
	for b, err := range log.Batches(raw) {
		if err != nil || b.LeaderEpoch() > epoch {
			break
		}
		size += b.Size()
	}
	return append([]byte{}, raw[:size]...)
}

func (n *Node) serveSnapshot(ctx context.Context, listener string, q *kmsg.FetchSnapshotRequest) kmsg.Response {
	resp := kmsg.NewPtrFetchSnapshotResponse()
	if resp.ErrorCode = n.refusal(q.ClusterID, len(q.Topics) == 1 && len(q.Topics[0].Partitions) == 1 && q.Topics[0].Topic == topic); resp.ErrorCode != 0 {
		return resp
	}
	p := q.Topics[0].Partitions[0]
	id := raft.Position{Offset: p.SnapshotID.EndOffset, Epoch: p.SnapshotID.Epoch}
	a, ok := n.ask(ctx, raft.FetchSnapshot{
		Epoch: p.CurrentLeaderEpoch, Replica: raft.Key{ID: q.ReplicaID, Directory: p.ReplicaDirectoryID}, Snapshot: id, At: p.Position,
	})
	if !ok {
		return nil
	}
	t, out := kmsg.NewFetchSnapshotResponseTopic(), kmsg.NewFetchSnapshotResponseTopicPartition()
	out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch, out.Bytes = a.Leader, a.Epoch, []byte{}
	if a.Error == raft.None {
		var data []byte
		if data, out.Size, a.Error = n.store.part(id, p.Position, int(q.MaxBytes)); a.Error == raft.None {
			out.Bytes, out.Position = data, p.Position
			out.SnapshotID.EndOffset, out.SnapshotID.Epoch = id.Offset, id.Epoch
		}
	}
	t.Topic, out.ErrorCode = topic, int16(a.Error)
	t.Partitions = append(t.Partitions, out)
	resp.Topics = append(resp.Topics, t)
	if e, ok := n.leaderNode(a, listener); ok {
		resp.NodeEndpoints = []kmsg.FetchSnapshotResponseNodeEndpoint{{NodeID: a.Leader, Host: e.Host, Port: e.Port}}
	}
	return resp
}
