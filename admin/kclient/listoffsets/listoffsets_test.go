package listoffsets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// echo is a broker with one version. The offset of a partition is the requested time plus its number.
func echo(version int16) func(context.Context, kmsg.Request) (kmsg.Response, error) {
	return func(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
		resp := &kmsg.ListOffsetsResponse{Version: version}
		for _, t := range req.(*kmsg.ListOffsetsRequest).Topics {
			topic := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				answer := kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, Offset: p.Timestamp + int64(p.Partition)}
				if version == 0 {
					answer.OldStyleOffsets = []int64{answer.Offset}[:p.MaxNumOffsets]
					answer.Offset = -1
				}
				topic.Partitions = append(topic.Partitions, answer)
			}
			resp.Topics = append(resp.Topics, topic)
		}
		return resp, nil
	}
}

func TestVersions(t *testing.T) {
	partitions := slices.Values([]admin.TopicPartition{{Topic: "a", Partition: 1}, {Topic: "a", Partition: 2}, {Topic: "b", Partition: 7}})
	for _, c := range []struct {
		version int16
		timeOfB int64
		want    []int64
		err     error
	}{
		{0, 200, []int64{101, 102, 207}, nil},
		{6, Newest, nil, admin.ErrNoNewestRecord},
		{7, Newest, []int64{101, 102, 4}, nil},
	} {
		query := Query{Partitions: partitions, Time: 100, TimeByTopic: map[string]int64{"b": c.timeOfB}}
		results, err := query.Read(t.Context(), echo(c.version))
		var got []int64
		for r := range results.All {
			got = append(got, r.Offset)
		}
		if !slices.Equal(got, c.want) || !errors.Is(err, c.err) {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}

func TestAllocationsDoNotGrowWithTopics(t *testing.T) {
	var partitions []admin.TopicPartition
	for i := range int32(3000) {
		partitions = append(partitions, admin.TopicPartition{Topic: fmt.Sprint(i / 3), Partition: i % 3})
	}
	query := Query{Partitions: slices.Values(partitions), Time: Latest}
	if n := testing.AllocsPerRun(5, func() { query.request() }); n > 20 {
		t.Errorf("%v allocations", n)
	}
	if req := query.request(); req.ReplicaID != -1 || req.Topics[999].Partitions[2].CurrentLeaderEpoch != -1 {
		t.Errorf("not the request of a client: replica %d, %+v", req.ReplicaID, req.Topics[999])
	}
}
