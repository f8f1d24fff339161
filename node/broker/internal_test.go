package broker

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/metadata"
	"kdrill/node/kafka/log"
)

func TestOnlyATopicThatIsKnownToBeGoneNeedsNoMarkers(t *testing.T) {
	topic := func(name string, leader int32) *metadata.Topic {
		return &metadata.Topic{Name: name, Partitions: map[int32]metadata.Partition{0: {Leader: leader}}}
	}
	told := &metadata.Cluster{Topics: map[string]*metadata.Topic{
		internaltopic.Transactions: topic(internaltopic.Transactions, 1), "orders": topic("orders", 2), "offline": topic("offline", -1),
	}}
	for _, c := range []struct {
		name    string
		cluster *metadata.Cluster
		topic   string
		leader  int32
		known   bool
	}{
		{"led", told, "orders", 2, true},
		{"offline", told, "offline", -1, true},
		{"deleted", told, "former", -1, false},
		{"not told of topics yet", &metadata.Cluster{}, "orders", -1, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if leader, known := leaderIn(c.cluster, c.topic, 0); leader != c.leader || known != c.known {
				t.Errorf("leader %d, known %v", leader, known)
			}
		})
	}
}

func TestOnlyWhatACoordinatorConfirmsIsInATransaction(t *testing.T) {
	in, out, unsaid := log.TopicPartition{Topic: "in"}, log.TopicPartition{Topic: "out"}, log.TopicPartition{Topic: "unsaid"}
	asked := []log.TopicPartition{in, out, unsaid}
	got := unverified(asked, map[log.TopicPartition]error{in: nil, out: kerr.InvalidTxnState}, nil)
	if len(got) != 2 || !errors.Is(got[out], kerr.InvalidTxnState) || !errors.Is(got[unsaid], kerr.CoordinatorNotAvailable) {
		t.Errorf("%v", got)
	}
	if got := unverified(asked, nil, kerr.CoordinatorNotAvailable); len(got) != 3 {
		t.Errorf("without an answer: %v", got)
	}
}
