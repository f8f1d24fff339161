// Package lastepoch reads the leader epoch of the last record of a replica.
//
// Only a leader answers OffsetForLeaderEpoch, and ListOffsets returns the partition's present epoch. But every replica answers a fetch,
// and since Kafka 2.7 it first compares the reader's last epoch with its log (KIP-595, Partition.readRecords). For an offset beyond the
// log, it returns no records, but the end of that epoch, or an error if it has no such epoch or a later one. The epoch of the last record
// is the lowest one that ends where the log ends, so a binary search finds it.
package lastepoch

import (
	"cmp"
	"context"
	"encoding/base64"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/values/logs"
)

// search looks for the leader epoch of the last record of one replica.
type search struct {
	topicID   string
	end       int64
	low, high int32 // the epochs that remain to be asked
	found     int32
}

func (s *search) middle() int32 { return s.low + (s.high-s.low)/2 }

// narrow takes the response about the middle epoch.
func (s *search) narrow(p *kmsg.FetchResponseTopicPartition) {
	switch d := p.DivergingEpoch; {
	case p.ErrorCode == kerr.OffsetOutOfRange.Code:
		s.high = s.middle() - 1
	case p.ErrorCode != 0 || d.Epoch < 0 || d.EndOffset > s.end || p.LogStartOffset >= s.end:
		s.giveUp()
	case d.EndOffset == s.end:
		s.found, s.high = d.Epoch, min(d.Epoch, s.middle())-1
	default:
		s.low = s.middle() + 1
	}
}

func (s *search) giveUp() { s.found, s.high = logs.NoEpoch, -1 }

// Searches are those of one broker.
type Searches map[admin.TopicPartition]*search

// Add plans the search in a partition. known is what an earlier search has found.
func (all Searches) Add(at admin.TopicPartition, topicID string, p *admin.Partition, known admin.ReplicaEnd) {
	all[at] = &search{topicID: topicID, end: -1, high: p.LeaderEpoch, found: logs.NoEpoch}
	if known.HasLastEpoch && known.At.After(p.ChangedAt) {
		all[at].end, all[at].found = known.Offset, known.LastEpoch
	}
}

// Run returns the epochs that a broker reveals. A log that still has its known end needs no request.
func (all Searches) Run(
	ctx context.Context, c *kclient.Client, broker int32, ends map[admin.TopicPartition]int64,
) map[admin.TopicPartition]int32 {
	for at, s := range all {
		switch end := ends[at]; {
		case end == s.end:
			s.high = -1
		case end == 0 || c.Config().WithoutRecords:
			s.giveUp()
		default:
			s.end, s.found = end, logs.NoEpoch
		}
	}
	for all.ask(ctx, c, broker) {
	}

	epochs := map[admin.TopicPartition]int32{}
	for at, s := range all {
		if s.found >= 0 {
			epochs[at] = s.found
		}
	}
	return epochs
}

// ask takes one step in each open search, and reports whether there was one.
func (all Searches) ask(ctx context.Context, c *kclient.Client, broker int32) bool {
	const versionWithEpochs = 12
	open := maps.Clone(all)
	maps.DeleteFunc(open, func(_ admin.TopicPartition, s *search) bool { return s.low > s.high })
	if len(open) == 0 {
		return false
	}

	req, names := open.request()
	if resp, err := c.Ask(ctx, c.Addr(broker), req); err == nil && resp.GetVersion() >= versionWithEpochs {
		for _, t := range resp.(*kmsg.FetchResponse).Topics {
			for i := range t.Partitions {
				at := admin.TopicPartition{Topic: cmp.Or(t.Topic, names[t.TopicID]), Partition: t.Partitions[i].Partition}
				if s := open[at]; s != nil {
					s.narrow(&t.Partitions[i])
					delete(open, at)
				}
			}
		}
	}
	for _, unanswered := range open {
		unanswered.giveUp()
	}
	return true
}

// request also returns the names of the topics by id.
func (all Searches) request() (*kmsg.FetchRequest, map[[16]byte]string) {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.SessionEpoch = -1, -1
	names := map[[16]byte]string{}
	for _, at := range slices.SortedFunc(maps.Keys(all), admin.TopicPartition.Compare) {
		s := all[at]
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != at.Topic {
			t := kmsg.NewFetchRequestTopic()
			id, _ := base64.RawURLEncoding.DecodeString(s.topicID) // brokers without ids use the name
			t.Topic = at.Topic
			copy(t.TopicID[:], id)
			req.Topics, names[t.TopicID] = append(req.Topics, t), at.Topic
		}

		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.LastFetchedEpoch, p.PartitionMaxBytes = at.Partition, s.end+1, s.middle(), 1
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, p)
	}
	return req, names
}
