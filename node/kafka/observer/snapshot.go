package observer

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/checkpoint"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/wire"
)

// maxSnapshot limits the size of a snapshot: a million partitions need about 150 MB.
const maxSnapshot = 1 << 30

// fetchSnapshot replaces the state by a snapshot of the leader.
func (o *Observer) fetchSnapshot(ctx context.Context, conn *wire.Client, end int64, epoch int32) error {
	if end < o.log.applied {
		return errOtherLog
	}
	var file []byte
	for {
		part, err := o.snapshotPart(ctx, conn, end, epoch, int64(len(file)))
		if err != nil {
			return err
		}
		file = append(file, part.Bytes...)
		if int64(len(file)) >= part.Size {
			break
		}
		if len(part.Bytes) == 0 || part.Size > maxSnapshot {
			return fmt.Errorf("snapshot %d-%d has %d bytes after %d of %d", end, epoch, len(part.Bytes), len(file), part.Size)
		}
	}
	loader := image.NewLoader(image.New())
	for b, err := range checkpoint.Read(file) {
		if err != nil {
			return fmt.Errorf("snapshot %d-%d: %w", end, epoch, err)
		}
		if err := load(loader, end-1, epoch, b); err != nil {
			o.Log.Error("record of a snapshot not applied", "err", err)
		}
	}
	o.log.restore(loader.Image(), end, epoch)
	o.Log.Info("metadata snapshot loaded", "end", end, "epoch", epoch, "bytes", len(file))
	return nil
}

func (o *Observer) snapshotPart(ctx context.Context, conn *wire.Client, end int64, epoch int32, position int64) (*kmsg.FetchSnapshotResponseTopicPartition, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	p := kmsg.NewFetchSnapshotRequestTopicPartition()
	p.CurrentLeaderEpoch, p.SnapshotID.EndOffset, p.SnapshotID.Epoch, p.Position = o.active.epoch(), end, epoch, position
	p.ReplicaDirectoryID = o.Directory
	t := kmsg.NewFetchSnapshotRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", []kmsg.FetchSnapshotRequestTopicPartition{p}
	r := kmsg.NewPtrFetchSnapshotRequest()
	r.Version, r.ClusterID, r.ReplicaID, r.MaxBytes, r.Topics = 1, &o.ClusterID, o.ID, maxBytes, []kmsg.FetchSnapshotRequestTopic{t}
	answer, err := conn.Request(ctx, r)
	if err != nil {
		return nil, err
	}
	got := answer.(*kmsg.FetchSnapshotResponse)
	switch {
	case got.ErrorCode != 0:
		return nil, kerr.ErrorForCode(got.ErrorCode)
	case len(got.Topics) != 1 || len(got.Topics[0].Partitions) != 1:
		return nil, fmt.Errorf("answer to FetchSnapshot with %d topics", len(got.Topics))
	case got.Topics[0].Partitions[0].ErrorCode != 0:
		return nil, kerr.ErrorForCode(got.Topics[0].Partitions[0].ErrorCode)
	case got.Topics[0].Partitions[0].Position != position:
		return nil, fmt.Errorf("answer to FetchSnapshot from position %d, not %d", got.Topics[0].Partitions[0].Position, position)
	}
	return &got.Topics[0].Partitions[0], nil
}
