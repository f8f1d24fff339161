package operate

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/testkit/parallel"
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
	if _, err := (CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}).Do(t.Context(), c); err != nil {
		t.Error(err)
	}
	if _, err := (CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 1}).Do(t.Context(), c); err == nil {
		t.Error("it is there twice")
	}
}
