package api

import (
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// The client of these requests may describe every topic except "secret". The broker returns at most three partitions.
func TestDescribeTopicPartitions(t *testing.T) {
	listeners := []record.Endpoint{{Name: "PLAINTEXT"}}
	records := []record.Record{
		&record.RegisterBroker{BrokerID: 1, EndPoints: listeners},
		&record.RegisterBroker{BrokerID: 2, EndPoints: listeners, Fenced: true},
		&record.RegisterBroker{BrokerID: 3, EndPoints: listeners, LogDirs: []record.UUID{{9}}},
	}
	for i, name := range []string{"a", "secret", "__consumer_offsets", "z"} {
		id := record.UUID{byte(i + 1)}
		records = append(records, &record.Topic{Name: name, TopicID: id})
		for p := range int32(2) {
			records = append(records, &record.Partition{
				TopicID: id, PartitionID: p, Replicas: []int32{1, 2, 3}, ISR: []int32{1}, Leader: 1, Directories: []record.UUID{{}, {}, record.DirLost},
			})
		}
	}
	records = append(records, &record.PartitionChange{
		TopicID: record.UUID{4}, PartitionID: 1, Leader: new(int32(-1)), ISR: []int32{}, EligibleLeaderReplicas: []int32{2}, LastKnownELR: []int32{3},
	})
	im, err := image.New().Apply(records...)
	if err != nil {
		t.Fatal(err)
	}
	values, err := settings.NewValues(map[string]string{"max.request.partition.size.limit": "3"})
	if err != nil {
		t.Fatal(err)
	}
	rules := authorizer.New(authorizer.Settings{AllowIfNoACLIsFound: true})
	lists := new(state.ACLs)
	lists.Rules.Store(rules.With(authorizer.Resource{Type: kmsg.ACLResourceTypeTopic, Name: "secret", Pattern: kmsg.ACLResourcePatternTypeLiteral},
		[]authorizer.Entry{{Principal: "User:root", Host: "*", Operation: kmsg.ACLOperationAll, Permission: kmsg.ACLPermissionTypeAllow}}))
	b := &Broker{Image: func() *image.Image { return im }, Settings: &settings.Settings{Values: values}, ACLs: lists, Log: slog.New(slog.DiscardHandler)}

	for _, c := range []struct {
		topics string
		limit  int32
		cursor string
		want   string
	}{
		{"", 2000, "", "__consumer_offsets:0,1 a:0 > a:1"},
		{"", 2000, "a:1", "a:1 z:0,1"},
		{"", 2, "", "__consumer_offsets:0,1 > a:0"},
		{"", -5, "", "__consumer_offsets:0 > __consumer_offsets:1"},
		{"", 2000, "gone:7", "z:0,1"},
		{"", 2000, "a:-1", ""},
		{"z secret a z none #", 2000, "", "#!17 a:0,1 none!3 secret!29 z:0 > z:1"},
		{"z secret a", 2000, "z:1", "z:1"},
		{"z a", 2000, "b:0", "z!42 a!42"},
		{"z a", 2000, "z:-1", "z!42 a!42"},
		{"a secret", 2, "", "a:0,1 secret!29"},
		{"a z", 2000, "a:9", "a: z:0,1"},
	} {
		req := kmsg.NewPtrDescribeTopicPartitionsRequest()
		req.ResponsePartitionLimit = c.limit
		for _, name := range strings.Fields(c.topics) {
			req.Topics = append(req.Topics, kmsg.DescribeTopicPartitionsRequestTopic{Topic: name})
		}
		if topic, partition, ok := strings.Cut(c.cursor, ":"); ok {
			req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: topic}
			fmt.Sscan(partition, &req.Cursor.Partition)
		}
		from := &wire.ConnInfo{Remote: &net.TCPAddr{}, Principal: "User:eve", Listener: "PLAINTEXT"}
		resp := b.describeTopicPartitions(t.Context(), &wire.Request{Conn: from}, req)
		if got := summary(resp); got != c.want {
			t.Errorf("topics %q, limit %d, cursor %q: %s, want %s", c.topics, c.limit, c.cursor, got, c.want)
		}
		for _, topic := range resp.Topics {
			if topic.IsInternal != (*topic.Topic == "__consumer_offsets") || (topic.TopicID == [16]byte{}) != (topic.ErrorCode != 0) {
				t.Errorf("%s is internal: %t, ID %x, error %d", *topic.Topic, topic.IsInternal, topic.TopicID, topic.ErrorCode)
			}
			for _, p := range topic.Partitions {
				got, want := fmt.Sprint(p.LeaderID, p.LeaderEpoch, p.Replicas, p.ISR, p.OfflineReplicas, p.EligibleLeaderReplicas, p.LastKnownELR), "1 0 [1 2 3] [1] [2 3] [] []"
				if *topic.Topic == "z" && p.Partition == 1 {
					want = "-1 1 [1 2 3] [] [2 3] [2] [3]"
				}
				if got != want {
					t.Errorf("%s/%d: %s, want %s", *topic.Topic, p.Partition, got, want)
				}
			}
		}
	}
}

// summary returns the partitions or the error of each topic, and the next cursor.
func summary(resp *kmsg.DescribeTopicPartitionsResponse) string {
	var all []string
	for _, t := range resp.Topics {
		if t.ErrorCode != 0 {
			all = append(all, fmt.Sprint(*t.Topic, "!", t.ErrorCode))
			continue
		}
		var partitions []string
		for _, p := range t.Partitions {
			partitions = append(partitions, fmt.Sprint(p.Partition))
		}
		all = append(all, *t.Topic+":"+strings.Join(partitions, ","))
	}
	if next := resp.NextCursor; next != nil {
		all = append(all, fmt.Sprint("> ", next.Topic, ":", next.Partition))
	}
	return strings.Join(all, " ")
}
