package operate

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin"
	"kdrill/internal/testkit/parallel"
)

// In a Kafka with ZooKeeper, a name stays in use for a moment after no broker lists the deleted topic any longer.
func TestATopicIsCreatedOnceTheOneBeforeIsGone(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t)
	refused := 0
	f.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		if refused++; refused > 2 {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.CreateTopicsResponse)
		topic := kmsg.NewCreateTopicsResponseTopic()
		topic.Topic, topic.ErrorCode, topic.ErrorMessage = "orders", kerr.TopicAlreadyExists.Code, new("Topic 'orders' is marked for deletion.")
		resp.Topics = append(resp.Topics, topic)
		return resp, nil, true
	})
	if _, err := carryOut(t.Context(), c, CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}); err != nil {
		t.Error(err)
	}
	if _, err := carryOut(t.Context(), c, CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}); err == nil {
		t.Error("it is there twice")
	}
}

func TestBrokersBeforeKafka24GetTheirDefaultsInTheRequest(t *testing.T) {
	defaults := kfake.BrokerConfigs(map[string]string{"num.partitions": "4", "default.replication.factor": "2"})
	f, c := dial(t, kfake.MaxVersions(kversion.V2_1_0()), defaults)
	requested := make(chan kmsg.CreateTopicsRequestTopic, 1)
	f.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		requested <- r.(*kmsg.CreateTopicsRequest).Topics[0]
		return nil, nil, false
	})
	for _, tt := range []struct {
		o          CreateTopic
		partitions int32
	}{{CreateTopic{Topic: "orders"}, 4}, {CreateTopic{Topic: "bills", Partitions: 1}, 1}} {
		if _, err := carryOut(t.Context(), c, tt.o); err != nil {
			t.Fatal(err)
		}
		if got := <-requested; got.NumPartitions != tt.partitions || got.ReplicationFactor != 2 {
			t.Errorf("%s requests %d partitions with %d replicas", tt.o.Line(), got.NumPartitions, got.ReplicationFactor)
		}
	}
}

func TestAReplicationFactorIsRefusedOnlyIfTheBrokersAreKnown(t *testing.T) {
	one := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}}}
	for s, isRefused := range map[*admin.Snapshot]bool{one: true, {}: false} {
		if _, err := (CreateTopic{Topic: "orders", ReplicationFactor: 3}).Plan(s); (err != nil) != isRefused {
			t.Errorf("%d brokers: got %v", len(s.Brokers), err)
		}
	}
}
