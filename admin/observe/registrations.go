package observe

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
)

// KRaft controllers record a decision before any broker learns of it, and brokers may learn of it late. The end of that
// log therefore has the exact times when brokers joined and left.

const (
	metadataLog  = kclient.MetadataLog
	metadataWait = 400 * time.Millisecond // shorter than any request deadline
)

// metadataID is the id of the metadata topic in every cluster.
var metadataID = [16]byte{15: 1}

// registrations follows the log on the leading controller from its end, and calls changed for each broker whose
// registration changes. It continues while awaited returns true. It returns an error if that controller no longer leads
// or cannot be read.
func registrations(ctx context.Context, c *kclient.Client, voters []string, awaited func() bool, changed func(broker int32, at time.Time)) error {
	resp, err := quorum(ctx, c, voters)
	if err != nil {
		return err
	}
	q := resp.Topics[0].Partitions[0]
	leader, next, epoch := quorumAddress(resp, q.LeaderID), int64(-1), q.LeaderEpoch
	for _, v := range q.CurrentVoters {
		if v.ReplicaID == q.LeaderID {
			next = v.LogEndOffset
		}
	}
	if leader == "" || next < 0 {
		return kclient.ErrNoController
	}
	least := time.Duration(math.MaxInt64) // minimum delay of an answer by the controller's clock, which may differ from ours
	for awaited() {
		part := kmsg.NewFetchRequestTopicPartition()
		part.FetchOffset, part.CurrentLeaderEpoch, part.LastFetchedEpoch, part.PartitionMaxBytes = next, epoch, epoch, 1<<20
		topic := kmsg.NewFetchRequestTopic()
		topic.Topic, topic.TopicID, topic.Partitions = metadataLog, metadataID, append(topic.Partitions, part)
		req := kmsg.NewPtrFetchRequest()
		req.MaxWaitMillis, req.MinBytes, req.MaxBytes, req.Topics = int32(metadataWait.Milliseconds()), 1, 1<<20, append(req.Topics, topic)
		answer, err := c.Ask(ctx, leader, req)
		if err != nil {
			return err
		}
		at, got := time.Now(), answer.(*kmsg.FetchResponse)
		if len(got.Topics) != 1 || len(got.Topics[0].Partitions) != 1 {
			return kclient.ErrEmptyAnswer
		}
		p := got.Topics[0].Partitions[0]
		if p.DivergingEpoch.Epoch >= 0 || p.SnapshotID.Epoch >= 0 {
			return kerr.OffsetOutOfRange
		}
		read, after := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: next, Topic: metadataLog}, &p, uncompressed{}, nil)
		if read.Err != nil {
			return read.Err
		}
		next = max(next, after)
		for _, r := range read.Records {
			least = min(least, at.Sub(r.Timestamp))
			if broker, ok := registered(r.Value); ok {
				changed(broker, r.Timestamp.Add(least))
			}
		}
	}
	return nil
}

// uncompressed refuses compressed records, which controllers never write.
type uncompressed struct{}

func (uncompressed) Decompress([]byte, kgo.CompressionCodecType) ([]byte, error) {
	return nil, errors.New("the metadata log is compressed")
}

// registered returns the broker of a metadata record about a broker that registers, unregisters, is fenced or unfenced.
func registered(value []byte) (broker int32, ok bool) {
	var head [3]uint64 // frame version, type, version
	for i := range head {
		v, n := binary.Uvarint(value)
		if n <= 0 {
			return 0, false
		}
		head[i], value = v, value[n:]
	}
	if head[0] != 1 || len(value) < 4 {
		return 0, false
	}
	switch head[1] {
	case 0, 1, 7, 8, 17: // RegisterBroker, UnregisterBroker, FenceBroker, UnfenceBroker, BrokerRegistrationChange
		return int32(binary.BigEndian.Uint32(value)), true
	}
	return 0, false
}
