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
