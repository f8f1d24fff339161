package survey

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
)

// found is the result of a search in a partition.
type found struct {
	offset    int64     // -1 if no record matches
	timestamp time.Time // zero if the record has none
}

// search looks up a timestamp for each topic in all its partitions. A topic is missing in the result unless all of them answered.
func (r *reader) search(ctx context.Context, timestamps map[string]int64) map[string][]found {
	return r.searchEach(ctx, timestamps)[0]
}

// searchEach is [reader.search] for several timestamps of the same topics, in one round trip. A broker still handles one at a time.
func (r *reader) searchEach(ctx context.Context, searches ...map[string]int64) []map[string][]found {
	led := map[int32][]admin.TopicPartition{}
	for _, name := range slices.Sorted(maps.Keys(searches[0])) {
		t, _ := r.cluster.Topic(name)
		for _, p := range t.Partitions {
			led[p.Leader] = append(led[p.Leader], admin.TopicPartition{Topic: name, Partition: p.ID})
		}
	}
	answers := askBrokers(r, admin.Silent, func(broker int32) ([]foundByPartition, error) {
		own := make([]foundByPartition, len(searches))
		steps := make([]func(context.Context) error, len(searches))
		for i, timestamps := range searches {
			steps[i] = func(ctx context.Context) (err error) {
				own[i], err = r.searchAt(ctx, broker, led[broker], timestamps)
				return err
			}
		}
		return own, kclient.InOrder(ctx, steps...)
	})
	results := make([]map[string][]found, len(searches))
	for i, timestamps := range searches {
		byLeader := map[int32]foundByPartition{}
		for broker, own := range answers {
			byLeader[broker] = own[i]
		}
		results[i] = r.completeTopics(timestamps, byLeader)
	}
	return results
}

type foundByPartition = map[admin.TopicPartition]found

// completeTopics returns the results of the topics whose partitions have all answered.
func (r *reader) completeTopics(timestamps map[string]int64, answers map[int32]foundByPartition) map[string][]found {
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
) (foundByPartition, error) {
	answers := foundByPartition{}
	for some := range slices.Chunk(partitions, admin.OffsetsAtOnce) {
		results, err := listoffsets.Query{Partitions: slices.Values(some), TimeByTopic: timestamps}.Read(ctx, r.senderTo(broker))
		if err != nil {
			return nil, err
		}
		for result := range results.All {
			if result.ErrorCode == 0 {
				answers[result.TopicPartition] = found{result.Offset, result.Time()}
			}
		}
	}
	return answers, nil
}

func (r *reader) senderTo(broker int32) kclient.Sender {
	return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) { return r.ask(ctx, broker, req) }
}
