package survey

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// The special timestamps of ListOffsets.
const (
	endOfLog     = -1
	newestRecord = -3 // KIP-734
)

// newestRecordVersion is the version of ListOffsets that knows [newestRecord]. An older broker would return its oldest record.
const newestRecordVersion = 7

// found is the result of a search in a partition.
type found struct {
	offset    int64     // -1 if no record matches
	timestamp time.Time // zero if the record has none
}

// search looks up a timestamp for each topic in all its partitions. A topic is missing in the result unless all of them answered.
func (r *reader) search(ctx context.Context, timestamps map[string]int64) map[string][]found {
	led := map[int32][]admin.TopicPartition{}
	for _, name := range slices.Sorted(maps.Keys(timestamps)) {
		t, _ := r.cluster.Topic(name)
		for _, p := range t.Partitions {
			led[p.Leader] = append(led[p.Leader], admin.TopicPartition{Topic: name, Partition: p.ID})
		}
	}
	answers := askBrokers(r, admin.Silent, func(broker int32) (map[admin.TopicPartition]found, error) {
		return r.searchAt(ctx, broker, led[broker], timestamps)
	})
	results := map[string][]found{}
	for name := range timestamps {
		t, _ := r.cluster.Topic(name)
		var partitions []found
		for _, p := range t.Partitions {
			if answer, ok := answers[p.Leader][admin.TopicPartition{Topic: name, Partition: p.ID}]; ok {
				partitions = append(partitions, answer)
			}
		}
		if len(partitions) == len(t.Partitions) {
			results[name] = partitions
		}
	}
	return results
}

// searchAt searches the partitions that a broker leads. Those of a topic are adjacent.
func (r *reader) searchAt(
	ctx context.Context, broker int32, partitions []admin.TopicPartition, timestamps map[string]int64,
) (map[admin.TopicPartition]found, error) {
	answers := map[admin.TopicPartition]found{}
	for some := range slices.Chunk(partitions, admin.OffsetsAtOnce) {
		req := searchRequest(some, timestamps)
		resp, err := r.ask(ctx, broker, req)
		if err != nil {
			return nil, err
		}
		if timestamps[some[0].Topic] == newestRecord && resp.GetVersion() < newestRecordVersion {
			return nil, admin.ErrNoNewestRecord
		}
		for _, topic := range resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range topic.Partitions {
				if kerr.ErrorForCode(p.ErrorCode) == nil {
					answers[admin.TopicPartition{Topic: topic.Topic, Partition: p.Partition}] = found{p.Offset, timeOf(p.Timestamp)}
				}
			}
		}
	}
	return answers, nil
}

func searchRequest(partitions []admin.TopicPartition, timestamps map[string]int64) *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	for _, at := range partitions {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != at.Topic {
			req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: at.Topic})
		}
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition = at.Partition
		p.Timestamp = timestamps[at.Topic]
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, p)
	}
	return req
}

// lastDate is the latest time that can be stored and printed. Producers that send microseconds or nanoseconds exceed it.
var lastDate = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

func timeOf(timestamp int64) time.Time {
	if timestamp <= 0 {
		return time.Time{}
	}
	return time.UnixMilli(min(timestamp, lastDate.UnixMilli()))
}
