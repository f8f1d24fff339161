package observe

import (
	"net"
	"slices"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
)

// All brokers crashed, and one that may lead is back: the partition still waits for its last leader.
func TestAnOfflinePartitionNamesItsLastLeader(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(1, "orders"))
	answering(f, kmsg.NewPtrDescribeTopicPartitionsRequest(), func(r *kmsg.DescribeTopicPartitionsResponse) {
		topic := kmsg.NewDescribeTopicPartitionsResponseTopic()
		topic.Topic = new("orders")
		p := kmsg.NewDescribeTopicPartitionsResponseTopicPartition()
		p.LeaderID, p.EligibleLeaderReplicas, p.LastKnownELR = -1, []int32{1}, []int32{1}
		topic.Partitions = append(topic.Partitions, p)
		r.Topics = append(r.Topics, topic)
	})
	c := dial(t, f, admin.ModeKRaft)
	s, err := Once(t.Context(), c, interests.Interest{})
	if err != nil {
		t.Fatal(err)
	}
	if p := s.Topics[0].Partitions[0]; p.Eligible != nil || s.Awaits(s.Topics[0], &p) != nil {
		t.Errorf("while it is led: %+v", p)
	}
	host, text, _ := net.SplitHostPort(f.addrs[0])
	port, _ := strconv.Atoi(text)
	answering(f, kmsg.NewPtrMetadataRequest(), func(r *kmsg.MetadataResponse) {
		b := kmsg.NewMetadataResponseBroker()
		b.Host, b.Port = host, int32(port)
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic = new("orders")
		p := kmsg.NewMetadataResponseTopicPartition()
		p.Leader, p.LeaderEpoch, p.Replicas = -1, 7, []int32{0, 1}
		topic.Partitions = append(topic.Partitions, p)
		r.Brokers, r.Topics = append(r.Brokers, b), append(r.Topics, topic)
	})
	if s, err = Once(t.Context(), c, interests.Interest{}); err != nil {
		t.Fatal(err)
	}
	if p := s.Topics[0].Partitions[0]; !slices.Equal(s.Awaits(s.Topics[0], &p), []int32{1}) {
		t.Errorf("offline: %+v", p)
	}
}
